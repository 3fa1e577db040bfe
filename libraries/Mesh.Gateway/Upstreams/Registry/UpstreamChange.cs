namespace Mesh.Upstreams;

/// <summary>A validated change to an upstream, requested through the API.</summary>
/// <param name="Key">Its <see cref="EntryKey"/>.</param>
/// <param name="Entry">The new entry; null to remove it.</param>
internal sealed record UpstreamChange(string Key, UpstreamEntry? Entry)
{
    /// <summary>Whether an instance may take the id of another server.</summary>
    public bool Replaces { get; init; } = true;
}

/// <summary>The result of a change.</summary>
internal enum ChangeResult
{
    /// <summary>Confirmed by a majority of the nodes.</summary>
    Agreed,

    /// <summary>Stored on this node, which replicates it to the others; no majority has confirmed it in time.</summary>
    Local,

    /// <summary>Rejected: its bucket of the distributed data is full.</summary>
    Full,

    /// <summary>Rejected: another server has just taken the instance's id.</summary>
    Taken,

    /// <summary>It could not be stored.</summary>
    Failed,
}
