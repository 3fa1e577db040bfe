using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Transport;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>Configures the services and settings of a node. <c>AddMesh</c> passes an instance to your configuration callback.</summary>
public sealed partial class MeshBuilder
{
    private readonly Dictionary<string, Type> _classes = []; // what people know the services by
    private readonly Dictionary<string, Type> _hosts = []; // of services without a contract
    private readonly List<Func<JsonSerializerOptions, (ServiceClass? Class, ImmutableArray<string> Faults)>> _typed = [];
    private TypedServicesRead? _read; // null until somebody asks, since code may add to the JSON until then
    private ServiceRegistrations? _registrations;

    /// <summary>The services, with the classes that host them.</summary>
    internal IReadOnlyDictionary<string, Type> Services =>
        _hosts.Concat(Typed.Select(service => KeyValuePair.Create(service.Contract.Name, service.HostType))).ToDictionary();

    /// <summary>The services with a contract.</summary>
    internal IReadOnlyList<ServiceClass> Typed => Read.Classes;

    /// <summary>What is wrong with contracts and the classes that implement them.</summary>
    internal IReadOnlyList<string> Faults => Read.Faults;

    /// <summary>Where a test keeps the state of typed services; null for what is configured.</summary>
    internal StateOptions? State { get; set; }

    /// <summary>The features that other packages have added.</summary>
    internal List<IMeshExtension> Extensions { get; } = [];

    /// <summary>The features that provide the constructor parameters of typed services.</summary>
    internal KeyFeatures Features { get; private set; } = BuiltInFeatures.All;

    private TypedServicesRead Read => _read ??= ReadTyped();

    /// <summary>
    /// Adds a typed service, which is a class that implements a contract interface. The contract's <see cref="MeshServiceAttribute"/>
    /// defines the service's name. The service's settings are in <c>mesh.services.NAME</c>, and their defaults are in
    /// <c>mesh.service-defaults</c>.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Mesh creates a new object and a new dependency injection scope for each request. The constructor can take services from the
    /// container, the <see cref="MeshKey"/>, and an <see cref="IMesh"/> for calls to other services. If the container has a registration
    /// for the class, such as <c>AddHttpClient&lt;TService&gt;</c>, Mesh resolves the object from the request's scope.
    /// </para>
    /// <para>
    /// If the constructor takes an <see cref="IState{T}"/>, requests that can change a key run one at a time, as in a
    /// <see cref="KeyedActor"/>. Otherwise, requests run concurrently.
    /// </para>
    /// <para>
    /// If the contract or the class is invalid, startup fails with a <see cref="MeshConfigurationException"/> that lists all errors.
    /// </para>
    /// </remarks>
    /// <typeparam name="TContract">The contract interface.</typeparam>
    /// <typeparam name="TService">The class that implements the contract. The class must have one public constructor.</typeparam>
    /// <exception cref="ArgumentException">Another service has the same name.</exception>
    public MeshBuilder AddService<TContract, TService>()
        where TContract : class
        where TService : class, TContract =>
        Add(
            typeof(TContract),
            typeof(TService),
            json => ServiceClass.Read(Features, typeof(TContract), typeof(TService), json, _registrations));

    /// <summary>
    /// Adds an implementation of a contract under its own service name, so that one contract can have several implementations. Callers
    /// select it with a <see cref="MeshRef{T}"/>. Each name has its own keys, state and settings.
    /// </summary>
    /// <inheritdoc cref="AddService{TContract, TService}()" path="/typeparam"/>
    /// <param name="name">The service's name: 1 to 63 lowercase letters, digits and hyphens, starting with a letter.</param>
    /// <exception cref="ArgumentException">The name is invalid or already in use.</exception>
    public MeshBuilder AddService<TContract, TService>(string name)
        where TContract : class
        where TService : class, TContract
    {
        if (!NameSyntax.IsValid(name))
        {
            throw new ArgumentException($"The service name \"{name}\" is invalid. It must be {NameSyntax.Description}.", nameof(name));
        }

        return Add(
            typeof(TContract),
            typeof(TService),
            json => ServiceClass.Read(Features, typeof(TContract), typeof(TService), json, _registrations, name),
            name);
    }

    /// <summary>
    /// Adds a byte-level service, which receives and returns raw payloads. The service's settings are in <c>mesh.services.NAME</c>, and
    /// their defaults are in <c>mesh.service-defaults</c>.
    /// </summary>
    /// <typeparam name="TService">
    /// An <see cref="IServiceHandler"/> or a <see cref="KeyedActor"/>. The dependency injection container supplies the constructor's
    /// parameters when the host starts.
    /// </typeparam>
    /// <param name="name">The service's name: 1 to 63 lowercase letters, digits and hyphens, starting with a letter.</param>
    /// <exception cref="ArgumentException">The name is invalid or already in use, or the class is not a service.</exception>
    public MeshBuilder AddService<TService>(string name)
        where TService : class
    {
        ServiceDefinitionReader.Check(name, typeof(TService));
        Name(name, typeof(TService));
        _hosts.Add(name, typeof(TService));
        return this;
    }

    /// <summary>Lets the analysis of service classes follow their dependencies through the container's registrations.</summary>
    internal void UseRegistrations(ServiceRegistrations registrations) => (_registrations, _read) = (registrations, null);

    /// <summary>Lets all typed services take the parameters of a feature, including services that were added before.</summary>
    internal MeshBuilder AddFeature(IKeyFeature feature)
    {
        (Features, _read) = (Features.With(feature), null);
        return this;
    }

    /// <summary>Adds a service that an object of a test implements.</summary>
    internal MeshBuilder AddFake(Type contract, object fake) =>
        Add(contract, fake.GetType(), json => ServiceClass.ReadFake(contract, fake, json));

    /// <summary>Adds a typed service whose class is read when the JSON options are complete.</summary>
    internal MeshBuilder Add(
        Type contract, Type service, Func<JsonSerializerOptions, (ServiceClass? Class, ImmutableArray<string> Faults)> read, string? ownName = null)
    {
        if ((ownName ?? contract.GetCustomAttribute<MeshServiceAttribute>(inherit: false)?.Name) is { } name)
        {
            Name(name, service);
        }

        _typed.Add(read);
        _read = null;
        return this;
    }

    private void Name(string name, Type type)
    {
        if (!_classes.TryAdd(name, type))
        {
            throw new ArgumentException(
                $"A service named '{name}' was already added: {_classes[name]}. Give each service a unique name. To add several "
                + "implementations of one contract, use AddService<TContract, TService>(\"name\").",
                nameof(name));
        }
    }

    private TypedServicesRead ReadTyped()
    {
        var read = _typed.ConvertAll(read => read(Json));
        var faults = read.SelectMany(one => one.Faults).Concat(Calls.Contexts.Validate(Json)).Concat(ValidateTransientTopics())
            .Concat(MessageRouteHosting.Validate(Routes, Json)).Prepend(ContractJson.FaultOf(Json)).OfType<string>().Distinct();
        var messages = _messageEntries.IsEmpty ? ([], []) : MessageTypeSearch.Run(_messageEntries);
        return new([.. read.Select(one => one.Class).OfType<ServiceClass>()], messages.Types, [.. faults, .. messages.Faults]);
    }

    private sealed record TypedServicesRead(ImmutableArray<ServiceClass> Classes, ImmutableArray<Type> MessageTypes, ImmutableArray<string> Faults);
}
