using System.Reflection;
using System.Text.Json;
using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>A constructor parameter of the type <see cref="IStateMap{TKey, TValue}"/>.</summary>
internal sealed class CollectionParameter
{
    private const string DefaultName = "default";

    private readonly Lazy<Func<RequestCollections, object>> _create;

    public CollectionParameter(ParameterInfo parameter, JsonSerializerOptions json)
    {
        (Info, Name) = (parameter, parameter.GetCustomAttribute<MeshCollectionAttribute>()?.Name ?? DefaultName);
        _create = new(() => (Func<RequestCollections, object>)typeof(CollectionParameter)
            .GetMethod(nameof(CreateFactory), BindingFlags.NonPublic | BindingFlags.Static)!
            .MakeGenericMethod(Type.GenericTypeArguments)
            .Invoke(null, [Name, json])!);
    }

    public ParameterInfo Info { get; }

    public string Name { get; }

    public Type Type => Info.ParameterType;

    public static bool IsCollection(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IStateMap<,>);

    /// <summary>Returns an error for each problem with the collections of a service and its dependencies.</summary>
    public static IEnumerable<string> Validate(Type service, IReadOnlyList<CollectionParameter> parameters, JsonSerializerOptions json)
    {
        var errors = parameters.SelectMany(parameter => parameter.Validate(new JsonTypeCheck(json, service.Assembly)));
        var conflicts = parameters
            .GroupBy(parameter => parameter.Name)
            .Where(same => same.DistinctBy(one => one.Type).Count() > 1 || same.DistinctBy(one => one.Info.Member).Count() < same.Count())
            .Select(same => $"several IStateMap parameters use the collection '{same.Key}'. Give each its own name with [MeshCollection(\"name\")].");
        return errors.Concat(conflicts).Select(error => $"{TypeNames.Of(service)}: {error}");
    }

    /// <summary>Returns the collection for one request.</summary>
    public object Create(RequestCollections collections) => _create.Value(collections);

    private static Func<RequestCollections, object> CreateFactory<TKey, TValue>(string name, JsonSerializerOptions options)
        where TKey : notnull
        where TValue : notnull
    {
        var json = new ValueJson<TValue>(options);
        return collections => new StateMap<TKey, TValue>(collections, name, json);
    }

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

        foreach (var error in check.FaultsOf(Type.GenericTypeArguments[1], $"an entry of '{Name}'"))
        {
            yield return error;
        }
    }
}
