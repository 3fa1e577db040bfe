using Mesh.Contracts;
using Mesh.Invoking;

namespace Mesh;

/// <summary>The settings of <c>AddAuthorization</c>.</summary>
/// <remarks>
/// The three checks take their values from <c>mesh.authorization</c> after your callback has run, unless the callback sets them.
/// </remarks>
public sealed class MeshAuthorizationOptions
{
    private bool? _checkWorkflowCalls;
    private bool? _checkSendsWithoutUser;
    private bool? _requireKnownScheme;

    /// <summary>
    /// Whether <c>[Authorize]</c> also applies to a workflow's <c>CallAsync</c> and to the start of its children. Those calls are then
    /// checked against the user who started the workflow. The default is true.
    /// </summary>
    public bool CheckWorkflowCalls { get => _checkWorkflowCalls ?? Settings.CheckWorkflowCalls; set => _checkWorkflowCalls = value; }

    /// <summary>
    /// Whether <c>[Authorize]</c> also applies to a message without a user, if it is sent with <c>IMesh.SendAsync</c> or an outbox. Such
    /// messages are always checked if they carry a user. The default is true.
    /// </summary>
    public bool CheckSendsWithoutUser { get => _checkSendsWithoutUser ?? Settings.CheckSendsWithoutUser; set => _checkSendsWithoutUser = value; }

    /// <summary>Whether calls with <see cref="MeshCall.IsOperator"/> pass every policy. The default is false.</summary>
    public bool AllowOperators { get; set; }

    /// <summary>
    /// Whether a policy with authentication schemes refuses a user whose scheme Mesh cannot determine. With false, Mesh checks only
    /// the policy's requirements, and logs a warning. The default is true.
    /// </summary>
    public bool RequireKnownScheme { get => _requireKnownScheme ?? Settings.RequireKnownScheme; set => _requireKnownScheme = value; }

    /// <summary>The configured values. All are false unless the application has called <c>AddAuthorization</c>.</summary>
    internal AuthorizationSettings Settings { get; set; }

    /// <summary>Returns whether <c>[Authorize]</c> applies to a message from outside a key that has a given context.</summary>
    internal bool ChecksSend(RequestContext? context) =>
        CheckSendsWithoutUser || context?.Find(MeshUser.ContextName) is not null || AnonymousContext.IsIn(context);
}
