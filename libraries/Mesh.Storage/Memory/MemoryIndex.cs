using System.Collections.Immutable;

namespace Mesh.Storage.Memory;

/// <summary>One registered index at one moment. Immutable.</summary>
internal sealed record MemoryIndex(long Id, string Service, IndexDefinition Definition, DateTimeOffset UsedAt)
{
    /// <inheritdoc cref="IndexStatus.ScanPosition"/>
    public string? ScanPosition { get; init; } = "";

    public ImmutableDictionary<string, byte[]> Values { get; private init; } = [];

    /// <summary>The keys that must be indexed again, with their marks.</summary>
    public ImmutableSortedDictionary<string, long> Backlog { get; private init; } = ImmutableSortedDictionary.Create<string, long>(TextOrder.Instance);

    public IndexStatus Status => new(Id, Service, Definition, ScanPosition, Backlog.Keys.FirstOrDefault(), UsedAt);

    private long LastMark { get; init; }

    /// <summary>Applies a commit of one of the service's keys.</summary>
    public MemoryIndex Apply(KeyCommit commit, Safeguards safeguards)
    {
        var key = commit.Before.Key.Key;
        if (commit.State is null)
        {
            return this with { Values = Values.Remove(key), Backlog = Backlog.Remove(key) };
        }

        if (commit.IndexValues.FirstOrDefault(value => value.Index == Definition).Value is { } bytes)
        {
            return this with { Values = Values.SetItem(key, bytes) };
        }

        return safeguards.IsOn(Safeguard.IndexBacklog) ? AddToBacklog(key) : this;
    }

    /// <summary>Applies one result of <see cref="IIndexTables.WriteAsync"/>.</summary>
    /// <param name="result">The result.</param>
    /// <param name="isCurrent">Whether the key still has the state from which the result was computed.</param>
    public MemoryIndex Apply(IndexResult result, bool isCurrent)
    {
        var (key, _, mark) = result.Source;
        if (result.Value is null && isCurrent)
        {
            return AddToBacklog(key);
        }

        return this with
        {
            Values = isCurrent ? Values.SetItem(key, result.Value!) : Values,
            Backlog = Backlog.TryGetValue(key, out var current) && current == mark ? Backlog.Remove(key) : Backlog,
        };
    }

    private MemoryIndex AddToBacklog(string key) => this with { Backlog = Backlog.SetItem(key, LastMark + 1), LastMark = LastMark + 1 };
}
