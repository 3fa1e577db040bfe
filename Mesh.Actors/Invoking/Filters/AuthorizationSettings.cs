using Mesh.Primitives;

namespace Mesh.Invoking;

/// <summary>The section <c>mesh.authorization</c>, which supplies the options that <c>AddAuthorization</c> does not set in code.</summary>
internal readonly record struct AuthorizationSettings(bool CheckWorkflowCalls, bool CheckSendsWithoutUser, bool RequireKnownScheme)
{
    public const string Section = "mesh.authorization";

    private const string CheckWorkflowCallsKey = Section + ".check-workflow-calls";
    private const string CheckSendsWithoutUserKey = Section + ".check-sends-without-user";
    private const string RequireKnownSchemeKey = Section + ".require-known-scheme";

    public static AuthorizationSettings Read(SettingsReader settings) =>
        new(settings.Flag(CheckWorkflowCallsKey), settings.Flag(CheckSendsWithoutUserKey), settings.Flag(RequireKnownSchemeKey));

    /// <summary>Returns the effective value of each option, with the key of its setting.</summary>
    public static (string Key, bool IsOn)[] GetValues(MeshAuthorizationOptions options) =>
    [
        (CheckWorkflowCallsKey, options.CheckWorkflowCalls),
        (CheckSendsWithoutUserKey, options.CheckSendsWithoutUser),
        (RequireKnownSchemeKey, options.RequireKnownScheme),
    ];
}
