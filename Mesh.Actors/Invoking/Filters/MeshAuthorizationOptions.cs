using Mesh.Contracts;

namespace Mesh;

/// <summary>The settings of <c>AddAuthorization</c>.</summary>
public sealed class MeshAuthorizationOptions
{
    /// <summary>
    /// Whether <c>[Authorize]</c> also applies to a workflow's <c>CallAsync</c> and to the start of its children. Those calls are then
    /// checked against the user who started the workflow. The default is false. Set it to true in new applications.
    /// </summary>
    public bool CheckWorkflowCalls { get; set; }

    /// <summary>
    /// Whether <c>[Authorize]</c> also applies to a message without a user, if it is sent with <c>IMesh.SendAsync</c> or an outbox. Such
    /// messages are always checked if they carry a user. The default is false. Set it to true in new applications.
    /// </summary>
    public bool CheckSendsWithoutUser { get; set; }

    /// <summary>Whether calls with <see cref="MeshCall.IsOperator"/> pass every policy. The default is false.</summary>
    public bool AllowOperators { get; set; }

    /// <summary>
    /// Whether a policy with authentication schemes refuses a user whose scheme Mesh cannot determine. The default is false: Mesh then
    /// checks only the policy's requirements, and logs a warning. Set it to true in new applications.
    /// </summary>
    public bool RequireKnownScheme { get; set; }

    /// <summary>Returns whether <c>[Authorize]</c> applies to a message from outside a key that has a given context.</summary>
    internal bool ChecksSend(RequestContext? context) =>
        CheckSendsWithoutUser || context?.Find(MeshUser.ContextName) is not null || AnonymousContext.IsIn(context);
}
