using Microsoft.CodeAnalysis;

namespace Mesh.Analyzers;

/// <summary>
/// Finds the types that a node refuses as the result of a step or the state of a loop, as far as the source code shows them.
/// </summary>
/// <remarks>The node's check is <c>JsonTypeCheck</c>. It knows the serializer's options, so it finds more.</remarks>
internal sealed class StorableTypeCheck(ProjectFacts project)
{
    private const string Serialization = "System.Text.Json.Serialization";

    /// <summary>A generic type can contain ever larger forms of itself.</summary>
    private const int MaxTypes = 200;

    private readonly HashSet<ITypeSymbol> _seen = new(SymbolEqualityComparer.Default);

    /// <summary>Returns a sentence with the reason and the remedy; null if no fault is known.</summary>
    /// <param name="declared">The type.</param>
    /// <param name="what">What has this type.</param>
    public string? FindFault(ITypeSymbol declared, string what)
    {
        var type = declared.SkipNullable();
        if (type.SpecialType == SpecialType.System_Object || type.TypeKind == TypeKind.Dynamic)
        {
            return $"{what} has the type object, so JSON cannot restore its actual type. Use a record with the values that you need";
        }

        if (type.IsTupleType)
        {
            return $"{what} is a tuple, whose members JSON does not serialize. Use a record";
        }

        if (type is IArrayTypeSymbol array)
        {
            return FindFault(array.ElementType, $"an element of {what}");
        }

        if (type is not INamedTypeSymbol { SpecialType: not SpecialType.System_String, TypeKind: not TypeKind.Error } named
            || _seen.Count >= MaxTypes
            || !_seen.Add(type)
            || Has(type, "JsonConverterAttribute")
            || project.HasConverter(type))
        {
            return null;
        }

        return FindFaultOfKind(named, what);
    }

    private static bool Has(ISymbol symbol, string attribute) =>
        symbol.GetAttributes()
            .Any(data => data.AttributeClass?.GetSelfAndBaseTypes().Any(type => type.Is(Serialization, attribute)) == true);

    private static bool NamesDerivedTypes(INamedTypeSymbol type) => Has(type, "JsonDerivedTypeAttribute")
        || type.GetAttributes().SelectMany(data => data.NamedArguments)
            .Any(argument => argument is { Key: "InferClosedTypePolymorphism", Value.Value: true });

    private static bool IsLiveObject(INamedTypeSymbol type) => type.GetSelfAndBaseTypes().Any(part => part.GetFullName()
        is "System.IO.Stream" or "System.Exception" or "System.Delegate" or "System.Type" or "System.Threading.Tasks.Task"
        or "System.Net.Http.HttpResponseMessage" or "System.Net.Http.HttpContent" or "System.Collections.Generic.IAsyncEnumerable");

    private string? FindFaultOfKind(INamedTypeSymbol type, string what)
    {
        var name = type.GetFullName();
        if (IsLiveObject(type))
        {
            return $"{what} has the type {type.Name}, which JSON cannot restore. Use a record with the values that you need";
        }

        if (name.StartsWith("System.Collections.", StringComparison.Ordinal) && (name.Contains("Stack") || type.Name == "ConcurrentBag"))
        {
            return $"{what} has the type {type.Name}, whose order changes when it is read from JSON. Use a list";
        }

        if (name == "System.Collections.Generic.KeyValuePair")
        {
            return FindFault(type.TypeArguments[1], what);
        }

        if (type.AllInterfaces.Prepend(type).FirstOrDefault(part => part.Name == "IEnumerable" && part.IsGenericType) is { } sequence)
        {
            return FindFault(sequence.TypeArguments[0], $"an element of {what}");
        }

        // A library often comes with converters, which the application adds to the options.
        var isOwn = project.Code.Declares(type);
        if (name.StartsWith("System.", StringComparison.Ordinal) || type.IsAnonymousType || (!isOwn && project.AddsConverters))
        {
            return null;
        }

        if (type.IsUnion)
        {
            return project.ChangesJsonContracts
                ? null
                : $"{what} is the union {type.Name}, and JSON does not store its case. Use a closed record with [JsonDerivedType] for each case";
        }

        if (isOwn && type.IsAbstract && !NamesDerivedTypes(type) && !project.ChangesJsonContracts)
        {
            return $"{what} has the abstract type {type.Name}. Add [JsonDerivedType] for each derived type, or use the concrete type";
        }

        return type.GetSelfAndBaseTypes()
            .SelectMany(owner => owner.GetMembers())
            .Where(member => member is { IsStatic: false, DeclaredAccessibility: Accessibility.Public })
            .Where(member => !Has(member, "JsonIgnoreAttribute") && !Has(member, "JsonConverterAttribute"))
            .Select(member => FindFaultOfMember(type, member, isOwn && !project.ChangesJsonContracts))
            .FirstOrDefault(fault => fault is not null);
    }

    private string? FindFaultOfMember(INamedTypeSymbol type, ISymbol member, bool hasDefaultContract)
    {
        var name = $"{type.Name}.{member.Name}";
        var mayBeLost = hasDefaultContract && !Has(member, "JsonIncludeAttribute");
        if (member is IFieldSymbol && mayBeLost && type.TypeKind != TypeKind.Enum)
        {
            return $"{name} is a field, and would be lost in JSON. Make it a property, or add [JsonInclude]";
        }

        if (member is not IPropertySymbol { IsIndexer: false, GetMethod: not null } property || Has(member, "JsonExtensionDataAttribute"))
        {
            return null;
        }

        var isRestored = property.SetMethod?.DeclaredAccessibility == Accessibility.Public || type.InstanceConstructors
            .SelectMany(constructor => constructor.Parameters)
            .Any(parameter => parameter.Name.Equals(property.Name, StringComparison.OrdinalIgnoreCase));
        if (isRestored)
        {
            return FindFault(property.Type, name);
        }

        var isPopulated = Has(property, "JsonObjectCreationHandlingAttribute") || Has(type, "JsonObjectCreationHandlingAttribute");
        return mayBeLost && property.IsAutomatic() && !isPopulated && !type.IsAbstract
            ? $"{name} would be lost, because JSON cannot set it. Add a public set or init accessor"
            : null;
    }
}
