using System.Collections.Immutable;

namespace Mesh.Faults.Scenarios;

/// <summary>The members as one node saw them from a moment on.</summary>
/// <param name="Observer">The node's name.</param>
/// <param name="At">The moment, on the monotonic clock in nanoseconds.</param>
/// <param name="Members">Status and reachability by name: <c>up</c>, <c>up unreachable</c>, …; both of them, such as <c>joining
/// and removed</c>, if a node was started again before its former incarnation was removed.</param>
internal sealed record MembershipSighting(string Observer, long At, ImmutableSortedDictionary<string, string> Members)
{
    internal bool Sees(string member, string status = "up") => Members.GetValueOrDefault(member) == status;

    internal bool IsUnreachable(string member) =>
        Members.TryGetValue(member, out var status) && status.Contains("unreachable", StringComparison.Ordinal);
}
