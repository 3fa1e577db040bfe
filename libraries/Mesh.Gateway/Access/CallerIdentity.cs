using System.Security.Claims;
using Mesh.Administration;

namespace Mesh.Gateway.Access;

/// <summary>A caller, as an identity of ASP.NET Core.</summary>
internal sealed class CallerIdentity(Caller caller, string scheme)
    : ClaimsIdentity([new(ClaimTypes.Name, caller.Name)], scheme)
{
    internal Caller Caller => caller;

    /// <summary>
    /// The caller's token, to be checked again by whatever outlives the request; null where <see cref="Until"/> is known.
    /// </summary>
    internal string? Token { get; init; }

    /// <summary>When the identity expires; null where that is unknown.</summary>
    internal DateTimeOffset? Until { get; init; }

    /// <summary>The caller of a request; null for an anonymous one.</summary>
    internal static CallerIdentity? Of(HttpContext context) => context.User.Identity as CallerIdentity;
}
