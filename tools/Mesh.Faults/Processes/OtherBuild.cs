using System.Diagnostics;
using System.Security.Cryptography;

namespace Mesh.Faults.Processes;

/// <summary>Builds this program again: with another property, as a newer version would be, or as it was.</summary>
internal static class OtherBuild
{
    /// <summary>
    /// Compiled ahead of time, as <c>.ci/suites/faults</c> does with the present version. Build servers would go on taking a part of a
    /// processor, and analyzers know generated code only by its place in the project. Where <c>CI</c> is set, a locked restore would refuse a
    /// publish for one runtime, because the lock files are for all of them.
    /// </summary>
    private const string Options =
        "--configuration Release --use-current-runtime --self-contained false --verbosity quiet --disable-build-servers "
        + "-p:PublishReadyToRun=true -p:RunAnalyzers=false -p:GenerateDocumentationFile=false -p:NuGetAudit=false "
        + "-p:RestoreLockedMode=false -p:ContinuousIntegrationBuild=false";

    private const string PublishCommit = $$"""
        rm -rf "$1.source" "$1.part" && mkdir -p "$1.source"
        git -C "$2" archive "$3" | tar -x -C "$1.source"
        cd "$1.source"
        [ ! -d tools/Mesh.Faults ] || cd tools # releases up to 0.11.0 have it at the top
        if [ -n "$4" ]; then
            cp "$4" Mesh.Faults/Services
            sed -i '/BacklogServices/d; /JournalServices.AddTo/{p; s/Journal/Backlog/}' Mesh.Faults/Cli/NodeVerb.cs
        fi
        [ -z "${NUGET_PACKAGES:-}" ] || NUGET_PACKAGES=${NUGET_PACKAGES%/}/ # releases before 1.8.1 build only with the final slash
        dotnet publish Mesh.Faults --output "$1.part" {{Options}}
        mv "$1.part" "$1" && rm -rf "$1.source"
        """;

    /// <summary>Builds an earlier version, and keeps it in the user's cache for the next run.</summary>
    /// <param name="commit">The full name of its commit.</param>
    /// <param name="withBacklogServices">Whether to compile this checkout's <c>BacklogServices.cs</c> into that version.</param>
    /// <returns>The built program's file.</returns>
    /// <exception cref="InvalidOperationException">The build failed: the commit is not in this clone, or a package can't be reached.</exception>
    internal static async Task<string> OfCommitAsync(string commit, bool withBacklogServices = false)
    {
        var cache = Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } own
            ? own
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");
        var folder = Path.Combine(cache, "mesh", "releases", commit);
        var addedFile = "";
        if (withBacklogServices)
        {
            addedFile = Path.Combine(Source(), "tools", "Mesh.Faults", "Services", "BacklogServices.cs");
            var hash = SHA256.HashData(await File.ReadAllBytesAsync(addedFile).ConfigureAwait(false));
            folder += $"-{Convert.ToHexStringLower(hash)[..8]}";
        }

        var program = Path.Combine(folder, "Mesh.Faults.dll");
        if (!File.Exists(program))
        {
            await BuildAsync(commit, new("sh", ["-euc", PublishCommit, "sh", folder, Source(), commit, addedFile])).ConfigureAwait(false);
        }

        return program;
    }

    /// <summary>Builds into a separate folder, so that other builds stay unchanged.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="property">The property as MSBuild takes it: <c>NAME=VALUE</c>.</param>
    /// <returns>The built program's file.</returns>
    /// <exception cref="InvalidOperationException">The build failed: there is no source, or no compiler.</exception>
    internal static async Task<string> MakeAsync(string folder, string property)
    {
        var output = Path.Combine(folder, "program");
        string[] project = [Path.Combine(Source(), "tools", "Mesh.Faults"), "--artifacts-path", folder, $"-p:{property}"];

        // A publish for one runtime would restore for that runtime, and so rewrite a lock file of the checkout.
        string[] restore = ["restore", .. project, "--disable-build-servers", "-p:PublishReadyToRun=true", "-p:NuGetAudit=false"];
        string[] publish = ["publish", .. project, "--no-restore", "--output", output, .. Options.Split(' ')];
        await BuildAsync(property, new("dotnet", restore)).ConfigureAwait(false);
        await BuildAsync(property, new("dotnet", publish)).ConfigureAwait(false);
        return Path.Combine(output, "Mesh.Faults.dll");
    }

    private static async Task BuildAsync(string what, ProcessStartInfo start)
    {
        start.RedirectStandardOutput = true;
        using var build = Process.Start(start)!;
        var output = await build.StandardOutput.ReadToEndAsync().ConfigureAwait(false);
        await build.WaitForExitAsync().ConfigureAwait(false);
        if (build.ExitCode != 0)
        {
            throw new InvalidOperationException($"{what} can't be built: {output.Trim()}");
        }
    }

    /// <summary>Finds the folder of the solution, above this program or above the current directory.</summary>
    private static string Source() =>
        Above(AppContext.BaseDirectory).Concat(Above(Environment.CurrentDirectory))
            .FirstOrDefault(folder => File.Exists(Path.Combine(folder, "Mesh.sln")))
        ?? throw new InvalidOperationException("There is no Mesh.sln above this program, nor above here: nothing to build from.");

    private static IEnumerable<string> Above(string path)
    {
        for (var folder = new DirectoryInfo(path); folder is not null; folder = folder.Parent)
        {
            yield return folder.FullName;
        }
    }
}
