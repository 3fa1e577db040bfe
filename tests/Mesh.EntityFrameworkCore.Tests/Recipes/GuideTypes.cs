using Mesh.Workflows;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Recipes;

// recipe: docs/guides/ef-core.md
public sealed record Order(string Id, string Address);

public sealed record OrderPlaced(string Id);

public sealed class ShopDb(DbContextOptions<ShopDb> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();
}

[MeshService("shipping")]
public interface IShipping : IWorkflow<Order>;

public static class Orders
{
    public static void AddShopDb(IServiceCollection services, string connectionString) =>
        services.AddDbContextPool<ShopDb>(options => options.UseNpgsql(connectionString).UseMeshOutbox());

    public static void MapOrders(WebApplication app) => app.MapPost("/orders", async (Order order, ShopDb db) =>
    {
        db.Orders.Add(order);
        db.Messages().To<IShipping>(order.Id).Send(shipping => shipping.StartAsync(order));
        db.Messages().Publish(order.Id, new OrderPlaced(order.Id));
        await db.SaveChangesAsync();   // stores all three, or nothing
    });
}
// end recipe

// recipe: docs/guides/ef-core.md
public sealed class Invoice
{
    public int Id { get; set; }
}

public sealed record InvoiceIssued(int Id);

public sealed class BillingDb(DbContextOptions<BillingDb> options) : DbContext(options)   // registered with UseMeshOutbox
{
    public DbSet<Invoice> Invoices => Set<Invoice>();
}

public sealed class InvoiceWriter(BillingDb db)
{
    public Task IssueAsync(Invoice invoice) => db.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
    {
        await using var transaction = await db.Database.BeginTransactionAsync();
        db.Invoices.Add(invoice);
        await db.SaveChangesAsync();   // generates the key
        db.Messages().Publish($"{invoice.Id}", new InvoiceIssued(invoice.Id));
        await db.SaveChangesAsync();
        await transaction.CommitAsync();
    });
}
// end recipe

// recipe: docs/guides/ef-core.md
public sealed class OrderWriter(NpgsqlDataSource database, IMeshOutbox outbox)
{
    public async Task PlaceAsync(Order order)
    {
        await using var connection = await database.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using var insert = new NpgsqlCommand("""insert into "Orders" ("Id", "Address") values ($1, $2)""", connection, transaction)
        {
            Parameters = { new() { Value = order.Id }, new() { Value = order.Address } },
        };
        await insert.ExecuteNonQueryAsync();

        var receipt = await outbox.WriteAsync(
            transaction, messages => messages.To<IShipping>(order.Id).Send(shipping => shipping.StartAsync(order)));
        await transaction.CommitAsync();
        receipt.Notify();   // optional: without it, delivery takes a few seconds
    }
}
// end recipe

// recipe: docs/reference/transactions.md
public sealed record Withdrawal(Guid Id, string Sku, int Count);

public sealed class WarehouseDb(DbContextOptions<WarehouseDb> options) : DbContext(options)
{
    public DbSet<Withdrawal> Withdrawals => Set<Withdrawal>();
}

[MeshService("shelf")]
public interface IShelf
{
    ValueTask Withdraw(int count);
}

public sealed record Shelf
{
    public int Withdrawn { get; init; }
}

public sealed class ShelfService(IState<Shelf> state, IMeshDb<WarehouseDb> db, MeshKey sku) : IShelf
{
    public ValueTask Withdraw(int count)
    {
        state.Value = new() { Withdrawn = state.Value.Withdrawn + count };
        db.Context.Withdrawals.Add(new(Guid.CreateVersion7(), sku.Value, count));   // Mesh saves the row in the key's commit
        return default;
    }
}
// end recipe

// recipe: docs/reference/transactions.md
[MeshService("audit")]
public interface IAudit
{
    ValueTask Record(string text);
}

public sealed class AuditService(IMeshTransaction meshTransaction, MeshKey account) : IAudit
{
    public async ValueTask Record(string text)
    {
        var transaction = (NpgsqlTransaction)await meshTransaction.GetAsync();   // do not commit it or dispose of it
        await using var command = new NpgsqlCommand("insert into audit (account, text) values ($1, $2)", transaction.Connection);
        command.Parameters.AddWithValue(account.Value);
        command.Parameters.AddWithValue(text);
        await command.ExecuteNonQueryAsync();
    }
}
// end recipe
