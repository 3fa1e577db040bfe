using System.Text.Json;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>Queries the accounts by balance. The index is added during the run, while one node still writes without it.</summary>
internal sealed class BankQueries(World world, KeyOwners owners, StoreServer server)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly SeededRandom _random = world.Random.Fork();

    /// <summary>Sends queries from a random moment until a time.</summary>
    public void Start(TimeSpan until)
    {
        var upgradedAt = _random.Between(TimeSpan.Zero, until);
        server.LacksIndexes = process => process.Name == "node3" && world.Now < upgradedAt;
        for (var at = _random.Between(TimeSpan.Zero, until / 2); at < until; at += _random.Seconds(0.1, 0.8))
        {
            world.After(at - world.Now, () => _ = FindAsync(_random.Next(0, 150)));
        }
    }

    /// <summary>Returns the balances of at least some cents by key; null if the query is refused. Never completes if its node is killed.</summary>
    public Task<Dictionary<string, int>?> FindAsync(int cents)
    {
        var (node, result) = (_random.Pick(owners.Live), new TaskCompletionSource<Dictionary<string, int>?>());
        node.Schedule(TimeSpan.Zero, () => _ = RunAsync());
        return result.Task;

        async Task RunAsync()
        {
            using var timeout = new CancellationTokenSource(Timeout, node.Clock);
            try
            {
                var query = new QueryDocument { Where = [new("cents", QueryOperators.GreaterOrEqual, JsonSerializer.SerializeToElement(cents))] };
                var items = JsonElement.Parse(await node.Queries.RunAsync(query, timeout.Token)).GetProperty("items").EnumerateArray();
                result.SetResult(items.ToDictionary(item => item.GetProperty("key").GetString()!, item => item.GetProperty("state").GetProperty("cents").GetInt32()));
            }
            catch (Exception exception) when (exception is StoreUnavailableException or MeshException { Code: "index-not-ready" })
            {
                result.SetResult(null);
            }
        }
    }
}
