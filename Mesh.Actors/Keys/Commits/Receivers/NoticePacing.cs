using System.Collections.Concurrent;
using Mesh.Membership;

namespace Mesh.Keys;

/// <summary>
/// Decides how many notifications a <see cref="NoticeLane"/> has in flight to a <i>paced</i> workflow, which is a workflow whose nodes
/// have limits. Thread-safe.
/// </summary>
/// <remarks>
/// Such a workflow takes few starts at a time. The other starts wait at their senders, where the sends take turns, instead of in the
/// workflow's background slots, which grants need too.
/// </remarks>
internal sealed class NoticePacing(Func<MeshView> getView)
{
    private readonly ConcurrentDictionary<string, (ServiceView Offered, int? Limit)> _known = new();

    /// <summary>Returns null if the service is not paced.</summary>
    public int? FindLimit(string service)
    {
        if (!getView().Services.TryGetValue(service, out var offered))
        {
            return null;
        }

        if (!_known.TryGetValue(service, out var known) || !ReferenceEquals(known.Offered, offered))
        {
            known = (offered, offered.Members.Max(member => member.FindConcurrentStarts(service)) * offered.Members.Length);
            _known[service] = known;
        }

        return known.Limit;
    }
}
