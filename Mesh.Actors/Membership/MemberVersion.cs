using System.Reflection;
using Akka.Util;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>The version that a member announces to Akka: its program's version, a plus, and the node's stable name.</summary>
/// <remarks>
/// The name is a role only beside Cluster Sharding, which takes different versions for a rolling update. Akka compares the leader of
/// every role on each gossip message, so a role for each node costs N × N. Akka parses numbers out of a version, also after a plus, and
/// throws if one is too long, or if there are more than two dots. So text is escaped in a way that Akka does not parse as numbers.
/// </remarks>
internal static class MemberVersion
{
    /// <summary>The default value of <c>akka.cluster.app-version</c>.</summary>
    private const string DefaultVersion = "assembly-version";

    private const char Separator = '+';
    private const string TextSeparator = "++"; // digits behind one plus would be a number
    private const char DotReplacement = '~';

    /// <param name="configured">The deployment's <c>akka.cluster.app-version</c>; null for none.</param>
    /// <param name="name">The node's name.</param>
    public static string Write(string? configured, string name)
    {
        var version = configured is null or DefaultVersion ? AssemblyVersion() : configured;
        var numbers = version.AsSpan().IndexOfAny('-', Separator) is var end and >= 0 ? end : version.Length;
        var rest = $"{version[numbers..]}{Separator}{name}".Replace('.', DotReplacement);
        var written = version[..numbers] + (rest is [Separator, >= '0' and <= '9', ..] ? $"{Separator}{rest}" : rest);
        return IsVersion(written) ? written : written.Replace('.', DotReplacement); // without dots, it is all text
    }

    /// <summary>Returns the program's version, and the name; null for a missing or invalid name.</summary>
    public static (string Version, string? Name) Read(string version)
    {
        var mark = version.LastIndexOf(Separator);
        if (mark < 0)
        {
            return (version, null);
        }

        var name = version[(mark + 1)..].Replace(DotReplacement, '.');
        return NodeIdentity.IsName(name)
            ? (version[..mark].Replace(TextSeparator, $"{Separator}", StringComparison.Ordinal)
                .TrimEnd(Separator).Replace(DotReplacement, '.'), name)
            : (version, null);
    }

    private static bool IsVersion(string text)
    {
        try
        {
            return AppVersion.Create(text) is not null;
        }
        catch (Exception fault) when (fault is FormatException or OverflowException or ArgumentException)
        {
            return false;
        }
    }

    private static string AssemblyVersion()
    {
        var assembly = Assembly.GetEntryAssembly() ?? typeof(MeshMember).Assembly;
        return assembly.GetName().Version?.ToString(3) ?? "0.0.0";
    }
}
