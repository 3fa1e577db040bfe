using System.Text.Json.Nodes;
using Mesh.Administration;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Administration;

/// <summary><c>state parked</c>, <c>retry</c> and <c>drop</c>. No node offers <see cref="Service"/>.</summary>
public sealed class ParkedCommandTests
{
    private const string Service = "gone";

    private static readonly StoredCall Add = new("add", [.. "{}"u8]);

    [Fact]
    public async Task Parked_WithFilters_ListsTheMatchesOldestFirst()
    {
        await using var host = await StoredStateHost.StartAsync();
        var due = TimeProvider.System.GetUtcNow().AddDays(-1);
        await ParkAsync(host, "plain", Add);
        await ParkAsync(host, "delayed", Add with { Delay = new(due) });
        await ParkAsync(host, "named", Add with { Delay = new(due), Label = "name" });
        await ParkAsync(host, "other", new("remove", [.. "{}"u8]) { Delay = new(due), Label = "name" });

        Assert.Equal("plain delayed named other", await ListAsync(host));
        Assert.Equal("plain delayed", await ListAsync(host, "-n", "2"));
        Assert.Equal("plain delayed named", await ListAsync(host, Service, "--method", "add"));
        Assert.Equal("other", await ListAsync(host, Service, "--method", "remove"));
        Assert.Equal("named", await ListAsync(host, Service, "--prefix", "n"));
        Assert.Equal("", await ListAsync(host, Service, "--key", "n"));
        Assert.Equal("No message to unknown is parked.\n", await host.GetPbmOutputAsync("state", "parked", "unknown"));
    }

    [Fact]
    public async Task RetryAndDrop_ByNumberAndByFilter_ChangeOnlyTheSelectedMessages()
    {
        await using var host = await StoredStateHost.StartAsync();
        var (retried, dropped) = (await ParkAsync(host, "a", Add), await ParkAsync(host, "b", Add));
        foreach (var key in new[] { "c", "c", "d", "d", "e" })
        {
            await ParkAsync(host, key, Add);
        }

        Assert.Equal("""{"retried":1}""", await RunAsync("retry", $"{retried}"));
        Assert.Contains("There is no parked message", (await host.RunPbmAsync("state", "drop", $"{retried}", "--yes")).Error, StringComparison.Ordinal);
        Assert.Equal(dropped, (long)JsonNode.Parse(await RunAsync("drop", $"{dropped}", "--yes"))!["number"]!);
        Assert.Equal("""{"retried":2}""", await RunAsync("retry", Service, "--key", "c", "--rate", "1000"));
        var unconfirmed = await host.RunPbmAsync("state", "drop", Service, "--parked");
        Assert.Contains("would permanently delete 3 parked messages", unconfirmed.Error, StringComparison.Ordinal);
        Assert.Equal("""{"matched":2,"dropped":2}""", await RunAsync("drop", Service, "--parked", "--prefix", "d", "--yes"));
        Assert.Contains("No parked message", (await host.RunPbmAsync("state", "retry", Service, "--key", "d")).Error, StringComparison.Ordinal);

        Assert.Equal("e", await ListAsync(host));
        var backlog = JsonNode.Parse(await RunAsync("backlog"))!["services"]![0]!;
        Assert.Equal((3, 1), ((int)backlog["waiting"]!["count"]!, (int)backlog["parked"]!));

        async Task<string> RunAsync(params string[] words) => (await host.GetPbmOutputAsync(["state", .. words, "--json"])).Trim();
    }

    [Fact]
    public async Task Retry_MoreThanOneSelectionAndParkedAgain_RetriesEachMessageOnceAndInTheOrderOfItsKey()
    {
        await using var host = await StoredStateHost.StartAsync();
        var numbers = new List<long>();
        foreach (var key in new[] { "b", "a", "b", "a", "a" })
        {
            numbers.Add(await ParkAsync(host, key, Add));
        }

        var changer = new BackgroundChanger(Get<BackgroundReader>(), Get<MessageWork>(), Get<ReminderWork>(), Get<NodeContext>(), () => null)
        {
            Capacity = 2,
        };
        var filter = new BackgroundFilter { Name = Service, State = BackgroundState.Failed, IsOnlyNumbered = true };
        var (store, order, result) = (Get<StoreConnection>().Store, new List<long>(), new BackgroundActionResult());
        await foreach (var current in changer.RunAsync(BackgroundAction.Retry, filter, pacer: null, onlyCounts: false, default))
        {
            result = current;
            order.AddRange([.. await ParkReadyAsync(store, "a"), .. await ParkReadyAsync(store, "b")]);
        }

        Assert.Equal([numbers[1], numbers[3], numbers[4], numbers[0], numbers[2]], order);
        Assert.Equal((5, 5, false), (result.Matched, result.Changed, result.HasMore));

        T Get<T>()
            where T : notnull => host.Services.GetRequiredService<T>();
    }

    [Fact]
    public async Task Drop_WorkflowWithAFailedInstance_KeepsTheInstance()
    {
        await using var work = await SampleWork.StartAsync();
        await work.Host.ImportAsync([new { service = "ship-order", key = "order-2", method = "start", arguments = new { }, tries = 10, parked = true }]);
        await work.StartJobsAsync(BackgroundState.Failed, "order-1");

        var output = await work.Host.GetPbmOutputAsync("state", "drop", "ship-order", "--parked", "--yes");

        Assert.Equal("Deleted 1 parked message to ship-order.\n", output);
        Assert.Equal(["order-1"], await work.ListKeysAsync("ship-order", BackgroundState.Failed));
    }

    private static async Task<string> ListAsync(StoredStateHost host, params string[] words)
    {
        var lines = (await host.GetPbmOutputAsync(["state", "parked", .. words, "--json"])).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return string.Join(' ', lines.Select(line => (string?)JsonNode.Parse(line)!["key"]));
    }

    private static async Task<long> ParkAsync(StoredStateHost host, string receiver, StoredCall call)
    {
        var (store, key) = (host.Services.GetRequiredService<StoreConnection>().Store, new DurableKey(Service, receiver));
        var claimed = await store.ClaimAsync(key, default);
        var message = call.ToMessage(key) with { NeedsAdmission = false };
        await store.CommitAsync(new KeyCommit { Before = new(key, claimed.Claim, claimed.Stored.Version), Sent = [message] }, default);
        return Assert.Single(await ParkReadyAsync(store, receiver));
    }

    private static async Task<long[]> ParkReadyAsync(StateStore store, string receiver)
    {
        var key = new DurableKey(Service, receiver);
        var messages = await store.TakeAsync(new(key, MailboxBatch.FirstLimit), default);
        foreach (var message in messages)
        {
            await store.UpdateAsync(key, message.Name, new(WorkState.Failed, Failures: 1, Crashes: 0, Due: null), isUrgent: false, default);
        }

        return [.. messages.Select(message => message.Seq)];
    }
}
