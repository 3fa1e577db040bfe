using System.Diagnostics;

namespace Mesh.Benchmarks.Processes;

/// <summary>Describes how to start programs that are built into the same folder as this one.</summary>
internal static class LocalProgram
{
    internal const string File = "Mesh.Benchmarks.dll";

    /// <summary>Starts this program with another verb.</summary>
    internal static ProcessStartInfo StartInfo(IEnumerable<string> arguments) => Of(File, arguments);

    /// <summary>Starts a program of the same folder, or one with a full path.</summary>
    internal static ProcessStartInfo Of(string assembly, IEnumerable<string> arguments) =>
        new("dotnet", [Path.Combine(AppContext.BaseDirectory, assembly), .. arguments]);
}
