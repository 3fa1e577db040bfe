using JasperFx.CodeGeneration;
using Mesh.Benchmarks.Contenders.Outbox;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;
using Wolverine;
using Wolverine.EntityFrameworkCore;
using Wolverine.EntityFrameworkCore.Internals;
using Wolverine.Persistence;
using Wolverine.Postgresql;

namespace Mesh.Benchmarks.Wolverine;

/// <summary>An application with Wolverine's EF Core outbox. Its entry point has only types that both load contexts share.</summary>
public static class WolverineApp
{
    private const string Schema = "wolverine";

    /// <summary>Starts the application.</summary>
    /// <param name="connectionString">The database.</param>
    /// <param name="mode">The transaction mode in which the handler stores a row; null for an empty handler.</param>
    /// <param name="hasDefaults">Whether the queue, the durability mode and the connections have their default settings.</param>
    /// <param name="endsBeforeCommit">Whether the handler reports its message before it commits its row.</param>
    /// <param name="timeout">How long a send waits for its handler.</param>
    /// <returns>A function that saves a row and a message and waits for the handler, and a function that stops the application.</returns>
    public static async Task<(Func<ValueTask> Send, Func<Task> Stop)> StartAsync(
        string connectionString, string? mode, bool hasDefaults, bool endsBeforeCommit, TimeSpan timeout)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.None);
        var handler = new OrderPlacedHandler(mode is null ? null : Enum.Parse<TransactionMiddlewareMode>(mode), endsBeforeCommit);
        builder.Services.AddWolverine(ExtensionDiscovery.ManualOnly, options => Configure(options, connectionString, hasDefaults, handler));
        var host = builder.Build();
        handler.Services = host.Services;
        await host.StartAsync();

        CheckRegistration(host.Services);
        Func<OrderPlaced, ValueTask> save = message => SaveAsync(host.Services, message);
        await PendingMessages.SendAndWaitAsync(save, timeout);
        await CheckStoredAsync(connectionString);
        return (() => PendingMessages.SendAndWaitAsync(save, timeout), () => host.StopAsync());
    }

    private static void Configure(WolverineOptions options, string connectionString, bool hasDefaults, OrderPlacedHandler handler)
    {
        options.Durability.Mode = hasDefaults ? DurabilityMode.Balanced : DurabilityMode.Solo;

        // Like Mesh's store, Wolverine's store has its own connections, which are not reset.
        options.PersistMessagesWithPostgresql(hasDefaults ? connectionString : $"{connectionString};No Reset On Close=true", Schema);

        // Wolverine's registration keeps the pool, and lets EF Core insert the row and the envelope in one batch.
        options.Services.AddDbContextPool<OrdersDb>(db => db.UseNpgsql(connectionString));
        options.Services.AddDbContextWithWolverineIntegration<OrdersDb>(_ => { }, Schema);

        // A handler of this kind is what Wolverine's code generation produces, so the benchmarks need no compiler at run time.
        options.ApplicationAssembly = typeof(WolverineApp).Assembly;
        options.CodeGeneration.TypeLoadMode = TypeLoadMode.Static;
        options.Discovery.DisableConventionalDiscovery();
        options.AddMessageHandler(handler);

        var queue = options.PublishMessage<OrderPlaced>().ToLocalQueue("orders").UseDurableInbox().TelemetryEnabled(false);
        if (!hasDefaults)
        {
            queue.MaximumParallelMessages(OrdersDb.MaxConnections); // five parallel messages would wait for the database most of the time
        }
    }

    /// <summary>Two registrations share the context. If one replaced the other, Wolverine would look slow.</summary>
    private static void CheckRegistration(IServiceProvider services)
    {
        using var scope = services.CreateScope();
        var db = scope.ServiceProvider.GetRequiredService<OrdersDb>();
        if (db.ContextId.Lease == 0 || db.Model.FindEntityType(typeof(IncomingMessage)) is null)
        {
            throw new InvalidOperationException("Wolverine's context is not pooled, or does not map Wolverine's envelopes.");
        }
    }

    /// <summary>A queue that is not durable would look fast.</summary>
    private static async Task CheckStoredAsync(string connectionString)
    {
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(
            $"select exists (select from orders) and exists (select from {Schema}.wolverine_incoming_envelopes)", connection);
        if (await command.ExecuteScalarAsync() is not true)
        {
            throw new InvalidDataException("Wolverine has handled a message without storing the row and the message.");
        }
    }

    private static async ValueTask SaveAsync(IServiceProvider services, OrderPlaced message)
    {
        await using var scope = services.CreateAsyncScope();
        var outbox = scope.ServiceProvider.GetRequiredService<IDbContextOutbox<OrdersDb>>();
        outbox.DbContext.AddOrder(message.Order);
        await outbox.SendAsync(message);
        await outbox.SaveChangesAndFlushMessagesAsync();
    }
}
