using System.Reflection;

namespace Mesh.Benchmarks.Contenders;

/// <summary>The versions that are measured, read from the assemblies.</summary>
internal static class Versions
{
    /// <summary>The version of the package that has this type, for example <c>1.5.74</c>.</summary>
    internal static string Of<T>() => typeof(T).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion
        .Split('+', '-', ' ')[0]
        .TrimEnd('.') ?? typeof(T).Assembly.GetName().Version!.ToString(3);
}
