using System.Reflection;

namespace Mesh.Primitives;

/// <summary>The version of Mesh itself, which can differ from the version of the application that hosts the node.</summary>
internal static class MeshVersion
{
    /// <summary>The version of Mesh's packages, such as <c>1.6.0</c>, or <c>1.7.0-dev.g0123456789</c> for a build between releases.</summary>
    public static string Current { get; } =
        typeof(MeshVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];
}
