using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>A class that implements a contract, and what its constructor says about how it runs.</summary>
/// <param name="Contract">The contract that the class implements.</param>
/// <param name="Type">The class.</param>
/// <param name="Constructor">The constructor that is called for each request.</param>
/// <param name="Features">The features that the class can use.</param>
/// <param name="Parameters">The parameters of the class and its dependencies that those features provide.</param>
internal sealed record ServiceClass(
    ServiceContract Contract, Type Type, ConstructorInfo Constructor, KeyFeatures Features, ServiceParameters Parameters)
{
    private volatile bool _assumesCalls;

    /// <summary>The types of <see cref="Parameters"/>, each once.</summary>
    public ImmutableArray<Type> RequestTypes { get; } = [.. Parameters.All.Select(parameter => parameter.ParameterType).Distinct()];

    /// <summary>The bindings of <see cref="RequestTypes"/>.</summary>
    public IEnumerable<ParameterBinding> Bindings => RequestTypes.Select(type => Features.FindBinding(type)!);

    /// <summary>What the service's parameters, hooks and contract need.</summary>
    public ServiceNeeds Needs { get; } = Parameters.All
        .Select(parameter => Features.FindBinding(parameter.ParameterType)!.Needs)
        .Append(Type.IsAssignableTo(typeof(IKeyLifecycle)) ? ServiceNeeds.LiveKey : ServiceNeeds.None)
        .Append(Contract.TakesEvents ? ServiceNeeds.KeyQueue : ServiceNeeds.None)
        .Aggregate((all, needs) => all | needs);

    /// <summary>The type argument of the service's <see cref="IState{T}"/>; null without state.</summary>
    public Type? StateType { get; } =
        Parameters.All.Select(parameter => parameter.ParameterType).FirstOrDefault(StateParameters.IsState)?.GenericTypeArguments[0];

    /// <summary>The class that hosts the service. If the service keeps data for each key, the host runs one write at a time.</summary>
    public Type HostType => Has(ServiceNeeds.KeyQueue)
        ? typeof(StatefulService<,,>).MakeGenericType(Contract.Type, Type, StateType ?? typeof(NoState))
        : typeof(StatelessService<,>).MakeGenericType(Contract.Type, Type);

    /// <summary>
    /// Whether the service takes nothing that belongs to a key's commit. Its messages and events still run in a key's turns.
    /// </summary>
    public bool IsStateless { get; } = !Type.IsAssignableTo(typeof(IKeyLifecycle))
        && Parameters.All.All(parameter => !Features.FindBinding(parameter.ParameterType)!.Needs.HasFlag(ServiceNeeds.KeyQueue));

    public bool NeedsStore => Has(ServiceNeeds.Store);

    public bool HasCollections => Has(ServiceNeeds.Collections);

    /// <summary>Whether the service has activation or deactivation hooks.</summary>
    public bool HasHooks { get; } = Type.IsAssignableTo(typeof(IKeyLifecycle));

    /// <summary>Whether the class implements <see cref="IFailedMessageHandler"/>.</summary>
    public bool HandlesFailures { get; } = Type.IsAssignableTo(typeof(IFailedMessageHandler));

    /// <summary>The attempts and timeouts of the class's methods.</summary>
    public MethodOptions Options { get; private init; } = MethodOptions.None;

    /// <summary>Whether the service's keys have live objects, timers or hooks.</summary>
    public bool IsLive => Has(ServiceNeeds.LiveKey);

    /// <summary>Whether the service's keys can ask to be kept active.</summary>
    public bool CanKeepActive => Has(ServiceNeeds.KeepActive);

    /// <summary>Whether the service can publish events and change its subscriptions.</summary>
    public bool TakesEvents => Has(ServiceNeeds.Topics);

    /// <summary>Whether the service may publish events, or has a method that handles events.</summary>
    public bool UsesEvents => TakesEvents || Contract.TakesEvents;

    /// <summary>Whether the service's changes can include more than state, such as messages or events.</summary>
    public bool Sends => NeedsStore || TakesEvents;

    /// <summary>Whether the service or a dependency may call other services through the request's <see cref="IMesh"/>.</summary>
    public bool MakesCalls => _assumesCalls || Has(ServiceNeeds.Calls);

    /// <summary>Whether the class's constructor and fields show that its methods have no effect before their commit.</summary>
    public bool ActsOnlyThroughMesh { get; init; } =
        Constructor.GetParameters().All(parameter => HarmlessParameters.Contains(parameter, Features))
        && !HarmlessParameters.HasClientField(Type, Features);

    /// <summary>The advice for a dependency that needs a per-request type that is not in <see cref="RequestTypes"/>.</summary>
    public string DeclarationRemedy =>
        $"Add a parameter of that type to the constructor of {TypeNames.Of(Type)}, so that Mesh sets the service up for it.";

    /// <summary>A test's fake, which handles every request. Null if each request gets a new object.</summary>
    public object? Fake { get; private init; }

    /// <summary>
    /// For a generated class: the application's method that stands for a method of the contract, by the name of that method. The
    /// attributes of the application's method apply to the calls.
    /// </summary>
    public ImmutableDictionary<string, MethodInfo> MethodBodies { get; init; } = ImmutableDictionary<string, MethodInfo>.Empty;

    /// <summary>For a generated class: further authorization attributes of its queries and its <see cref="RestrictedMethods"/>.</summary>
    public ImmutableArray<object> Restrictions { get; init; } = [];

    /// <summary>The names of the methods to which the <see cref="Restrictions"/> apply.</summary>
    public ImmutableHashSet<string> RestrictedMethods { get; init; } = [];

    /// <summary>
    /// The names of the methods that answer after later commits: as a <see cref="RelayedCall"/>, or with a deferred answer.
    /// </summary>
    public ImmutableHashSet<string> RelayedMethods { get; init; } = [];

    /// <inheritdoc cref="IKeyRequests.IsTrusted"/>
    public bool IsTrusted { get; init; }

    /// <summary>The parameters of the types that features provide. They come from the request, unless they name a service key.</summary>
    public ImmutableArray<ParameterInfo> RequestParameters { get; } =
        [.. Constructor.GetParameters().Where(parameter => Features.Provides(parameter.ParameterType))];

    /// <summary>The parameters that come from the service provider.</summary>
    public ImmutableArray<ParameterInfo> ProvidedParameters { get; } =
        [.. Constructor.GetParameters().Where(parameter => !Features.Provides(parameter))];

    /// <summary>Inspects a class. If the class or its contract is invalid, returns all errors instead.</summary>
    /// <param name="features">The features that the class can use.</param>
    /// <param name="contract">The contract.</param>
    /// <param name="type">The class.</param>
    /// <param name="json">JSON options for its types; null for the default.</param>
    /// <param name="registrations">The container's registrations so far; null for none.</param>
    /// <param name="name">The service's name; null for the name in the contract.</param>
    public static (ServiceClass? Class, ImmutableArray<string> Faults) Read(
        KeyFeatures features,
        Type contract,
        Type type,
        JsonSerializerOptions? json = null,
        ServiceRegistrations? registrations = null,
        string? name = null)
    {
        var (read, errors) = ServiceContract.Of(contract, json);
        read = name is null ? read : read?.WithName(name);
        var found = new List<string>(errors);
        var constructors = type.GetConstructors();
        var chosen = constructors.Length == 1
            ? constructors[0]
            : constructors.FirstOrDefault(constructor => constructor.IsDefined(typeof(ActivatorUtilitiesConstructorAttribute)));
        if (type.IsAbstract || chosen is null)
        {
            found.Add(
                $"Cannot create {TypeNames.Of(type)}. A service must be a non-abstract class with one public constructor, or with a "
                + "constructor that has [ActivatorUtilitiesConstructor].");
            return (null, [.. found]);
        }

        var own = chosen.GetParameters().Where(features.Provides).ToArray();
        var dependencyParameters = DependencyGraph.FindRequestParameters(chosen, registrations, features)
            .Where(parameter => parameter.Member != chosen)
            .ToArray();
        var ownTypes = own.Select(parameter => parameter.ParameterType).ToArray();
        ImmutableArray<Type> requestTypes =
            [.. ownTypes, .. dependencyParameters.Select(parameter => parameter.ParameterType).Except(ownTypes)];
        var parameters = new ServiceParameters(type, [.. own, .. dependencyParameters], json ?? ContractJson.Options);
        found.AddRange(features.All.SelectMany(feature => feature.Validate(parameters)));
        var states = requestTypes.Where(StateParameters.IsState).Select(state => state.GenericTypeArguments[0]).ToImmutableArray();
        found.AddRange(requestTypes
            .Where(parameter => features.FindBinding(parameter)!.NamesOwnContract && parameter.GenericTypeArguments[0] != contract)
            .Select(parameter =>
                $"{TypeNames.Of(type)} takes {TypeNames.Of(parameter)}, but a service can take that type only for itself. Use "
                + $"{TypeNames.Of(parameter.GetGenericTypeDefinition().MakeGenericType(contract))}."));
        found.AddRange(type.GetMethods()
            .Where(method => method.IsDefined(typeof(MeshInternalAttribute), inherit: false))
            .Select(method =>
                $"{TypeNames.Of(type)}.{method.Name} has [MeshInternal], which has no effect on a class. Move the attribute to the method "
                + $"of {TypeNames.Of(contract)}."));
        found.AddRange(type.GetMethods()
            .Where(method => method.GetCustomAttributes(inherit: false).OfType<IOnAttribute>().Any())
            .Select(method =>
                $"{TypeNames.Of(type)}.{method.Name} has [On], which has no effect on a class. Move the attribute to the method of "
                + $"{TypeNames.Of(contract)}."));
        found.AddRange(StateParameters.Validate(type, states, parameters.Json));
        if (contract.IsAssignableTo(typeof(IFailedMessageHandler)))
        {
            found.Add($"{TypeNames.Of(contract)} extends IFailedMessageHandler, so callers could run the handler. Move the interface to the class.");
        }

        if (found.Count > 0)
        {
            return (null, [.. found]);
        }

        var service = new ServiceClass(read!, type, chosen, features, parameters);
        var options = MethodOptions.Read(service, found);
        return found.Count > 0 ? (null, [.. found]) : (service with { Options = options }, []);
    }

    /// <summary>
    /// Creates a service in which one object handles all requests. If the contract is invalid, returns all errors instead.
    /// </summary>
    public static (ServiceClass? Class, ImmutableArray<string> Faults) ReadFake(Type contract, object fake, JsonSerializerOptions json)
    {
        var (read, errors) = ServiceContract.Of(contract, json);
        return read is null
            ? (null, errors)
            : (new(read, fake.GetType(), typeof(object).GetConstructors()[0], new([]), new(fake.GetType(), [], json)) { Fake = fake }, []);
    }

    /// <summary>Returns the class to show to users: the service that a typed host runs, otherwise the host itself.</summary>
    public static Type GetUserClass(Type host) => IsHost(host) ? host.GenericTypeArguments[1] : host;

    /// <summary>Returns the contract of a service; null for a byte-level service.</summary>
    /// <param name="host">The class that handles the service's requests.</param>
    /// <param name="json">JSON options for its types.</param>
    public static ServiceContract? FindContract(Type host, JsonSerializerOptions json) =>
        IsHost(host) ? ServiceContract.Of(host.GenericTypeArguments[0], json).Contract : null;

    /// <summary>Returns the attributes of the contract, the class, the contract's method and the class's method, in that order.</summary>
    public ImmutableArray<object> GetAttributes(ContractMethod method)
    {
        var implementation = MethodBodies.GetValueOrDefault(method.Name) ?? FindImplementation(method);
        var methodAttributes = method.Info.GetCustomAttributes(inherit: false);
        return
        [
            .. method.Attributes[..^methodAttributes.Length],
            .. Type.GetCustomAttributes(inherit: true),
            .. methodAttributes,
            .. implementation == method.Info ? [] : implementation.GetCustomAttributes(inherit: true),
            .. RestrictedMethods.Contains(method.Name) ? Restrictions : [],
        ];
    }

    /// <summary>Returns whether the callers of any method must pass an authorization policy. Uses reflection.</summary>
    public bool HasProtectedMethods() => Contract.Methods.Any(method => AttributePolicy.IsRequired(GetAttributes(method)));

    /// <summary>Returns the method of the class that implements a method of the contract.</summary>
    public MethodInfo FindImplementation(ContractMethod method)
    {
        var map = Type.GetInterfaceMap(method.Info.DeclaringType!);
        var index = Array.IndexOf(map.InterfaceMethods, method.Info);
        return index < 0 ? method.Info : map.TargetMethods[index];
    }

    /// <summary>Returns the method that a stored message, event or reminder calls; null if this version has no such method.</summary>
    public ContractMethod? FindCalledMethod(string storedMethod)
    {
        var name = ReminderCodec.GetMethod(storedMethod);
        return EventMethod.TopicOf(name) is { } topic ? Contract.FindOn(topic) : Contract.Find(name);
    }

    /// <summary>Returns the options for a stored message, event or reminder; null if its method has none.</summary>
    public MessageOptionsAttribute? FindOptions(string storedMethod) => Options.IsEmpty ? null : Options.Find(FindCalledMethod(storedMethod));

    public bool Has(ServiceNeeds needs) => (Needs & needs) == needs;

    /// <summary>Prepares the factory for a type that a feature provides.</summary>
    /// <param name="type">The type.</param>
    /// <param name="parameter">The parameter of the constructor; null if the container asks for the type.</param>
    /// <param name="services">The node's root provider.</param>
    public ParameterFactory Bind(Type type, ParameterInfo? parameter, IServiceProvider services) =>
        Features.FindBinding(type)!.Bind(new(type, parameter, Contract, Parameters, services));

    /// <summary>Whether every request of the service has a value of a type.</summary>
    public bool Declares(Type type) => RequestTypes.Contains(type) || Features.FindBinding(type) is { Needs: ServiceNeeds.None };

    /// <summary>Records at startup that a dependency can resolve the request's <see cref="IMesh"/>, which constructors may not show.</summary>
    public void AssumeCalls() => _assumesCalls = true;

    /// <exception cref="InvalidOperationException">The service was not set up for this state, or for messages, reminders or events.</exception>
    public void ThrowIfUndeclared(Type requestType)
    {
        if (!Declares(requestType) && Features.FindBinding(requestType) is not { BelongsToOneCall: false })
        {
            throw new InvalidOperationException(
                $"Cannot resolve {TypeNames.Of(requestType)} for a dependency of '{Contract.Name}'. {DeclarationRemedy}");
        }
    }

    private static bool IsHost(Type type) => type.IsAssignableTo(typeof(ITypedHost));
}
