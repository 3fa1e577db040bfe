using System.Collections.Immutable;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>The features that a node's services can use. Immutable.</summary>
internal sealed class KeyFeatures
{
    private readonly ImmutableDictionary<Type, ParameterBinding> _bindings;

    /// <exception cref="ArgumentException">Two features bind the same type.</exception>
    public KeyFeatures(ImmutableArray<IKeyFeature> features)
    {
        All = features;
        Bindings = [.. features.SelectMany(feature => feature.Bindings)];
        _bindings = Bindings.ToImmutableDictionary(binding => binding.Type);
    }

    public ImmutableArray<IKeyFeature> All { get; }

    public ImmutableArray<ParameterBinding> Bindings { get; }

    public KeyFeatures With(IKeyFeature feature) => new(All.Add(feature));

    public T? Find<T>()
        where T : class, IKeyFeature => All.OfType<T>().FirstOrDefault();

    /// <summary>Returns the binding for a type of parameter; null if such a parameter comes from the container.</summary>
    public ParameterBinding? FindBinding(Type type) => _bindings.GetValueOrDefault(type)
        ?? (type.IsConstructedGenericType ? _bindings.GetValueOrDefault(type.GetGenericTypeDefinition()) : null);

    public bool Provides(Type type) => FindBinding(type) is not null;

    /// <summary>Whether a feature provides a parameter. A parameter that names a service key comes from the container.</summary>
    public bool Provides(ParameterInfo parameter) => Provides(parameter.ParameterType) && FindServiceKey(parameter) is null;

    /// <summary>Returns the key in a parameter's <c>[FromKeyedServices]</c>; null if there is none.</summary>
    public static object? FindServiceKey(ParameterInfo parameter) =>
        parameter.GetCustomAttribute<FromKeyedServicesAttribute>(inherit: false)?.Key;
}
