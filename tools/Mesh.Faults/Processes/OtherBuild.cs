using System.Diagnostics;
using System.Security.Cryptography;

namespace Mesh.Faults.Processes;

/// <summary>Builds this program again: as a later release would be, or as it was in an earlier release.</summary>
internal static class OtherBuild
{
    /// <summary>
    /// Compiled ahead of time, as <c>.ci/suites/faults</c> does with the present version. Build servers would go on taking a part of a
    /// processor, and analyzers know generated code only by its place in the project. Where <c>CI</c> is set, a locked restore would refuse a
    /// publish for one runtime, because the lock files are for all of them.
    /// </summary>
    private const string Options =
        "--configuration Release --use-current-runtime --verbosity quiet --disable-build-servers "
        + "-p:PublishReadyToRun=true -p:RunAnalyzers=false -p:GenerateDocumentationFile=false -p:NuGetAudit=false "
        + "-p:RestoreLockedMode=false -p:ContinuousIntegrationBuild=false -p:TreatWarningsAsErrors=false";

    /// <summary>An earlier release targets an earlier .NET. It is built with this checkout's SDK, and includes its own runtime.</summary>
    /// <remarks>The gateway of 0.9.0 fails on ASP.NET Core 11.</remarks>
    private const string ExtractCommit = """
        git -C "$2" archive "${3%%-*}" | tar -x
        cp "$2/global.json" .
        includes_runtime=true
        """;

    private const string CopyCheckout = """
        git -C "$2" ls-files -z --cached --others --exclude-standard | tar -C "$2" --null --ignore-failed-read -T - -c | tar -x
        """;

    private const string RaiseProtocolVersion = """
        sed -i -E 's/(const ushort MaxVersion = [0-9]+);/\1 + 1;/' Mesh.Actors/Transport/Wire/Wire.cs
        grep -q 'MaxVersion = .* + 1;' Mesh.Actors/Transport/Wire/Wire.cs
        """;

    private const string RemoveIndex = """
        sed -i '/\[Indexed]/d' tools/Mesh.Faults/Services/State/Account.cs
        """;

    /// <summary>Builds an earlier release.</summary>
    /// <param name="commit">The full name of its commit.</param>
    /// <returns>The built program's file.</returns>
    /// <exception cref="InvalidOperationException">The build failed: the commit is not in this clone, or a package can't be reached.</exception>
    internal static Task<string> OfCommitAsync(string commit) => PublishAsync($"{commit}-self-contained", ExtractCommit);

    /// <summary>Builds this checkout with one more protocol version. Its nodes use that version with each other, and not with this build.</summary>
    internal static Task<string> WithNextProtocolAsync() => PublishAsync($"next-protocol-{HashProgram()}", $"{CopyCheckout}\n{RaiseProtocolVersion}");

    /// <summary>Builds this checkout without the index on the balances of the bank's accounts.</summary>
    internal static Task<string> WithoutIndexAsync() => PublishAsync($"without-index-{HashProgram()}", $"{CopyCheckout}\n{RemoveIndex}");

    /// <summary>Builds the source that a script puts into its current folder, and keeps the program in the user's cache for the next run.</summary>
    /// <remarks>The driver can be in a network namespace without a package source. <c>BUILD_NETWORK</c> then names another.</remarks>
    private static async Task<string> PublishAsync(string name, string prepareSource)
    {
        var cache = Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } own
            ? own
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");
        var folder = Path.Combine(cache, "mesh", "releases", name);
        var program = Path.Combine(folder, "Mesh.Faults.dll");
        var script = $$"""
            rm -rf "$1.source" "$1.part" && mkdir -p "$1.source"
            cd "$1.source"
            {{prepareSource}}
            [ ! -d tools/Mesh.Faults ] || cd tools # releases up to 0.11.0 have it at the top
            [ -z "${NUGET_PACKAGES:-}" ] || NUGET_PACKAGES=${NUGET_PACKAGES%/}/ # releases before 1.8.1 build only with the final slash
            ${BUILD_NETWORK:+nsenter --net="$BUILD_NETWORK"} dotnet publish Mesh.Faults --output "$1.part" \
                --self-contained "${includes_runtime:-false}" {{Options}}
            mv "$1.part" "$1" && rm -rf "$1.source"
            """;
        if (!File.Exists(program))
        {
            await BuildAsync(name, new("sh", ["-euc", script, "sh", folder, Source(), name])).ConfigureAwait(false);
        }

        return program;
    }

    /// <summary>Returns a hash of this program's assemblies, so that a change of the checkout causes a new build.</summary>
    private static string HashProgram()
    {
        var files = Directory.GetFiles(AppContext.BaseDirectory, "Mesh.*.dll").Order(StringComparer.Ordinal);
        return Convert.ToHexStringLower(SHA256.HashData([.. files.SelectMany(file => SHA256.HashData(File.ReadAllBytes(file)))]))[..8];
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
