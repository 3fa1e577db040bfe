namespace Mesh.Faults.Processes;

/// <summary>How to start this program again with another verb.</summary>
internal static class SelfProcess
{
    internal const string Program = "dotnet";

    /// <summary>The file of this program.</summary>
    internal static string Assembly { get; } = Path.Combine(AppContext.BaseDirectory, "Mesh.Faults.dll");

    /// <summary>The arguments that start this program with a verb.</summary>
    internal static string[] Arguments(params IEnumerable<string> verb) => [Assembly, .. verb];
}
