using System.Collections.Immutable;

namespace Mesh.Membership;

/// <summary>
/// Detects nodes that disagree on a ring: each has reported the same digest for a while, but not the same as the others.
/// </summary>
/// <remarks>While membership changes, digests differ for moments, but none of them is steady. Not thread-safe.</remarks>
internal sealed class RingAgreement
{
    /// <summary>How long reports must be unchanged to count.</summary>
    public static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(3);

    private Dictionary<(string Service, string Node), (ulong Digest, TimeSpan Since)> _reports = [];

    /// <summary>Returns all current disagreements, by service.</summary>
    /// <param name="reports">The current report of every node that has one.</param>
    /// <param name="now">The monotonic time; not before that of the last call.</param>
    public ImmutableArray<Disagreement> Judge(IEnumerable<RingReport> reports, TimeSpan now)
    {
        var before = _reports;
        _reports = [];
        foreach (var report in reports)
        {
            var key = (report.Service, report.Node);
            var isUnchanged = before.TryGetValue(key, out var known) && known.Digest == report.Digest;
            _reports[key] = (report.Digest, isUnchanged ? known.Since : now);
        }

        return
        [
            .. _reports.Where(report => now - report.Value.Since > StableAfter)
                .GroupBy(report => report.Key.Service, report => (report.Key.Node, report.Value.Digest), StringComparer.Ordinal)
                .Where(service => service.DistinctBy(report => report.Digest).Count() > 1)
                .OrderBy(service => service.Key, StringComparer.Ordinal)
                .Select(service => new Disagreement(service.Key, OddOf([.. service]))),
        ];
    }

    /// <summary>Returns the nodes that differ from most; all of them if no digest is the most frequent.</summary>
    private static ImmutableArray<string> OddOf(ImmutableArray<(string Node, ulong Digest)> reports)
    {
        var groups = reports.GroupBy(report => report.Digest).OrderByDescending(group => group.Count()).ToArray();
        var isTie = groups[0].Count() == groups[1].Count();
        return
        [
            .. reports.Where(report => isTie || report.Digest != groups[0].Key)
                .Select(report => report.Node)
                .Order(StringComparer.Ordinal),
        ];
    }
}

/// <summary>Nodes that use different rings of one service.</summary>
/// <param name="Service">The service.</param>
/// <param name="Odd">The names of the nodes that differ from most, or of all if no ring is the most frequent; sorted.</param>
internal sealed record Disagreement(string Service, ImmutableArray<string> Odd)
{
    public bool Equals(Disagreement? other) => other?.Service == Service && Odd.SequenceEqual(other.Odd);

    public override int GetHashCode() => HashCode.Combine(Service, Odd.Length);
}
