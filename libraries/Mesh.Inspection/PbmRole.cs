using System.Text.Json.Serialization;

namespace Mesh.Inspection;

/// <summary>Specifies the permissions that a session has or a command requires. Each role includes the lower roles.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<PbmRole>))]
public enum PbmRole
{
    /// <summary>The session has no access.</summary>
    None,

    /// <summary>The session may run read-only commands.</summary>
    Viewer,

    /// <summary>The session may run all commands.</summary>
    Operator,
}

/// <summary>Provides the display names of <see cref="PbmRole"/> values.</summary>
internal static class PbmRoleWords
{
    /// <summary>Returns the display name of a role.</summary>
    public static string Word(this PbmRole role) => role switch
    {
        PbmRole.Operator => "operator",
        PbmRole.Viewer => "viewer",
        _ => "none",
    };
}
