using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Mesh.Inspection;

/// <summary>The permissions of a session, or those that a command requires. Each role includes the lower ones.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<PbmRole>))]
public enum PbmRole
{
    /// <summary>No access.</summary>
    None,

    /// <summary>Commands that change nothing.</summary>
    Viewer,

    /// <summary>All commands.</summary>
    Operator,
}

/// <summary>The names of roles in text.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PbmRoleWords
{
    /// <summary>The name of a role in text.</summary>
    public static string Word(this PbmRole role) => role switch
    {
        PbmRole.Operator => "operator",
        PbmRole.Viewer => "viewer",
        _ => "none",
    };
}
