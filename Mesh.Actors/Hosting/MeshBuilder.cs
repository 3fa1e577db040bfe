using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using Mesh.Hosting;
using Mesh.TypedServices;

namespace Mesh;

/// <summary>Configures in code which services a node offers.</summary>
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

    private TypedServicesRead Read => _read ??= ReadTyped();

    /// <summary>
    /// Adds a service that implements a contract. Its name is in the contract's <see cref="MeshServiceAttribute"/>, its settings are in
    /// <c>mesh.services.NAME</c>, with defaults from <c>mesh.service-defaults</c>.
    /// </summary>
    /// <remarks>
    /// Each request gets an object of its own, in a scope of its own. The constructor takes services of the host, the <see cref="MeshKey"/> and
    /// an <see cref="IMesh"/> for calls. If it takes an <see cref="IState{T}"/>, the service has one writer for each key, as a
    /// <see cref="KeyedActor"/> has; otherwise its requests run at the same time. Faults of the contract and the class end the start with
    /// a <see cref="MeshConfigurationException"/> that lists them all. If the container has a registration for the class, such as
    /// <c>AddHttpClient&lt;TService&gt;</c>, the object is resolved from the request's scope.
    /// </remarks>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <typeparam name="TService">A class with one public constructor.</typeparam>
    /// <exception cref="ArgumentException">Another service has that name.</exception>
    public MeshBuilder AddService<TContract, TService>()
        where TContract : class
        where TService : class, TContract =>
        Add(typeof(TContract), typeof(TService), json => ServiceClass.Read(typeof(TContract), typeof(TService), json, _registrations));

    /// <summary>
    /// Adds a service. Its settings are in <c>mesh.services.NAME</c>, with defaults from <c>mesh.service-defaults</c>.
    /// </summary>
    /// <typeparam name="TService">An <see cref="IServiceHandler"/> or a <see cref="KeyedActor"/>. The service provider supplies
    /// its constructor's parameters when the host starts.</typeparam>
    /// <param name="name">1 to 63 lower-case letters, digits and hyphens, a letter first.</param>
    /// <exception cref="ArgumentException">The name is invalid or taken, or the class is not a service.</exception>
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

    /// <summary>Adds a service that an object of a test implements.</summary>
    internal MeshBuilder AddFake(Type contract, object fake) => Add(contract, fake.GetType(), json => ServiceClass.OfFake(contract, fake, json));

    private MeshBuilder Add(Type contract, Type service, Func<JsonSerializerOptions, (ServiceClass? Class, ImmutableArray<string> Faults)> read)
    {
        if (contract.GetCustomAttribute<MeshServiceAttribute>(inherit: false) is { Name: { } name })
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
            throw new ArgumentException($"A service '{name}' was added before: {_classes[name]}.", nameof(name));
        }
    }

    private TypedServicesRead ReadTyped()
    {
        var read = _typed.ConvertAll(read => read(Json));
        var faults = read.SelectMany(one => one.Faults).Prepend(ContractJson.FaultOf(Json)).OfType<string>().Distinct();
        return new([.. read.Select(one => one.Class).OfType<ServiceClass>()], [.. faults]);
    }

    private sealed record TypedServicesRead(ImmutableArray<ServiceClass> Classes, ImmutableArray<string> Faults);
}
