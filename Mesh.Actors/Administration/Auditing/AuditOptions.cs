using Mesh.Primitives;

namespace Mesh.Configuration;

/// <summary>Holds the settings of the <c>mesh.audit</c> configuration section.</summary>
/// <param name="File">The path of the audit file, or an empty string if the node writes no audit file.</param>
internal sealed record AuditOptions(string File)
{
    public static AuditOptions Read(SettingsReader settings) => new(settings.Text("mesh.audit.file"));
}
