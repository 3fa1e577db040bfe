using System.Collections.Concurrent;
using Akka.Actor;
using Mesh.Identity;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>
/// Peers that respond, but that this node can't connect to because one side refuses the other's certificate. Thread-safe.
/// </summary>
/// <remarks>
/// Both planes report here, once for each attempt. A dispute ends when no attempt has confirmed it for a while.
/// </remarks>
/// <param name="clock">Measures durations.</param>
/// <param name="keptFor">How long a dispute lasts without another report; longer than the pause between two attempts.</param>
internal sealed class CertificateDisputes(TimeProvider clock, TimeSpan keptFor)
{
    private readonly ConcurrentDictionary<Address, CertificateDispute> _open = new();

    /// <summary>The open disputes.</summary>
    public IEnumerable<CertificateDispute> Open
    {
        get
        {
            var now = clock.Monotonic();
            foreach (var (peer, dispute) in _open)
            {
                if (now - dispute.ConfirmedAt > keptFor)
                {
                    _open.TryRemove(new(peer, dispute));
                }
                else
                {
                    yield return dispute;
                }
            }
        }
    }

    /// <summary>Called when this node refuses the peer's certificate.</summary>
    /// <param name="peer">The address of the peer's control plane.</param>
    /// <param name="refusal">The reason.</param>
    public void Refuse(Address peer, CertificateRefusedException refusal) => Report(peer, refusal);

    /// <summary>Called when the peer has closed a connection right after it received this node's certificate.</summary>
    public void RefusedBy(Address peer) => Report(peer, refusal: null);

    /// <summary>Called when a connection has succeeded.</summary>
    public void Settle(Address peer) => _open.TryRemove(peer, out _);

    /// <summary>How long a dispute with the peer has lasted; null if there is none.</summary>
    public TimeSpan? DurationOf(string peer) => Open.FirstOrDefault(dispute => dispute.Peer.ToString() == peer) is { } dispute
        ? clock.Monotonic() - dispute.Since
        : null;

    private void Report(Address peer, CertificateRefusedException? refusal)
    {
        var now = clock.Monotonic();
        _open.AddOrUpdate(
            peer,
            _ => new(peer, refusal?.Message, refusal?.Period, now, now),
            // Both sides may refuse each other. This node's own refusal has more details.
            (_, known) => now - known.ConfirmedAt > keptFor
                ? new(peer, refusal?.Message, refusal?.Period, now, now)
                : known with { Fault = refusal?.Message ?? known.Fault, Period = refusal?.Period ?? known.Period, ConfirmedAt = now });
    }
}

/// <summary>One side refuses the other's certificate.</summary>
/// <param name="Peer">The address of the peer's control plane.</param>
/// <param name="Fault">Why this node refuses the peer's certificate; null if the peer refuses this node's.</param>
/// <param name="Period">When the peer's certificate is valid, if that is why it is refused.</param>
/// <param name="Since">When it was first reported, as monotonic time.</param>
/// <param name="ConfirmedAt">When it was last reported.</param>
internal sealed record CertificateDispute(Address Peer, string? Fault, ValidityPeriod? Period, TimeSpan Since, TimeSpan ConfirmedAt)
{
    /// <summary>
    /// Whether several attempts have failed in this way. A single connection can end like this for another reason: the peer's
    /// process has ended.
    /// </summary>
    public bool IsConfirmed => ConfirmedAt - Since >= TimeSpan.FromSeconds(1);
}
