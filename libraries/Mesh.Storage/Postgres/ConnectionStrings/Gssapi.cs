using System.Runtime.InteropServices;

namespace Mesh.Storage.Postgres;

/// <summary>
/// Npgsql tries GSS encryption by default. Without the Kerberos library, which .NET's container images lack, the runtime then writes an
/// error to standard error.
/// </summary>
internal static class Gssapi
{
    private static readonly Lazy<bool> IsInstalled = new(() => !OperatingSystem.IsLinux() || NativeLibrary.TryLoad("libgssapi_krb5.so.2", out _));

    /// <summary>Whether Npgsql's default applies: the library is installed, or the user has chosen a mode in the environment.</summary>
    public static bool KeepsDefault => Environment.GetEnvironmentVariable("PGGSSENCMODE") is { Length: > 0 } || IsInstalled.Value;
}
