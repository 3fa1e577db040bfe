using JasperFx.CodeGeneration;
using Mesh.Benchmarks.Contenders.Postgres;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wolverine;
using Wolverine.EntityFrameworkCore;
using Wolverine.Postgresql;
using Wolverine.Runtime;
using Wolverine.Runtime.Handlers;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>Wolverine's EF Core outbox with a durable local queue, in one process.</summary>
internal sealed class WolverineContender : IContender
{
    internal const string Schema = "wolverine";

    internal static WolverineContender Outbox { get; } = new();

    /// <inheritdoc/>
    public string Name => "wolverine";

    /// <inheritdoc/>
    public string Description =>
        $"Wolverine {Versions.Of<WolverineOptions>()}, IDbContextOutbox with envelopes mapped in the DbContext, a durable local queue with "
        + $"{OrdersDb.MaxConnections} parallel messages, Solo mode, a precompiled handler, no telemetry, prepared statements";

    /// <inheritdoc/>
    public IDisposable Prepare(ContenderPlace place) => new ClusterDatabase(place, OrdersDb.Tables);

    /// <inheritdoc/>
    public async Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.None);
        builder.Services.AddWolverine(ExtensionDiscovery.ManualOnly, options => Configure(options, OrdersDb.GetConnectionString(place)));
        var host = builder.Build();
        await host.StartAsync(cancellation);
        return new WolverineNode(host, place);
    }

    private static void Configure(WolverineOptions options, string connectionString)
    {
        options.Durability.Mode = DurabilityMode.Solo;
        options.PersistMessagesWithPostgresql(connectionString, Schema);

        // This registration lets EF Core insert the row and the envelope in one batch.
        options.Services.AddDbContextWithWolverineIntegration<OrdersDb>(db => db.UseNpgsql(connectionString), Schema);

        // A handler of this kind is what Wolverine's code generation produces, so the benchmarks need no compiler at run time.
        options.CodeGeneration.TypeLoadMode = TypeLoadMode.Static;
        options.Discovery.DisableConventionalDiscovery();
        options.AddMessageHandler(new OrderPlacedHandler());

        // With the default of five parallel messages, the queue would wait for the database most of the time.
        options.PublishMessage<OrderPlaced>().ToLocalQueue("orders")
            .UseDurableInbox().MaximumParallelMessages(OrdersDb.MaxConnections).TelemetryEnabled(false);
    }

    private sealed class OrderPlacedHandler : MessageHandler<OrderPlaced>
    {
        protected override Task HandleAsync(OrderPlaced message, MessageContext context, CancellationToken cancellation)
        {
            PendingMessages.OnHandled(message);
            return Task.CompletedTask;
        }
    }
}
