using Microsoft.CodeAnalysis;

namespace Mesh.Analyzers;

/// <summary>Recognizes Mesh's types by name, so that the analyzer does not reference Mesh.</summary>
internal static class MeshSymbols
{
    private static readonly string[] RequestTypes =
        ["IState", "IStateMap", "IMessages", "IReminders", "IEvents", "ILocal", "ITimers", "IKeyActivation", "MeshKey", "MeshRef"];

    public static bool Is(this ITypeSymbol? type, string containingNamespace, string name) =>
        type?.Name == name && type.ContainingNamespace?.ToDisplayString() == containingNamespace;

    public static AttributeData? FindMeshAttribute(this ISymbol symbol, string name) =>
        symbol.GetAttributes().FirstOrDefault(attribute => attribute.AttributeClass.Is("Mesh", name));

    public static bool IsContract(this INamedTypeSymbol type) =>
        type.TypeKind == TypeKind.Interface && type.FindMeshAttribute("MeshServiceAttribute") is not null;

    /// <summary>Whether a constructor takes something that only a service gets. A fake of a contract in a test does not.</summary>
    public static bool TakesRequestType(this INamedTypeSymbol type) => type.InstanceConstructors
        .SelectMany(constructor => constructor.Parameters)
        .Any(parameter => RequestTypes.Any(name => parameter.Type.Is("Mesh", name)));
}
