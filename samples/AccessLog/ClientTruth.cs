namespace Mesh.Samples.AccessLog;

/// <summary>The numbers of requests, bytes and sessions of one client.</summary>
internal readonly record struct Totals(long Requests, long Bytes, long Sessions)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Requests} requests, {Bytes} bytes, {Sessions} sessions";
}

/// <summary>Computes the expected totals of a client without Mesh, to verify the cluster's totals.</summary>
/// <remarks>This class deliberately shares no code with the service <c>sessions</c>, because a shared bug would go undetected.</remarks>
internal sealed class ClientTruth
{
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(30);

    private DateTimeOffset _before;
    private Totals _totals;

    /// <summary>The totals so far.</summary>
    public Totals Totals => _totals;

    /// <summary>Counts the next line.</summary>
    public void Add(LoggedRequest request)
    {
        var first = _totals.Requests == 0;
        var paused = !first && request.Time - _before > Pause;
        _totals = new(
            _totals.Requests + 1,
            _totals.Bytes + request.Bytes,
            _totals.Sessions + (first || paused ? 1 : 0));
        _before = request.Time;
    }
}
