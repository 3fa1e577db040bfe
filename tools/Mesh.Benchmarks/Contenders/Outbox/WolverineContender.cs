using JasperFx.CodeGeneration;
using Mesh.Benchmarks.Contenders.Postgres;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wolverine;
using Wolverine.EntityFrameworkCore;
using Wolverine.EntityFrameworkCore.Internals;
using Wolverine.Persistence;
using Wolverine.Postgresql;
using Wolverine.Runtime;
using Wolverine.Runtime.Handlers;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>Wolverine's EF Core outbox with a durable local queue.</summary>
/// <param name="name">The contender's name.</param>
/// <param name="mode">How the handler stores a row; null for an empty handler.</param>
/// <param name="hasDefaults">Whether the queue, the durability mode and the connections have their default settings.</param>
internal sealed class WolverineContender(string name, TransactionMiddlewareMode? mode, bool hasDefaults = false) : IContender
{
    internal const string Schema = "wolverine";

    internal static WolverineContender Outbox { get; } = new("wolverine", mode: null);

    /// <summary>Wolverine's default: the handler's row and the end of its message are one transaction, as in Mesh.</summary>
    internal static WolverineContender Rows { get; } = new("wolverine-rows", TransactionMiddlewareMode.Eager);

    /// <summary>The handler's row is committed by itself, so a crash can store it twice.</summary>
    internal static WolverineContender LightweightRows { get; } = new("wolverine-rows-lightweight", TransactionMiddlewareMode.Lightweight);

    internal static WolverineContender DefaultOutbox { get; } = new("wolverine-default", mode: null, hasDefaults: true);

    internal static WolverineContender DefaultRows { get; } = new("wolverine-rows-default", TransactionMiddlewareMode.Eager, hasDefaults: true);

    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public string Description =>
        $"Wolverine {Versions.Of<WolverineOptions>()}, IDbContextOutbox with envelopes mapped in the DbContext, a durable local queue with "
        + (hasDefaults ? "default settings, Balanced mode" : $"{OrdersDb.MaxConnections} parallel messages, Solo mode, prepared statements")
        + ", a precompiled handler, no telemetry, pooled contexts"
        + (mode is null ? "" : $"; the handler inserts a row in the transaction mode {mode}");

    /// <inheritdoc/>
    public IDisposable Prepare(ContenderPlace place) => new ClusterDatabase(place, OrdersDb.Tables);

    /// <inheritdoc/>
    public async Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.None);
        var handler = new OrderPlacedHandler(mode);
        var connectionString = hasDefaults ? ClusterDatabase.ConnectionTo(place) : OrdersDb.GetConnectionString(place);
        builder.Services.AddWolverine(ExtensionDiscovery.ManualOnly, options => Configure(options, connectionString, handler));
        var host = builder.Build();
        handler.Services = host.Services;
        await host.StartAsync(cancellation);
        return new WolverineNode(host, place);
    }

    private void Configure(WolverineOptions options, string connectionString, OrderPlacedHandler handler)
    {
        options.Durability.Mode = hasDefaults ? DurabilityMode.Balanced : DurabilityMode.Solo;

        // Like Mesh's store, Wolverine's store has its own connections, which are not reset.
        options.PersistMessagesWithPostgresql(hasDefaults ? connectionString : $"{connectionString};No Reset On Close=true", Schema);

        // Wolverine's registration keeps the pool, and lets EF Core insert the row and the envelope in one batch.
        options.Services.AddDbContextPool<OrdersDb>(db => db.UseNpgsql(connectionString));
        options.Services.AddDbContextWithWolverineIntegration<OrdersDb>(_ => { }, Schema);

        // A handler of this kind is what Wolverine's code generation produces, so the benchmarks need no compiler at run time.
        options.CodeGeneration.TypeLoadMode = TypeLoadMode.Static;
        options.Discovery.DisableConventionalDiscovery();
        options.AddMessageHandler(handler);

        var queue = options.PublishMessage<OrderPlaced>().ToLocalQueue("orders").UseDurableInbox().TelemetryEnabled(false);
        if (!hasDefaults)
        {
            queue.MaximumParallelMessages(OrdersDb.MaxConnections); // five parallel messages would wait for the database most of the time
        }
    }

    /// <summary>Has the steps that Wolverine generates for its transactional middleware.</summary>
    private sealed class OrderPlacedHandler(TransactionMiddlewareMode? mode) : MessageHandler<OrderPlaced>
    {
        public IServiceProvider Services { get; set; } = null!;

        protected override async Task HandleAsync(OrderPlaced message, MessageContext context, CancellationToken cancellation)
        {
            if (mode is not null)
            {
                await using var scope = Services.CreateAsyncScope();
                var db = scope.ServiceProvider.GetRequiredService<OrdersDb>();
                db.AddOrder(message.Order);
                await (mode == TransactionMiddlewareMode.Eager
                    ? CommitAsync(db, context, cancellation)
                    : db.SaveChangesAsync(cancellation));
            }

            PendingMessages.OnHandled(message);
        }

        private static async Task CommitAsync(OrdersDb db, MessageContext context, CancellationToken cancellation)
        {
            var transaction = new EfCoreEnvelopeTransaction(db, context);
            await context.EnlistInOutboxAsync(transaction);
            await db.Database.BeginTransactionAsync(cancellation);
            db.Database.AutoSavepointsEnabled = false; // saves a round trip, as in Mesh's final save
            await db.SaveChangesAsync(cancellation);
            await transaction.CommitAsync(cancellation);
        }
    }
}
