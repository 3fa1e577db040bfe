using System.Text.Json;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>The collections and indexes behind a simulated connection. Compares each query's result with the rows of the same moment.</summary>
internal sealed class StoreRows(StoreConnection connection, StoreServer server) : ICollectionTables, IIndexTables
{
    public Task<EntryPage> ReadAsync(EntryRead read) => connection.RunAsync(database => database.Collections.ReadAsync(read));

    public Task<EntryCount> CountAsync(DurableKey key, string collection, IReadOnlyList<string> excluded) =>
        connection.RunAsync(database => database.Collections.CountAsync(key, collection, excluded));

    public Task<IReadOnlyList<CollectionSize>> ListAsync(DurableKey key) => connection.RunAsync(database => database.Collections.ListAsync(key));

    public Task<bool> RemoveClearedAsync() => Task.FromResult(false);

    public Task RegisterAsync(string service, IReadOnlyList<IndexDefinition> indexes, DateTimeOffset now) =>
        connection.RunAsync(database => StoreConnection.Done(database.Indexes.RegisterAsync(service, indexes, now)), isSynced: true);

    public Task<IReadOnlyList<IndexStatus>> ListAsync(string? service) => connection.RunAsync(database => database.Indexes.ListAsync(service));

    /// <summary>Returns one key at a time, so that a scan of five accounts lasts long enough to meet commits and faults.</summary>
    public Task<IReadOnlyList<IndexSource>> ReadSourcesAsync(IndexStatus index, string from, int limit) =>
        connection.RunAsync(database => database.Indexes.ReadSourcesAsync(index, from, limit: 1));

    public Task<IReadOnlyList<IndexResult>> WriteAsync(IndexStatus index, IReadOnlyList<IndexResult> results) =>
        connection.RunAsync(database => database.Indexes.WriteAsync(index, results));

    public Task<bool> AdvanceAsync(IndexStatus index, string? position) => connection.RunAsync(database => database.Indexes.AdvanceAsync(index, position));

    public Task<bool> RemoveDroppedAsync() => Task.FromResult(false);

    public Task<long?> CountAsync(QueryPlan plan, long limit) => connection.RunAsync(database => database.Indexes.CountAsync(plan, limit));

    public Task<KeyPage?> QueryAsync(QueryPlan plan, int limit, int maxBytes) => connection.RunAsync(async database =>
    {
        var page = await database.Indexes.QueryAsync(plan, limit, maxBytes);
        var cents = StateIndexes.Get(typeof(Account), ContractJson.Options).Members[0];
        var found = page?.Keys.Select(key => key.Position.Key).Order(StringComparer.Ordinal).ToArray();
        var matching = server.Tables.AllRows
            .Where(row => row.Value.Stored.State is { } json
                && plan.Query.Conditions[0].Contains(cents.GetValue(JsonSerializer.Deserialize<Account>(json, ContractJson.Options)!)))
            .Select(row => row.Key.Key)
            .Order(StringComparer.Ordinal);
        if (found?.SequenceEqual(matching) == false)
        {
            server.Violations.Add($"a query found [{string.Join(", ", found)}], but [{string.Join(", ", matching)}] match");
        }

        return page;
    });
}
