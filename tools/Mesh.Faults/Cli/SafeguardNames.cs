using System.Collections.Immutable;

namespace Mesh.Faults.Cli;

/// <summary>The names of the safeguards that a run can switch off. Only the fault suite uses them.</summary>
internal static class SafeguardNames
{
    private static readonly ImmutableSortedDictionary<string, Safeguard> ByName =
        new Dictionary<string, Safeguard>
        {
            ["dedup"] = Safeguard.Deduplication,
            ["release"] = Safeguard.ReleaseBeforeTakeover,
            ["lease"] = Safeguard.Lease,
            ["confirmed-reads"] = Safeguard.ConfirmedReads,
            ["drain"] = Safeguard.Drain,
            ["forming"] = Safeguard.FormWithQuorum,
            ["suspicion"] = Safeguard.AvoidSuspects,
            ["claim"] = Safeguard.CheckClaim,
            ["version"] = Safeguard.CheckVersion,
            ["transaction"] = Safeguard.OneTransaction,
            ["order"] = Safeguard.MessageOrder,
            ["ids"] = Safeguard.MessageIds,
            ["table-guard"] = Safeguard.TableGuard,
            ["table-once"] = Safeguard.TableCommitsSentOnce,
            ["replies"] = Safeguard.StoredReplies,
            ["compare"] = Safeguard.CompareWithStore,
            ["listed"] = Safeguard.TrustOnlyListedNodes,
            ["stand-in"] = Safeguard.StandInWhenAbsent,
        }.ToImmutableSortedDictionary(StringComparer.Ordinal);

    /// <summary>All names, sorted.</summary>
    internal static IEnumerable<string> All => ByName.Keys;

    /// <summary>Says what is wrong with names that are separated by commas; null if each is a safeguard's.</summary>
    internal static string? FaultOf(string names) => Split(names).FirstOrDefault(name => !ByName.ContainsKey(name)) is { } unknown
        ? $"\"{unknown}\" is no mechanism; wanted one of: {string.Join(", ", All)}."
        : null;

    /// <summary>All safeguards except the named ones.</summary>
    /// <param name="names">Names separated by commas; null or empty for all safeguards.</param>
    /// <exception cref="ArgumentException">No safeguard has this name.</exception>
    internal static Safeguards Without(string? names) => FaultOf(names ?? "") is { } fault
        ? throw new ArgumentException(fault)
        : Safeguards.All.Without(Split(names ?? "").Select(name => ByName[name]));

    private static string[] Split(string names) => names.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
