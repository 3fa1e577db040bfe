using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TypedServices;

/// <summary>A class that implements a contract, and what its constructor says about how it runs.</summary>
/// <param name="Contract">What it implements.</param>
/// <param name="Type">The class.</param>
/// <param name="Constructor">Creates it for each request.</param>
/// <param name="StateType">The T of its <see cref="IState{T}"/>; null without state.</param>
internal sealed record ServiceClass(ServiceContract Contract, Type Type, ConstructorInfo Constructor, Type? StateType)
{
    /// <summary>The class that hosts it: if it keeps something for each key, one that lets one request at a time write.</summary>
    public Type HostType { get; } = StateType is null && !TakesStored(Constructor) && !Takes<IEvents>(Constructor) && !Contract.TakesEvents
        ? typeof(StatelessService<,>).MakeGenericType(Contract.Type, Type)
        : typeof(StatefulService<,,>).MakeGenericType(Contract.Type, Type, StateType ?? typeof(NoState));

    /// <summary>Whether it takes <see cref="IMessages"/> or <see cref="IReminders{T}"/>, which need a store.</summary>
    public bool NeedsStore { get; } = TakesStored(Constructor);

    /// <summary>Whether it takes <see cref="IEvents"/>.</summary>
    public bool TakesEvents { get; } = Takes<IEvents>(Constructor);

    /// <summary>Whether it may publish events, or has a method that takes some.</summary>
    public bool UsesEvents => TakesEvents || Contract.TakesEvents;

    /// <summary>Whether something besides its state leaves with its changes.</summary>
    public bool Sends => NeedsStore || TakesEvents;

    /// <summary>Whether it takes an <see cref="IMesh"/>, by which it calls other services.</summary>
    public bool MakesCalls { get; } = Takes<IMesh>(Constructor);

    /// <summary>Makes the reminders of its requests; null if it takes none.</summary>
    public RequestReminders? Reminders { get; } = Constructor.GetParameters().Any(parameter => IsReminders(parameter.ParameterType))
        ? RequestReminders.Of(Contract)
        : null;

    /// <summary>The object that handles every request: the fake of a test. Null to create one for each.</summary>
    public object? Fake { get; private init; }

    /// <summary>The parameters that come from the request, not from the service provider.</summary>
    public ImmutableArray<Type> RequestParameters { get; } =
        [.. Constructor.GetParameters().Select(parameter => parameter.ParameterType).Where(IsOfRequest)];

    /// <summary>The parameters that come from the service provider.</summary>
    public ImmutableArray<ParameterInfo> ProvidedParameters { get; } =
        [.. Constructor.GetParameters().Where(parameter => !IsOfRequest(parameter.ParameterType))];

    /// <summary>Reads a class; returns every fault of it and its contract instead if there is any.</summary>
    /// <param name="contract">The contract.</param>
    /// <param name="type">The class.</param>
    /// <param name="json">JSON options for its types; null for the default.</param>
    public static (ServiceClass? Class, ImmutableArray<string> Faults) Read(Type contract, Type type, JsonSerializerOptions? json = null)
    {
        var (read, faults) = ServiceContract.Of(contract, json);
        var found = new List<string>(faults);
        var constructors = type.GetConstructors();
        var chosen = constructors.Length == 1
            ? constructors[0]
            : constructors.FirstOrDefault(one => one.IsDefined(typeof(ActivatorUtilitiesConstructorAttribute)));
        if (type.IsAbstract || chosen is null)
        {
            found.Add(
                $"{TypeNames.Of(type)} can't be created: a class with one public constructor is wanted, or with one that has "
                + "[ActivatorUtilitiesConstructor].");
            return (null, [.. found]);
        }

        var states = chosen.GetParameters().Select(parameter => parameter.ParameterType).Where(StateParameters.IsState)
            .Select(state => state.GenericTypeArguments[0]).ToImmutableArray();
        found.AddRange(chosen.GetParameters().Select(parameter => parameter.ParameterType)
            .Where(parameter => IsReminders(parameter) && parameter.GenericTypeArguments[0] != contract)
            .Select(parameter =>
                $"{TypeNames.Of(type)} takes {TypeNames.Of(parameter)}; IReminders<{TypeNames.Of(contract)}> is wanted: a key "
                + "reminds itself."));
        found.AddRange(type.GetMethods()
            .Where(method => method.GetCustomAttributes(inherit: false).OfType<IOnAttribute>().Any())
            .Select(method => $"{TypeNames.Of(type)}.{method.Name} has [On]; it is wanted on the method of {TypeNames.Of(contract)}."));
        found.AddRange(StateParameters.FaultsOf(type, states, json ?? ContractJson.Options));
        return found.Count > 0 ? (null, [.. found]) : (new(read!, type, chosen, states.FirstOrDefault()), []);
    }

    /// <summary>
    /// Lets one object implement a contract for all requests; returns every fault of the contract instead if there is any.
    /// </summary>
    public static (ServiceClass? Class, ImmutableArray<string> Faults) OfFake(Type contract, object fake, JsonSerializerOptions json)
    {
        var (read, faults) = ServiceContract.Of(contract, json);
        return read is null
            ? (null, faults)
            : (new(read, fake.GetType(), typeof(object).GetConstructors()[0], StateType: null) { Fake = fake }, []);
    }

    /// <summary>The class to show to users: the service that a typed host runs, otherwise the host itself.</summary>
    public static Type Of(Type host) => IsHost(host) ? host.GenericTypeArguments[1] : host;

    /// <summary>The contract of a service, by the class that handles its requests; null for a service of bytes.</summary>
    /// <param name="host">That class.</param>
    /// <param name="json">JSON options for its types.</param>
    public static ServiceContract? ContractOf(Type host, JsonSerializerOptions json) =>
        IsHost(host) ? ServiceContract.Of(host.GenericTypeArguments[0], json).Contract : null;

    /// <summary>Whether a constructor gets values of this type from its request, not from the service provider.</summary>
    public static bool IsOfRequest(Type type) =>
        type == typeof(MeshKey) || type == typeof(IMesh) || type == typeof(IMessages) || type == typeof(IEvents)
        || StateParameters.IsState(type) || IsReminders(type);

    /// <summary>Whether a type is an <see cref="IReminders{T}"/>.</summary>
    public static bool IsReminders(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReminders<>);

    private static bool IsHost(Type type) => type.IsAssignableTo(typeof(ITypedHost));

    private static bool TakesStored(ConstructorInfo constructor) =>
        constructor.GetParameters().Any(parameter => parameter.ParameterType == typeof(IMessages) || IsReminders(parameter.ParameterType));

    private static bool Takes<T>(ConstructorInfo constructor) => constructor.GetParameters().Any(one => one.ParameterType == typeof(T));
}
