using Mesh.Configuration;
using Mesh.Faults.Databases;
using Mesh.Faults.Overload;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Services;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Node.Cli;
using Mesh.Node.Startup;
using Mesh.Primitives;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Faults.Cli;

/// <summary><c>node</c>: runs a node like <c>Mesh.Node</c> does, with the suite's services and without some safeguards.</summary>
internal static class NodeVerb
{
    private static readonly string Deployment = Path.Combine(AppContext.BaseDirectory, "faults.conf");

    /// <summary>How long on a busy machine the handler may read the lease after the node has checked it.</summary>
    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(100);

    /// <param name="arguments">Arguments for <c>Mesh.Node</c>. A <c>--config</c> among them is read after the suite's own.</param>
    /// <returns>The process's exit code.</returns>
    internal static async Task<int> RunAsync(string[] arguments)
    {
        using var file = Environment.GetEnvironmentVariable(NodeSetup.RecordVariable) is { Length: > 0 } path
            ? new RecordFile(path)
            : null;
        using var stalls = file is null ? null : new StallWatch(file);
        var safeguards = SafeguardNames.Without(Environment.GetEnvironmentVariable("MESH_FAULTS_WITHOUT"));
        var hasOnlyCounters = Environment.GetEnvironmentVariable(NodeSetup.OnlyCountersVariable) is { Length: > 0 };
        var extras = new NodeCustomization(
            safeguards,
            services => services
                .AddJournalDatabase()
                .AddReportDatabase()
                .AddOverloadDriver()
                .AddPoolStarver()
                .AddSingleton<DatabaseDecorator>(
                    database => UnsafeDatabase.IsNeeded(safeguards) ? new UnsafeDatabase(database, safeguards) : database)
                .AddSingleton(provider => new Store(
                    Environment.GetEnvironmentVariable(Store.Variable), provider.GetRequiredService<MeshOptions>().Node.Name))
                .AddSingleton(provider => new Recorder(
                    provider.GetRequiredService<MeshOptions>().Node.Name,
                    file,
                    () => LeaseOf(provider.GetRequiredService<MeshRuntime>().Plane))))
        {
            AddServices = mesh =>
            {
                StoredCounterServices.AddTo(mesh);
                if (hasOnlyCounters)
                {
                    return;
                }

                OrderBuild.AddTo(mesh);
                NewsServices.AddTo(mesh);
                JournalServices.AddTo(mesh);
                BacklogServices.AddTo(mesh);
                ContainmentServices.AddTo(mesh);
                RouteServices.AddTo(mesh);
                AnnouncementServices.AddTo(mesh);
                SingletonHosting.AddTo(mesh);
                OverloadServices.AddTo(mesh);
                NumberList.AddTo(mesh);
                if (Environment.GetEnvironmentVariable(TallyService.Variable) is { Length: > 0 })
                {
                    mesh.AddService<ITally, TallyService>();
                }

                if (Environment.GetEnvironmentVariable(DeliveryRouteWorkflow.Variable) is { Length: > 0 })
                {
                    mesh.AddWorkflow<IDeliveryRoute, DeliveryRouteWorkflow>().AddService<IWarehouse, WarehouseService>();
                    PrintJobWorkflow.AddTo(mesh);
                }

                if (Environment.GetEnvironmentVariable(TicketService.Variable) is { Length: > 0 })
                {
                    mesh.AddService<ITickets, TicketService>();
                }

                mesh.AddService<IVault, Vault>();
                if (new[] { NodeSetup.PostgresVariable, NodeSetup.ClusterVariable }.Any(name => Environment.GetEnvironmentVariable(name)?.Length > 0))
                {
                    mesh.AddService<IAccount, AccountService>().AddService<ICart, Cart>().AddService<ITrouble, Trouble>(); // messages and reminders need a store
                }
            },
        };
        return await NodeCommand.RunAsync(hasOnlyCounters ? arguments : ["--config", Deployment, .. arguments], CommandEnvironment.OfThisProcess, extras)
            .ConfigureAwait(false);
    }

    private static LeaseState LeaseOf(DataPlane plane) => plane.Leases.Own.StateAt(plane.Clock.Monotonic() - Between);
}
