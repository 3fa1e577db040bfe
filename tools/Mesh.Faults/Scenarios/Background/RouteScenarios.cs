using System.Diagnostics;
using Mesh.Faults.Databases;
using Mesh.Faults.Processes;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>The first replica floods its route, and a fault follows while the messages wait.</summary>
internal sealed class RouteScenarios(ScenarioContext context, ContainmentStage stage, int keys, int perKey)
{
    private const double OutageSeconds = 25;
    private const double FinishSeconds = 600;
    private const double MinMessagesPerSecond = 100; // each message to one key takes a commit
    private const int ShortSize = 20_000;
    private const int MessagesStoredEvent = 2947;

    /// <summary>Longer than a stopping node runs its messages.</summary>
    private static readonly TimeSpan SlowTime = TimeSpan.FromSeconds(20);

    internal static Scenario[] All { get; } =
    [
        Create("85", "a route: a million messages to one key, an outage and a kill", 1_000_000, isOneKey: true, run => run.FailAsync()),
        Create("85b", "a route: a message to 100,000 keys, an outage and a kill", 100_000, isOneKey: false, run => run.FailAsync()),
        Create("85c", "a route stops with 100,000 messages to one key", 100_000, isOneKey: true, run => run.StopAsync()),
        Create("85d", "a route stops with a message to 100,000 keys", 100_000, isOneKey: false, run => run.StopAsync()),
    ];

    private int Total => keys * perKey;

    private ScenarioDatabase Database => stage.Backlog.Database;

    private static Scenario Create(string row, string fault, int fullSize, bool isOneKey, Func<RouteScenarios, Task> run) =>
        new(row, fault, Tier.Night, Needs.Postgres, async context =>
        {
            var size = context.Size ?? context.FullOrShort(fullSize, ShortSize);
            context.ExtendTimeLimit(TimeSpan.FromSeconds(size / MinMessagesPerSecond));
            var stage = await ContainmentStage.StartAsync(context, RouteServices.Variable);
            await run(new(context, stage, isOneKey ? 1 : size, isOneKey ? size : 1));
        });

    private async Task FailAsync()
    {
        var (sender, owner) = (stage.Cluster[1], stage.Cluster[2]);
        var senderStartedAt = sender.StartedAt;
        await FloodAsync(slowUntil: default);
        await WaitForProgressAsync();
        await Database.StopAsync(isCrash: true);
        await context.DelayAsync(OutageSeconds);
        context.ReportFigure("memory of the sender during the outage", $"{sender.Footprint()?.Bytes >> 20} MiB");
        await Database.StartAsync();
        await WaitForProgressAsync();

        Signals.TrySend(owner.ProcessId, Signal.Kill);
        var waiting = Total - await SumAsync("count");
        context.Promise("messages still wait at the kill", waiting > 0, $"{waiting:N0}");
        await CheckAsync();
        context.Promise("the sender keeps running", sender.StartedAt == senderStartedAt, string.Join(", ", stage.Supervisor.Ended) + " ended");
    }

    private async Task StopAsync()
    {
        var sender = stage.Cluster[1];
        var startedAt = sender.StartedAt;
        await FloodAsync(TimeProvider.System.GetUtcNow() + SlowTime);
        var watch = Stopwatch.StartNew();
        sender.Terminate();
        await stage.RequireAsync("the sender to stop", () => !sender.IsRunning || sender.StartedAt != startedAt);
        context.Promise("the stop ends within the grace period of a container", 45, watch.Elapsed);
        await stage.RequireAsync("the sender to start again", () => sender.StartedAt != startedAt);

        var stored = stage.ReadLog().FirstOrDefault(line => line.EventId == MessagesStoredEvent);
        context.Promise("the sender stores its rest", stored is not null, stored?.Message ?? "nothing is stored");
        context.Promise("the sender exits with code 0", sender.PreviousExitCode == 0, $"{sender.PreviousExitCode}");
        await CheckAsync();
    }

    /// <summary>The first key belongs to the second replica.</summary>
    private async Task FloodAsync(DateTimeOffset slowUntil)
    {
        var firstKey = 0;
        while (await FindOwnerAsync(firstKey) != stage.Cluster[2].Name)
        {
            context.Patience.ThrowIfCancellationRequested();
            firstKey++;
        }

        using var caller = new RepeatingCaller([stage.Cluster[1].Address.Gateway]) { IsBehindLoadBalancer = true };
        await ContainmentStage.RequireReplyAsync(caller, new(RouteServices.Sender, "any", "flood", new { firstKey, keys, perKey, slowUntil }));
    }

    private async Task<string?> FindOwnerAsync(int key) => await stage.Cluster[1].GetJsonAsync($"/v1/routes/{RouteServices.Receiver}/{key}") is { } route
        ? route.GetProperty("preferenceList")[0].GetProperty("name").GetString()
        : null;

    private async Task WaitForProgressAsync()
    {
        var before = await SumAsync("count");
        while (await SumAsync("count") == before && before < Total)
        {
            await context.DelayAsync(0.02);
        }
    }

    private async Task CheckAsync()
    {
        var (watch, before) = (Stopwatch.StartNew(), await SumAsync("count"));
        await stage.WaitUntilAsync(FinishSeconds + (Total / MinMessagesPerSecond), async () => await SumAsync("count") >= Total);
        context.ReportFigure("the remaining messages", $"{Total - before:N0} in {watch.Elapsed.TotalSeconds:0.0} s");
        await context.DelayAsync(2); // a doubled message would still be on its way

        var (count, next, outOfSequence) = (await SumAsync("count"), await SumAsync("nextNumber"), await SumAsync("outOfSequence"));
        context.Promise(
            $"each of {Total:N0} messages takes effect once, in order",
            (count, next, outOfSequence) == (Total, Total, 0),
            $"{count:N0} effects, {outOfSequence} out of sequence");
    }

    /// <summary>Adds up a member of <see cref="RouteProgress"/> in the committed state of all keys.</summary>
    private async Task<long> SumAsync(string member)
    {
        var sql = $"select coalesce(sum((state::jsonb ->> '{member}')::bigint), 0) from mesh_state where service = '{RouteServices.Receiver}'";
        long? sum = null;
        await stage.RequireAsync("the database to answer", async () => (sum = await Database.AskAsync(sql)) is not null);
        return sum!.Value;
    }
}
