using Akka.Configuration;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.Tests.Simulation.Bank;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Tests.Simulation.Workflows;

/// <summary>The workflow engine of one simulated process.</summary>
/// <param name="world">The world.</param>
/// <param name="owners">The owners of the keys.</param>
/// <param name="letters">The network.</param>
/// <param name="dependencies">The dependencies of the workflow's class.</param>
internal sealed class EngineNode(World world, KeyOwners owners, Letters letters, IServiceCollection dependencies)
{
    private static readonly TimeSpan MaxDeadline = TimeSpan.FromSeconds(4);

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly List<Func<TestKeys, TypedService>> _services = [];

    public WorkflowEngine? Engine { get; private set; }

    /// <summary>Runs once, when an attempt has its lease and has not begun.</summary>
    public Action? BeforeNextStep { get; set; }

    public WorkflowSettings Settings { get; set; } = WorkflowSettings.Read(Config.Empty);

    public Dictionary<string, LimitSettings> Limits { get; } = [];

    /// <summary>Creates the engine before any request arrives, so that it finds the instances that wait in the store.</summary>
    public void Start(TestKeys store) => _services.ForEach(get => get(store));

    public StoredService CreateWorkflow<TContract, TState>(Type build)
        where TState : class, new()
    {
        var shape = WorkflowShape.Read(typeof(TContract), build).Shape!;
        return CreateService<TState>(WorkflowServiceTypes.Read(shape, ContractJson.Options).Class!, (node, store) =>
        {
            var (process, contract) = (world.Running!, ServiceContract.Of(typeof(TContract)).Contract!);
            var settings = Settings with { Safeguards = node.Safeguards, Limits = LimitSettings.ToJson(Limits) };
            dependencies.TryAddSingleton(CallPipeline.Empty);
            dependencies.TryAddSingleton(new StepFilters([]));
            var provider = dependencies.AddCallServices().AddSingleton(_ => new WorkflowEngine<TContract>(Engine!))
                .BuildServiceProvider();
            RelayToInstance relay = (key, payload, options, _) => SendAsync(process, contract.Name, key, payload, options);
            var queries = store.Get<ServiceQueriesFactory>().Create(contract.Name, typeof(TState));
            queries.Builder.Start(CancellationToken.None);
            var waiting = new WaitIndex(store.Connection, node, () => queries);
            var host = new EngineHost(waiting, new Placement(owners, process), new(store.Node.RequestClock), CreateCalls(process));
            Engine = new(new(shape, contract, settings, BankNode.MaxPayloadBytes), node, provider, relay, host)
            {
                CreateId = () => $"{_random.NextInt64():x16}",
            };
            return provider;
        });
    }

    public StoredService CreateLimits() => CreateService<LimitState>(
        LimitService.Read(ContractJson.Options).Class!,
        (node, _) => new ServiceCollection().AddCallServices()
            .AddSingleton(new NodeLimits(Limits, node) { Calls = CreateCalls(world.Running!) })
            .BuildServiceProvider());

    private BackgroundCalls CreateCalls(WorldProcess process) =>
        new((service, key, payload) => SendAsync(process, service, key, payload, WorkflowEngine.ReportOptions), Queue);

    private void Queue(IThreadPoolWorkItem work)
    {
        WorkPool.Queue(work, preferLocal: false);
        if (work is RunningStep && BeforeNextStep is { } action)
        {
            BeforeNextStep = null;
            action();
        }
    }

    private StoredService CreateService<TState>(ServiceClass service, Func<NodeContext, TestKeys, ServiceProvider> createProvider)
        where TState : class, new()
    {
        TypedService? typed = null;
        _services.Add(store => typed ??= CreateTyped(store));
        return new(
            service.Contract.Name,
            service.HostType,
            (store, key, served) => store.Handlers.Create<TState>(typed ??= CreateTyped(store), isDurable: true, key, served));

        TypedService CreateTyped(TestKeys store)
        {
            var name = world.Running!.Name;
            var provider = createProvider(new NodeContext(name, store.Node.RequestClock, world.Trace, store.Node.Safeguards), store);
            return TestServices.Create(service, provider, BankNode.MaxPayloadBytes, store.Node.RequestClock);
        }
    }

    private async ValueTask<RequestResult> SendAsync(
        WorldProcess process, string service, string key, byte[] payload, RequestOptions options)
    {
        var deadline = options.IsReadOnly ? MaxDeadline : TimeSpan.FromSeconds(2);
        var letter = new Letter(key, payload, options.RequestId, MayHaveRun: options.RequestId is not null, deadline) { Service = service };
        var reply = await letters.SendAsync(process, letter);
        return new() { Outcome = reply.Outcome, Reason = reply.Reason, Payload = reply.Payload, Detail = reply.Detail };
    }

    /// <summary>The simulation moves single keys, so the version is a checksum of the keys that the process has.</summary>
    private sealed class Placement(KeyOwners owners, WorldProcess process) : IInstancePlacement
    {
        public long? Version => owners.Keys.Aggregate(0L, (sum, key) => unchecked((sum * 31) + (Owns(key) ? 1 : 0)));

        public bool Owns(string key) => owners.NodeOf(key) == process;
    }
}
