using System.Reflection;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>A constructor parameter of the type <see cref="IStateMap{TKey, TValue}"/>.</summary>
internal sealed class CollectionParameter(ParameterInfo info)
{
    private const string DefaultName = "default";

    public ParameterInfo Info => info;

    public string Name { get; } = info.GetCustomAttribute<MeshCollectionAttribute>()?.Name ?? DefaultName;

    public Type Type => info.ParameterType;

    public Type ValueType => Type.GenericTypeArguments[1];

    /// <summary>Returns the collections that a service and its dependencies take.</summary>
    public static IReadOnlyList<CollectionParameter> FindAll(ServiceParameters service) =>
        [.. service.All.Where(parameter => IsCollection(parameter.ParameterType)).Select(parameter => new CollectionParameter(parameter))];

    /// <summary>Returns an error for each problem with the collections of a service and its dependencies.</summary>
    public static IEnumerable<string> Validate(Type service, IReadOnlyList<CollectionParameter> parameters, JsonSerializerOptions json)
    {
        var errors = parameters.SelectMany(parameter => parameter.Validate(new JsonTypeCheck(json, service.Assembly)));
        var conflicts = parameters
            .GroupBy(parameter => parameter.Name)
            .Where(group => group.DistinctBy(parameter => parameter.Type).Count() > 1
                || group.DistinctBy(parameter => parameter.Info.Member).Count() < group.Count())
            .Select(group =>
                $"several IStateMap parameters use the collection '{group.Key}'. Give each its own name with [MeshCollection(\"name\")].");
        return errors.Concat(conflicts).Select(error => $"{TypeNames.Of(service)}: {error}");
    }

    private static bool IsCollection(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IStateMap<,>);

    private IEnumerable<string> Validate(JsonTypeCheck check)
    {
        if (!NameSyntax.IsValid(Name))
        {
            yield return $"the collection name \"{Name}\" is invalid. It must be {NameSyntax.Description}.";
        }

        if (!EntryKeys.Supports(Type.GenericTypeArguments[0]))
        {
            yield return $"the collection '{Name}' has keys of the type {TypeNames.Of(Type.GenericTypeArguments[0])}. Use {EntryKeys.SupportedTypes}.";
        }

        foreach (var error in check.ValidateStored(ValueType, $"an entry of '{Name}'"))
        {
            yield return error;
        }
    }
}
