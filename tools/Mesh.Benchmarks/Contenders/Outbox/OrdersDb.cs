using System.Text.Json;
using Mesh.Benchmarks.Contenders.Typed;
using Microsoft.EntityFrameworkCore;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>The application's tables, with the same mapping and connection settings for every contender.</summary>
internal sealed class OrdersDb(DbContextOptions<OrdersDb> options) : DbContext(options)
{
    internal const int MaxConnections = 64;

    internal const string Tables = """
        create table orders ("Id" uuid primary key, "Customer" text not null, "Article" text not null, "Count" integer not null);
        create table states ("Id" text primary key, "Json" text not null)
        """;

    /// <summary>Adds the settings of docs/guides/ef-core.md to a connection string.</summary>
    internal static string Tune(string connectionString) => $"{connectionString};Maximum Pool Size={MaxConnections};Max Auto Prepare=20";

    /// <summary>Adds a row, which the next save inserts.</summary>
    internal void AddOrder(Order order) => Add(new OrderRow(Guid.CreateVersion7(), order.Customer, order.Article, order.Count));

    /// <summary>Replaces the state of a key with the next save. Only the contenders without Mesh use this table.</summary>
    internal void SetState(string key, Order order) => Update(new StateRow { Id = key, Json = JsonSerializer.Serialize(order) });

    /// <summary>Reads the state of a key, and adds an order to it. The next save stores the sum.</summary>
    internal async Task AddToStateAsync(string key, Order order)
    {
        var row = await Set<StateRow>().SingleAsync(state => state.Id == key);
        var previous = JsonSerializer.Deserialize<Order>(row.Json)!;
        row.Json = JsonSerializer.Serialize(order with { Count = previous.Count + order.Count });
    }

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<OrderRow>().ToTable("orders");
        modelBuilder.Entity<StateRow>().ToTable("states");
    }

    private sealed class StateRow
    {
        public required string Id { get; init; }

        public required string Json { get; set; }
    }

    private sealed record OrderRow(Guid Id, string Customer, string Article, int Count);
}
