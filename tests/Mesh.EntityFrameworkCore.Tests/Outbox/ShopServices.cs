using System.Collections.Immutable;
using Mesh.Workflows;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Outbox;

/// <summary>Not sealed, because lazy loading derives a proxy from it.</summary>
public class Order
{
    public int Id { get; set; }

    public string CustomerName { get; set; } = "";
}

public class ShopDb(DbContextOptions options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.HasDefaultSchema("shop");
        modelBuilder.Entity<Order>().Property(order => order.CustomerName).HasMaxLength(10);
    }
}

public sealed record Tenant(string Name);

public sealed record OrderPlaced(string Order);

public sealed record Journal
{
    public ImmutableList<string> Lines { get; init; } = [];
}

[MeshService("journal")]
public interface IJournal
{
    ValueTask Add(string line);

    /// <summary>Adds the ticks of <see cref="IMeshOperation.DueTime"/>.</summary>
    ValueTask AddDueTime();

    [On<OrderPlaced>]
    ValueTask Record(OrderPlaced placed);

    /// <summary>Sends in a way that a stateful method must not use, and returns the error.</summary>
    ValueTask<string> Misuse(string how);

    ValueTask AddThroughRelay(string key);

    [ReadOnly]
    ValueTask<string> Show();
}

[MeshService("relay")]
public interface IRelay
{
    ValueTask Save(string key);

    ValueTask Send(string key);

    /// <summary>Calls the journal, without a message.</summary>
    ValueTask Note(string key);

    /// <summary>Returns after ten seconds, unless it is canceled.</summary>
    ValueTask Wait(CancellationToken cancellationToken);
}

[MeshService("jornal")]
public interface IMisspelled
{
    ValueTask Add(string line);
}

[MeshService("shipping")]
public interface IShipping : IWorkflow<string, string>;

internal sealed class JournalService(
    IState<Journal> state, IMeshContext<Tenant> tenant, IMesh mesh, IMeshOperation operation, IServiceProvider services) : IJournal
{
    public ValueTask Add(string line)
    {
        state.Value = new() { Lines = state.Value.Lines.Add(tenant.TryGetValue(out var caller) ? $"{caller.Name}:{line}" : line) };
        return default;
    }

    public ValueTask AddDueTime() => Add($"{operation.DueTime?.UtcTicks}");

    public ValueTask Record(OrderPlaced placed) => Add($"placed-{placed.Order}");

    public async ValueTask<string> Misuse(string how)
    {
        await using var scope = services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<ShopDb>();
        await using var transaction = await db.Database.BeginTransactionAsync();
        var error = await Assert.ThrowsAsync<InvalidOperationException>(async () =>
        {
            if (how == "context")
            {
                db.Messages();
            }

            await services.GetRequiredService<IMeshOutbox>().WriteAsync(ShopApp.Unwrap(transaction), _ => { });
        });
        return error.Message;
    }

    public ValueTask AddThroughRelay(string key) => mesh.Get<IRelay>(key).Save(key);

    public ValueTask<string> Show() => new(string.Join(' ', state.Value.Lines));
}

internal sealed class RelayService(ShopDb db, IMesh mesh) : IRelay
{
    public ValueTask Send(string key) => mesh.SendAsync(messages => messages.To<IJournal>(key).Send(journal => journal.Add("sent")));

    public ValueTask Note(string key) => mesh.Get<IJournal>(key).Add("relayed");

    public async ValueTask Wait(CancellationToken cancellationToken) => await Task.Delay(TimeSpan.FromSeconds(10), cancellationToken);

    public async ValueTask Save(string key)
    {
        db.Messages().To<IJournal>(key).Send(journal => journal.Add("relayed"));
        await db.SaveChangesAsync();
    }
}

internal sealed class ShippingWorkflow : IWorkflowDefinition<string, string>
{
    public Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) => context.StepAsync(
        "save",
        async step =>
        {
            var db = step.Services.GetRequiredService<ShopDb>();
            db.Messages().To<IJournal>("shipped").Send(journal => journal.Add(input));
            await db.SaveChangesAsync(step.CancellationToken);
            return input;
        },
        cancellationToken);
}

/// <summary>Lets a tenant send only to keys that begin with its name.</summary>
internal sealed class TenantFilter(IMeshContext<Tenant> tenant) : IMeshSendFilter
{
    public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

    public void OnSend(MeshSend send)
    {
        if (tenant.TryGetValue(out var caller) && !send.Key.StartsWith(caller.Name, StringComparison.Ordinal))
        {
            throw MeshException.Forbidden($"{caller.Name} may not use {send.Key}.");
        }
    }
}
