using System.Reflection;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Creates the value of a constructor parameter for one method call.</summary>
internal delegate object? ParameterFactory(in MethodContext call);

/// <summary>Describes one type of constructor parameter that a feature provides.</summary>
/// <param name="Type">The type, or its generic definition. It must be an interface if the dependencies of services may take it.</param>
/// <param name="Needs">What a service that takes the parameter needs.</param>
/// <param name="Bind">Prepares the factory for one parameter of one service, so that a call needs no reflection.</param>
internal sealed record ParameterBinding(Type Type, ServiceNeeds Needs, Func<ParameterSite, ParameterFactory> Bind)
{
    /// <summary>Whether the type argument must be the service's own contract.</summary>
    public bool NamesOwnContract { get; init; }

    /// <summary>Whether nothing that a method does with the parameter has an effect outside the key before the key's commit.</summary>
    public bool ActsOnlyThroughCommit { get; init; }

    /// <summary>Whether the value is useless once its call has ended, so that an object which outlives calls cannot take it.</summary>
    public bool BelongsToOneCall => Needs is not (ServiceNeeds.Key or ServiceNeeds.Calls);
}

/// <summary>The place where a service takes a parameter.</summary>
/// <param name="Type">The type of the parameter.</param>
/// <param name="Parameter">Null if the container asks for the type, because the container does not say for which parameter.</param>
/// <param name="Contract">The service's contract.</param>
/// <param name="Service">All of the service's parameters that features provide.</param>
/// <param name="Services">The node's root provider. The node is still being composed, so resolve most services only in a call.</param>
internal sealed record ParameterSite(
    Type Type, ParameterInfo? Parameter, ServiceContract Contract, ServiceParameters Service, IServiceProvider Services)
{
    /// <summary>Binds the parameter with a generic method, which gets the type arguments of <see cref="Type"/>.</summary>
    /// <param name="method">The method, with any type arguments.</param>
    public ParameterFactory BindGeneric(Func<ParameterSite, ParameterFactory> method) => method.Method
        .GetGenericMethodDefinition()
        .MakeGenericMethod(Type.GenericTypeArguments)
        .CreateDelegate<Func<ParameterSite, ParameterFactory>>()(this);
}
