using Mesh.Benchmarks.ClosedLoop;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Wolverine.EntityFrameworkCore;
using Wolverine.EntityFrameworkCore.Internals;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>Saves a row and a message through Wolverine, and waits for the handler. Wolverine's queue does not use the keys.</summary>
internal sealed class WolverineNode(IHost host, ContenderPlace place) : IContenderNode
{
    /// <summary>Sends one message, and checks that Wolverine has stored it: a queue that is not durable would look fast.</summary>
    public async Task ReadyAsync(CancellationToken cancellation)
    {
        CheckRegistration();
        await EchoAsync(Workload.Keys[0], Workload.Payload);
        await using var connection = new NpgsqlConnection(OrdersDb.GetConnectionString(place));
        await connection.OpenAsync(cancellation);
        await using var command = new NpgsqlCommand(
            $"select exists (select from orders) and exists (select from {WolverineContender.Schema}.wolverine_incoming_envelopes)",
            connection);
        if (await command.ExecuteScalarAsync(cancellation) is not true)
        {
            throw new InvalidDataException("Wolverine has handled a message without storing the row and the message.");
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> EchoAsync(string key, byte[] payload)
    {
        await PendingMessages.SendAndWaitAsync(SaveAsync, place.Timeout);
        return true;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }

    /// <summary>Two registrations share the context. If one replaced the other, Wolverine would look slow.</summary>
    private void CheckRegistration()
    {
        using var scope = host.Services.CreateScope();
        var db = scope.ServiceProvider.GetRequiredService<OrdersDb>();
        if (db.ContextId.Lease == 0 || db.Model.FindEntityType(typeof(IncomingMessage)) is null)
        {
            throw new InvalidOperationException("Wolverine's context is not pooled, or does not map Wolverine's envelopes.");
        }
    }

    private async ValueTask SaveAsync(OrderPlaced message)
    {
        await using var scope = host.Services.CreateAsyncScope();
        var outbox = scope.ServiceProvider.GetRequiredService<IDbContextOutbox<OrdersDb>>();
        outbox.DbContext.AddOrder(message.Order);
        await outbox.SendAsync(message);
        await outbox.SaveChangesAndFlushMessagesAsync();
    }
}
