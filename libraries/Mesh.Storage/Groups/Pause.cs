namespace Mesh.Storage.Groups;

/// <summary>How long to wait after a failed transaction: 20 ms at first, twice as long each time, at most half a second.</summary>
internal struct Pause
{
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(500);

    private TimeSpan _last;

    /// <summary>Returns the next pause.</summary>
    public TimeSpan Next() => _last = _last == TimeSpan.Zero ? Shortest : _last * 2 > Longest ? Longest : _last * 2;

    /// <summary>Begins again with the shortest one.</summary>
    public void Reset() => _last = TimeSpan.Zero;
}
