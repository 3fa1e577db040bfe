using Microsoft.AspNetCore.Authorization;

namespace Mesh.Keys;

/// <summary>
/// The users of <c>MapMeshServices</c> can reach only what has an access rule: an incoming filter, <c>[Authorize]</c> or
/// <c>[AllowAnonymous]</c>. Without a rule, every user could use every key.
/// </summary>
internal static class AccessRule
{
    public const string Remedy =
        "Add a filter that compares the key with the user (AddFilter), or [Authorize] with a role or a policy, together with WithUser() on "
        + "the endpoint. Any incoming filter lifts this check for all services, even a filter that checks no key. A bare [Authorize] admits "
        + "every user to every key. If every user of the endpoint may use every key, add [AllowAnonymous] to each listed method or event "
        + "type. To hide a method from HTTP callers, add [MeshInternal].";

    /// <summary>Whether the attributes of a method, a query or an event type say who may use it.</summary>
    public static bool IsDeclared(IEnumerable<object> attributes) =>
        attributes.Any(attribute => attribute is IAllowAnonymous || AttributePolicy.Restricts(attribute));

    /// <summary>Creates the answer of a node that lacks the rule. A gateway can check only its own node's services at startup.</summary>
    public static MeshException CreateRefusal(string service, string node) => MeshException.Forbidden(
        $"The service '{service}' has no access rule for this request on the node {node}, so users cannot reach it. {Remedy}");
}
