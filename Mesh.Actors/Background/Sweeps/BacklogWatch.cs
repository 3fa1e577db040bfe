namespace Mesh.Background;

/// <summary>
/// Decides whether another node's sweep of a paced workflow has stopped. The starts of such a workflow look stranded while they wait for
/// their turn, so their age proves nothing. Not thread-safe.
/// </summary>
internal sealed class BacklogWatch
{
    private long[] _stranded = [];

    /// <summary>The highest message number that a search has found.</summary>
    public long Newest { get; private set; }

    /// <summary>Records a search, and returns whether all stranded messages of the previous search are still waiting.</summary>
    /// <param name="waiting">The numbers of the oldest messages of the first keys.</param>
    public bool IsStuck(long[] waiting)
    {
        var isStuck = _stranded.Length > 0 && !_stranded.Except(waiting).Any();
        _stranded = [.. waiting.Where(number => number <= Newest)];
        Newest = waiting.Append(Newest).Max();
        return isStuck;
    }
}
