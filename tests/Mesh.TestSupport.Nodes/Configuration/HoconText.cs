namespace Mesh.Tests.Support;

internal static class HoconText
{
    /// <summary>Escapes a path for use between quotes in HOCON, where the backslashes of a Windows path would begin escape sequences.</summary>
    public static string EscapeForHocon(this string path) => path.Replace(@"\", @"\\", StringComparison.Ordinal);
}
