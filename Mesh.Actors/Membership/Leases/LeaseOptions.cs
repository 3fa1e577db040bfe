using Mesh.Membership;
using Mesh.Primitives;
using static Mesh.Primitives.Units;

namespace Mesh.Configuration;

/// <summary>
/// The lease settings (<c>mesh.lease</c>). A lease is the permission of a quorum (a majority of the voters) to run stateful requests.
/// </summary>
/// <param name="Duration">How long a voter's grant lasts, measured from the time that the node sent its ping.</param>
/// <param name="ExitAfter">How long a node that has lost its lease waits for a new lease before its process exits.</param>
internal sealed record LeaseOptions(TimeSpan Duration, TimeSpan ExitAfter)
{
    public const string DurationKey = "mesh.lease.duration";

    /// <summary>The duration of the read lease, from when the ping was sent that a majority of voters answered.</summary>
    internal TimeSpan ReadDuration { get; init; } = TimeSpan.FromSeconds(1.5);

    /// <summary>Whether a read from memory waits until a majority of voters has confirmed the lease after the request arrived.</summary>
    internal bool ConfirmReads { get; init; } = true;

    public static LeaseOptions Read(SettingsReader settings, TimeSpan pingInterval)
    {
        const string Pings = "mesh.detection.ping-interval";
        var duration = settings.Duration(DurationKey, 100 * Millisecond, Minute);

        // Leases are renewed with the answers to pings, and a lost answer must not cost the lease.
        if (duration < 3 * pingInterval && settings.AreValid(DurationKey, Pings))
        {
            settings.Fault(DurationKey, Quantity.Show(duration), $"at least three times {Pings} ({Quantity.Show(pingInterval)})");
        }

        return new(duration, settings.Duration("mesh.lease.exit-after", Millisecond, Hour))
        {
            ReadDuration = ReadLease.DurationFor(duration, pingInterval),
            ConfirmReads = settings.Flag("mesh.lease.confirm-reads"),
        };
    }

    /// <summary>A node must have lost its lease before it is downed, with a quarter to spare for late detection.</summary>
    public bool EndsBeforeDowning(TimeSpan stableAfter) => Duration * 1.25 < stableAfter;
}
