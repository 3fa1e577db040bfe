using System.Globalization;
using System.IO.Hashing;
using System.Reflection;
using System.Text;

namespace Mesh.Configuration;

/// <summary>The program that a node is part of.</summary>
/// <param name="Name">The name of its assembly.</param>
/// <param name="Folder">The folder that it runs from.</param>
/// <param name="IsTest">Whether the process runs tests.</param>
internal sealed record RunningProgram(string Name, string Folder, bool IsTest)
{
    /// <summary>How the names of assemblies begin that only test runners load.</summary>
    private static readonly string[] TestRunners =
        ["Microsoft.TestPlatform.", "Microsoft.VisualStudio.TestPlatform.", "Microsoft.Testing.Platform", "xunit.", "nunit."];

    /// <summary>
    /// The entry assemblies of tools that start an application's host to read its OpenAPI document: those of
    /// Microsoft.Extensions.ApiDescription.Server, Swashbuckle and NSwag. <c>dotnet ef</c> builds the host, but does not start it.
    /// </summary>
    private static readonly string[] BuildTools = ["GetDocument.Insider", "dotnet-swagger", "NSwag.AspNetCore.Launcher", "dotnet-nswag"];

    /// <summary>Whether a build tool runs the application only to inspect it.</summary>
    public bool IsBuildTool => BuildTools.Contains(Name, StringComparer.OrdinalIgnoreCase);

    /// <summary>The program of this process.</summary>
    public static RunningProgram Current => new(
        Assembly.GetEntryAssembly()?.GetName().Name ?? "program",
        AppContext.BaseDirectory,
        AppDomain.CurrentDomain.GetAssemblies().Any(IsOfTestRunner));

    /// <summary>
    /// Returns a name for what the program keeps on this machine. Each working copy of a project has one of its own, however it was built. A
    /// program that was installed has its own name, so that its next version finds what this one kept.
    /// </summary>
    /// <param name="exists">Whether there is a folder.</param>
    public string PlaceName(Func<string, bool> exists) => ProjectFolder(exists) is { } project
        ? string.Create(CultureInfo.InvariantCulture, $"{Name}-{(uint)XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(project)):x8}")
        : Name;

    /// <summary>The folder of which <c>bin</c> and <c>obj</c> are part, if the program runs from where it was built.</summary>
    private string? ProjectFolder(Func<string, bool> exists)
    {
        for (var folder = Path.TrimEndingDirectorySeparator(Folder); Path.GetDirectoryName(folder) is { } parent; folder = parent)
        {
            if (Path.GetFileName(folder) == "bin" && exists(Path.Combine(parent, "obj")))
            {
                return parent;
            }
        }

        return null;
    }

    private static bool IsOfTestRunner(Assembly assembly) =>
        assembly.GetName().Name is { } name && TestRunners.Any(runner => name.StartsWith(runner, StringComparison.OrdinalIgnoreCase));
}
