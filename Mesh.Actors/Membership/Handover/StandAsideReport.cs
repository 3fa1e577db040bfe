using System.Collections.Immutable;

namespace Mesh.Membership;

/// <summary>What a replica reports in its pongs while keys are away from their owners because of a starved thread pool.</summary>
/// <param name="StandsAside">Whether the replica leaves its stored keys to other replicas.</param>
/// <param name="RunningMail">
/// The sorted hashes of the keys whose messages or reminders the replica is running, although it is not their serving owner.
/// </param>
internal sealed record StandAsideReport(bool StandsAside, ImmutableArray<ulong> RunningMail)
{
    /// <summary>The maximum number of keys in a report. Another replica can start the work of further keys again.</summary>
    public const int MaxKeys = 1_024;

    public static StandAsideReport None { get; } = new(StandsAside: false, []);

    public bool IsEmpty => !StandsAside && RunningMail.IsEmpty;

    /// <summary>Returns the hash of the key at a ring position. This is a wire format.</summary>
    public static ulong GetHash(string service, ulong position) => Ring.PositionOf(service) + position;

    public bool RunsMail(string service, ulong position) => !RunningMail.IsEmpty && RunningMail.BinarySearch(GetHash(service, position)) >= 0;
}
