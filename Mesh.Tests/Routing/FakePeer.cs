using Mesh.Contracts;
using Mesh.FailureDetection;
using Mesh.Transport;

namespace Mesh.Tests.Routing;

/// <summary>A peer that does what a test sets, and records what it was sent.</summary>
internal sealed class FakePeer(string name) : IPeer
{
    private readonly Lock _gate = new();
    private readonly List<(ulong Id, byte[] Payload)> _sent = [];
    private int _inFlight;

    public string Name => name;

    public bool IsSuspect { get; set; }

    public bool IsSilent { get; set; }

    public bool IsDraining { get; set; }

    public bool CanStandIn { get; set; } = true;

    public bool IsAbsent { get; set; }

    /// <summary>The cause of the suspicion while it is suspect.</summary>
    public SuspicionCause Cause { get; set; } = SuspicionCause.PingUnanswered;

    public Suspicion Suspicion => new(
        IsSuspect ? SuspicionState.Suspect : SuspicionState.Healthy,
        0,
        IsSuspect ? Cause : SuspicionCause.None);

    public int InFlight => Volatile.Read(ref _inFlight);

    public TimeSpan? RoundTrip => null;

    /// <summary>The result of sending to this peer.</summary>
    public SendResult Answer { get; set; } = SendResult.Sent;

    /// <summary>The position in the outbox where the next request ends.</summary>
    public long OutboxEnd { get; set; }

    /// <summary>The ids of the requests that were sent to this peer; null for those without one.</summary>
    public List<string?> RequestIds { get; } = [];

    /// <summary>For each of them whether it said that it may have run before.</summary>
    public List<bool> MayHaveRun { get; } = [];

    /// <summary>The attempts that were cancelled.</summary>
    public List<ulong> Cancelled { get; } = [];

    public ulong LastId => _sent[^1].Id;

    public (ulong Id, byte[] Payload)[] Sent => Latest(int.MaxValue);

    public (ulong Id, byte[] Payload)[] Latest(int count)
    {
        lock (_gate)
        {
            return [.. _sent.Skip(Math.Max(0, _sent.Count - count))];
        }
    }

    public SendResult TrySend(InFlightRequest request)
    {
        if (Answer == SendResult.Sent)
        {
            lock (_gate)
            {
                _sent.Add((request.WireId, request.Payload.ToArray()));
                RequestIds.Add(request.RequestId);
                MayHaveRun.Add(request.MayHaveRun);
                Interlocked.Increment(ref _inFlight);
                request.OutboxEnd = OutboxEnd;
                request.PublishInFlight(); // under the lock: whoever sees it among those sent can answer it
            }
        }

        return Answer;
    }

    public void Cancel(ulong id)
    {
        lock (_gate)
        {
            Cancelled.Add(id);
        }
    }

    public void AttemptEnded() => Interlocked.Decrement(ref _inFlight);
}
