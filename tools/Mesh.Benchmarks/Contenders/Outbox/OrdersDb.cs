using Mesh.Benchmarks.Contenders.Postgres;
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

    /// <summary>The connection string of the application, with prepared statements.</summary>
    internal static string GetConnectionString(ContenderPlace place) =>
        $"{ClusterDatabase.ConnectionTo(place)};Maximum Pool Size={MaxConnections};Max Auto Prepare=20;Auto Prepare Min Usages=2"
        + ";No Reset On Close=true";

    /// <summary>Adds a row, which the next save inserts.</summary>
    internal void AddOrder(Order order) => Add(new OrderRow(Guid.CreateVersion7(), order.Customer, order.Article, order.Count));

    /// <summary>Replaces the state of a key with the next save. Only the contender without Mesh uses this table.</summary>
    internal void SetState(string key, string json) => Update(new StateRow(key, json));

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<OrderRow>().ToTable("orders");
        modelBuilder.Entity<StateRow>().ToTable("states");
    }

    private sealed record StateRow(string Id, string Json);

    private sealed record OrderRow(Guid Id, string Customer, string Article, int Count);
}
