using Microsoft.CodeAnalysis;

namespace Mesh.Analyzers;

/// <summary>Recognizes Mesh's types by name, so that the analyzer does not reference Mesh.</summary>
internal static class MeshSymbols
{
    private static readonly string[] RequestTypes =
    [
        "IState", "IStateMap", "IMessages", "IReminders", "IEvents", "ILocal", "ITimers", "IKeyActivation", "IMeshOperation", "MeshKey",
        "MeshRef", "IMeshDb", "IMeshTransaction", "IActors", "IAkkaJournal",
    ];

    public static bool Is(this ITypeSymbol? type, string containingNamespace, string name) =>
        type?.Name == name && type.ContainingNamespace?.ToDisplayString() == containingNamespace;

    /// <summary>Whether two symbols have the same declaration, whatever their type arguments are.</summary>
    public static bool IsSame(this ISymbol? symbol, ISymbol other) =>
        SymbolEqualityComparer.Default.Equals(symbol?.OriginalDefinition, other.OriginalDefinition);

    /// <summary>Returns the namespace and the name, without type arguments and containing types.</summary>
    public static string GetFullName(this ITypeSymbol? type) => $"{type?.ContainingNamespace?.ToDisplayString()}.{type?.Name}";

    public static ITypeSymbol SkipNullable(this ITypeSymbol type) =>
        type is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable
            ? nullable.TypeArguments[0]
            : type;

    public static IEnumerable<INamedTypeSymbol> GetSelfAndBaseTypes(this INamedTypeSymbol type)
    {
        for (var current = type; current is not null; current = current.BaseType)
        {
            yield return current;
        }
    }

    public static IEnumerable<IMethodSymbol> GetSelfAndOverridden(this IMethodSymbol method)
    {
        for (var current = method; current is not null; current = current.OverriddenMethod)
        {
            yield return current;
        }
    }

    /// <summary>Whether the compiler stores a property in a field.</summary>
    public static bool IsAutomatic(this IPropertySymbol property) => property.ContainingType.GetMembers().OfType<IFieldSymbol>()
        .Any(field => SymbolEqualityComparer.Default.Equals(field.AssociatedSymbol, property));

    public static AttributeData? FindMeshAttribute(this ISymbol symbol, string name) =>
        symbol.GetAttributes().FirstOrDefault(attribute => attribute.AttributeClass.Is("Mesh", name));

    public static bool IsContract(this INamedTypeSymbol type) =>
        type.TypeKind == TypeKind.Interface && type.FindMeshAttribute("MeshServiceAttribute") is not null;

    /// <summary>Whether a constructor takes something that only a service gets. A fake of a contract in a test does not.</summary>
    public static bool TakesRequestType(this INamedTypeSymbol type) => type.InstanceConstructors
        .SelectMany(constructor => constructor.Parameters)
        .Any(parameter => RequestTypes.Any(name => parameter.Type.Is("Mesh", name)));
}
