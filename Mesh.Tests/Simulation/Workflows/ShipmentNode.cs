using Akka.Configuration;
using Mesh.Telemetry;
using Mesh.Tests.Simulation.Bank;
using Mesh.TypedServices;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Simulation.Workflows;

/// <summary>The workflow engine of one simulated process. It is created with the first instance, when the process has its store.</summary>
internal sealed class ShipmentNode(World world, Letters letters, Type build, WorkflowRule disabledRules, DoWork work)
{
    public const string Service = "shipment";

    private static readonly WorkflowSettings Settings = WorkflowSettings.Read(Config.Empty);

    private readonly WorkflowShape _shape = WorkflowShape.Read(typeof(IShipment), build).Shape!;
    private readonly SeededRandom _random = world.Random.Fork();
    private TypedService? _typed;

    public WorkflowEngine? Engine { get; private set; }

    public StoredService CreateService()
    {
        var service = WorkflowServiceTypes.Read(_shape, ContractJson.Options).Class!;
        return new(
            Service,
            service.HostType,
            (store, key, served) => StatefulKeys.Create<WorkflowState>(_typed ??= CreateTyped(service, store), store, isDurable: true, key, served));
    }

    private TypedService CreateTyped(ServiceClass service, NodeStore store)
    {
        var process = world.Running!;
        var contract = ServiceContract.Of(typeof(IShipment)).Contract!;
        var definition = new WorkflowDefinition(_shape, contract, Settings with { DisabledRules = disabledRules }, BankNode.MaxPayloadBytes);
        var provider = new ServiceCollection()
            .AddScoped<RequestScope>()
            .AddSingleton(work)
            .AddSingleton(_ => new WorkflowEngine<IShipment>(Engine!))
            .BuildServiceProvider();
        Engine = new(definition, new NodeContext(process.Name, store.Clock, world.Trace), provider, SendAsync, pool: null)
        {
            CreateId = () => $"{_random.NextInt64():x16}",
        };
        var client = new TypedClient(null!, TimeSpan.FromSeconds(5), store.Clock);
        return new(service, new(service, provider, client, store.Clock), BankNode.MaxPayloadBytes, store.Clock, process.Name);

        async ValueTask<RequestResult> SendAsync(string key, byte[] payload)
        {
            var reply = await letters.SendAsync(process, new(key, payload, Id: null, MayHaveRun: false, TimeSpan.FromSeconds(2)) { Service = Service });
            return new() { Outcome = reply.Outcome, Reason = reply.Reason, Payload = reply.Payload, Detail = reply.Detail };
        }
    }
}
