using System.Reflection.Metadata;

namespace Mesh.Transport;

/// <summary>Reduces the spellings of a type's name to one key, without loading a type or an assembly.</summary>
/// <remarks>A key has no assembly versions. Types of .NET have no assembly in their key, because they have moved between assemblies.</remarks>
internal static class TypeKey
{
    private static readonly TypeNameParseOptions Limits = new() { MaxNodes = 100 };

    /// <summary>Returns the key of a type, or null if its generic arguments are nested too deeply.</summary>
    public static string? Create(Type type) => Create(Parse(type.AssemblyQualifiedName));

    /// <summary>Parses an assembly-qualified name. Returns null if the name is invalid.</summary>
    public static TypeName? Parse(string? name) => TypeName.TryParse(name, out var parsed, Limits) ? parsed : null;

    /// <summary>Returns the key of a parsed name, or null if the name is null.</summary>
    public static string? Create(TypeName? name) => name switch
    {
        null => null,
        { IsArray: true } => $"{Create(name.GetElementType())}[{new string(',', name.GetArrayRank() - 1)}]",
        { IsConstructedGenericType: true } =>
            $"{Create(name.GetGenericTypeDefinition())}[{string.Join("; ", name.GetGenericArguments().Select(Create))}]",
        _ when name.FullName.StartsWith("System.", StringComparison.Ordinal) => name.FullName,
        _ => $"{name.FullName}, {name.AssemblyName?.Name}",
    };
}
