using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Tests.Membership;

internal static class LeaseGrantorExtensions
{
    /// <summary>Handles a ping, and returns whether its sender is granted a lease.</summary>
    public static bool TryGrant(this LeaseGrantor grantor, NodeIdentity node, TimeSpan now, long list = 0) =>
        grantor.Answer(node, now, list).Series > 0;
}
