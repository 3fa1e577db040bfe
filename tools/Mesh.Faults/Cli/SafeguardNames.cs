using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Faults.Cli;

/// <summary>The names of the safeguards that a run can switch off. Only the fault suite uses them.</summary>
internal static class SafeguardNames
{
    private static readonly ImmutableSortedDictionary<string, Func<Safeguards, Safeguards>> Off =
        new Dictionary<string, Func<Safeguards, Safeguards>>
        {
            ["dedup"] = all => all with { Dedup = false },
            ["release"] = all => all with { ReleaseBeforeGain = false },
            ["lease"] = all => all with { Lease = false },
            ["confirmed-reads"] = all => all with { ConfirmedReads = false },
            ["drain"] = all => all with { Drain = false },
            ["forming"] = all => all with { GuardedForming = false },
            ["suspicion"] = all => all with { Suspicion = false },
            ["claim"] = all => all with { Store = all.Store with { Claim = false } },
            ["version"] = all => all with { Store = all.Store with { Version = false } },
            ["transaction"] = all => all with { Store = all.Store with { OneTransaction = false } },
            ["order"] = all => all with { Store = all.Store with { Order = false } },
            ["ids"] = all => all with { Store = all.Store with { MessageIds = false } },
            ["table-guard"] = all => all with { Store = all.Store with { TableGuard = false } },
            ["table-once"] = all => all with { Store = all.Store with { TableCommitsSentOnce = false } },
            ["replies"] = all => all with { StoredReplies = false },
            ["compare"] = all => all with { DisabledRules = all.DisabledRules | ReplicaRule.CompareWithStore },
            ["listed"] = all => all with { DisabledRules = all.DisabledRules | ReplicaRule.TrustOnlyListedNodes },
            ["stand-in"] = all => all with { DisabledRules = all.DisabledRules | ReplicaRule.StandInWhenAbsent },
        }.ToImmutableSortedDictionary(StringComparer.Ordinal);

    /// <summary>All names, sorted.</summary>
    internal static IEnumerable<string> All => Off.Keys;

    /// <summary>Says what is wrong with names that are separated by commas; null if each is a safeguard's.</summary>
    internal static string? FaultOf(string names) => Split(names).FirstOrDefault(name => !Off.ContainsKey(name)) is { } unknown
        ? $"\"{unknown}\" is no mechanism; wanted one of: {string.Join(", ", All)}."
        : null;

    /// <summary>All safeguards except the named ones.</summary>
    /// <param name="names">Names separated by commas; null or empty for all safeguards.</param>
    /// <exception cref="ArgumentException">No safeguard has this name.</exception>
    internal static Safeguards Without(string? names) => FaultOf(names ?? "") is { } fault
        ? throw new ArgumentException(fault)
        : Split(names ?? "").Aggregate(Safeguards.All, (rest, name) => Off[name](rest));

    private static string[] Split(string names) => names.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
