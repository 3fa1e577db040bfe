using Mesh.Contracts;

namespace Mesh;

/// <summary>The settings of <c>AddAuthorization</c>.</summary>
public sealed class MeshAuthorizationOptions
{
    /// <summary>
    /// Whether <c>[Authorize]</c> also applies to a message without a user, if it is sent with <c>IMesh.SendAsync</c> or an outbox. Such
    /// messages are always checked if they carry a user. The default is true. Set it to false only if all such senders are trusted.
    /// </summary>
    public bool CheckSendsWithoutUser { get; set; } = true;

    /// <summary>Whether calls with <see cref="MeshCall.IsOperator"/> pass every policy. The default is false.</summary>
    public bool AllowOperators { get; set; }

    /// <summary>Returns whether a context has a user, or comes from an anonymous request to an endpoint with <c>WithUser</c>.</summary>
    internal static bool HasCaller(RequestContext? context) => context?.Find(MeshUser.ContextName) is not null || AnonymousContext.IsIn(context);

    /// <summary>Returns whether <c>[Authorize]</c> applies to a message from outside a key that has a given context.</summary>
    internal bool ChecksSend(RequestContext? context) => CheckSendsWithoutUser || HasCaller(context);
}
