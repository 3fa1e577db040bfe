using Mesh.Contracts;
using Mesh.FailureDetection;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>A member without a data port, and so without a link. It keeps its keys, but routes avoid it.</summary>
internal sealed class UnreachablePeer(string name) : IPeer
{
    public string Name => name;

    public bool IsSuspect => true;

    public bool IsSilent => true;

    public Suspicion Suspicion => new(SuspicionState.Suspect, 0, SuspicionCause.NeverConnected);

    public int InFlight => 0;

    public TimeSpan? RoundTrip => null;

    public SendResult TrySend(InFlightRequest request) => SendResult.NotConnected;

    public void AttemptEnded()
    {
    }

    public void Cancel(ulong id)
    {
    }
}
