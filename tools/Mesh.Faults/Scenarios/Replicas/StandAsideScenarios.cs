using System.Diagnostics;
using Mesh.Faults.Databases;
using Mesh.Faults.Processes;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>One of three replicas is heard, but cannot serve. Its stored keys are called through the other replicas.</summary>
internal static class StandAsideScenarios
{
    private const int SlowCalls = 12; // so that the replica owns at least one of their keys
    private const double FaultSeconds = 25;

    /// <summary>Half of the deadline, which leaves room for a busy machine.</summary>
    private const double MaxSecondsDuringFault = 10;

    /// <summary>Well below the time of the slow calls.</summary>
    private const double MaxSecondsDuringDrain = 3;

    internal static Scenario[] All { get; } =
    [
        new("78", "three replicas: one stops gracefully during slow calls", Tier.Night, Needs.Postgres, DrainAsync),
        new("79", "three replicas: the database of one falls silent", Tier.Night, Needs.Postgres, SilenceDatabaseAsync),
        new("79b", "three replicas: the database of one is slow", Tier.Night, Needs.Postgres, DelayDatabaseAsync),
        new("80", "three replicas: the data port of one is blocked", Tier.Night, Needs.Postgres | Needs.Network, BlockPortAsync),
        new("80b", "three replicas: the packets of one do not reach another", Tier.Night, Needs.Postgres | Needs.Network, CutOneWayAsync),
        new("81", "three replicas: no fault, and then a database that is slow for all", Tier.Night, Needs.Postgres, KeepKeysAsync),
    ];

    private static async Task DrainAsync(ScenarioContext context)
    {
        var stage = await DefaultReplicas.StartAsync(context, StoredCounterServices.Variable);
        var victim = stage.Cluster[3];
        using var load = new StoredCounterLoad(context, stage.Cluster.But(victim)) { SendsWork = true };
        await OwnerScenarios.WarmUpAsync(context, load, victim);

        var slow = CallSlowlyAsync(context, stage, victim, seconds: 12);
        var calls = load.RunDuringAsync(context.DelayAsync(20));
        await context.DelayAsync(1);
        victim.Terminate();
        context.Promise("slowest call to an idle key", MaxSecondsDuringDrain, (await calls).Max(call => call.Took));
        await slow;
        var hasEnded = await victim.EndsWithinAsync(TimeSpan.FromSeconds(30));
        context.Promise("the replica exits with code 0", hasEnded && victim.ExitCode == 0, hasEnded ? $"{victim.ExitCode}" : "it still runs");
        await load.CheckAsync();
        await OwnerScenarios.CheckWorkAsync(context, stage, load.WorkCount);
    }

    private static async Task SilenceDatabaseAsync(ScenarioContext context)
    {
        var (stage, relays) = await DefaultReplicas.StartWithRelaysAsync(context, StoredCounterServices.Variable);
        var victim = stage.Cluster[3];
        using var load = new StoredCounterLoad(context, stage.Cluster.But(victim)) { SendsWork = true };
        await OwnerScenarios.WarmUpAsync(context, load, victim);

        relays[2].Hold();
        await CheckFaultAsync(context, stage, load, "cannot reach the database");
        relays[2].Release();
        await load.RunDuringAsync(context.DelayAsync(10)); // the held statements arrive late
        await load.CheckAsync();
        await OwnerScenarios.CheckWorkAsync(context, stage, load.WorkCount);
    }

    private static async Task DelayDatabaseAsync(ScenarioContext context)
    {
        var (stage, relays) = await DefaultReplicas.StartWithRelaysAsync(context, StoredCounterServices.Variable);
        var victim = stage.Cluster[3];
        using var load = new StoredCounterLoad(context, stage.Cluster.But(victim)) { SendsWork = true };
        await OwnerScenarios.WarmUpAsync(context, load, victim);

        var slow = CallSlowlyAsync(context, stage, victim, seconds: 5);
        await context.DelayAsync(1);
        relays[2].DelayAnswers(milliseconds: 1_000);
        await CheckFaultAsync(context, stage, load, "its connection to the database is slow");
        await slow;
        relays[2].DelayAnswers(milliseconds: 0);
        await OwnerScenarios.CheckReturnAsync(context, load, victim);
        await load.CheckAsync();
        await OwnerScenarios.CheckWorkAsync(context, stage, load.WorkCount);
    }

    /// <summary>Calls enter through one end of the partition, and through the replica that reaches both ends.</summary>
    private static async Task CutOneWayAsync(ScenarioContext context)
    {
        var stage = await DefaultReplicas.StartAsync(context, StoredCounterServices.Variable);
        var victim = stage.Cluster[3];
        using var load = new StoredCounterLoad(context, stage.Cluster.But(victim)) { SendsWork = true };
        await OwnerScenarios.WarmUpAsync(context, load, victim);

        var slow = CallSlowlyAsync(context, stage, victim, seconds: 8);
        await context.DelayAsync(1);
        await context.Network.DropAsync([1], [victim.Number]);
        await CheckFaultAsync(context, stage, load, "cannot reach its data port");
        await slow;
        await context.Network.HealAsync();
        await OwnerScenarios.CheckReturnAsync(context, load, victim);
        await load.CheckAsync();
        await OwnerScenarios.CheckWorkAsync(context, stage, load.WorkCount);
    }

    private static async Task BlockPortAsync(ScenarioContext context)
    {
        var stage = await DefaultReplicas.StartAsync(context, StoredCounterServices.Variable);
        var victim = stage.Cluster[3];
        using var load = new StoredCounterLoad(context, stage.Cluster.But(victim)) { SendsWork = true };
        await OwnerScenarios.WarmUpAsync(context, load, victim);

        var slow = CallSlowlyAsync(context, stage, victim, seconds: 8);
        await context.DelayAsync(1);
        await context.Network.BlockPortAsync(victim.Number, victim.Address.Data);
        await CheckFaultAsync(context, stage, load, "cannot reach its data port");
        await slow;
        await context.Network.HealAsync();
        await OwnerScenarios.CheckReturnAsync(context, load, victim);
        await load.CheckAsync();
        await OwnerScenarios.CheckWorkAsync(context, stage, load.WorkCount);
    }

    private static async Task KeepKeysAsync(ScenarioContext context)
    {
        var (stage, relays) = await DefaultReplicas.StartWithRelaysAsync(context, StoredCounterServices.Variable);
        context.ExtendTimeLimit(TimeSpan.FromMinutes(10));
        using var load = new StoredCounterLoad(context, stage.Cluster.Nodes) { SendsWork = true };
        await OwnerScenarios.WarmUpAsync(context, load, stage.Cluster[3]);

        var firstCall = load.CallCount;
        await load.RunDuringAsync(context.DelayAsync(context.FullOrShort(600, 30)));
        await CheckUnmovedAsync("without a fault");
        var calls = await load.RunDuringAsync(SlowDownAsync(context, relays));
        context.ReportFigure("slowest call with the slow database", calls.Max(call => call.Took));
        await CheckUnmovedAsync("with the slow database");

        async Task CheckUnmovedAsync(string when)
        {
            var moved = await load.CountMovedKeysAsync(firstCall);
            var aside = stage.Cluster.Nodes.Count(node => File.ReadAllText(node.OutputPath).Contains("This replica stands aside", StringComparison.Ordinal));
            context.Promise($"no key moves {when}", moved + aside == 0, $"{moved} keys moved in {load.CallCount} calls; {aside} replicas stood aside");
        }
    }

    /// <summary>Holds the statements of all replicas for 1 to 4 s at a time, for a minute.</summary>
    private static async Task SlowDownAsync(ScenarioContext context, DatabaseRelay[] relays)
    {
        for (var round = 0; round < 24; round++)
        {
            Array.ForEach(relays, relay => relay.Hold());
            await context.DelayAsync(1 + (round % 4));
            Array.ForEach(relays, relay => relay.Release());
            await context.DelayAsync(0.1);
        }
    }

    private static async Task CheckFaultAsync(ScenarioContext context, BacklogStage stage, StoredCounterLoad load, string cause)
    {
        var calls = load.RunDuringAsync(context.DelayAsync(FaultSeconds));
        context.Promise($"an alarm says \"{cause}\"", MaxSecondsDuringFault, await WaitForAlarmAsync(context, stage.Cluster[1], cause));
        context.Promise("slowest stored call", MaxSecondsDuringFault, (await calls).Max(call => call.Took));
    }

    private static async Task<TimeSpan?> WaitForAlarmAsync(ScenarioContext context, FaultyNode node, string text)
    {
        for (var watch = Stopwatch.StartNew(); watch.Elapsed.TotalSeconds < FaultSeconds; await context.DelayAsync(0.25))
        {
            if ((await node.GetJsonAsync("/v1/members"))?.GetProperty("alarms").GetRawText().Contains(text, StringComparison.Ordinal) == true)
            {
                return watch.Elapsed;
            }
        }

        return null;
    }

    /// <summary>Makes slow calls to keys outside the load, and checks that each has run once.</summary>
    internal static async Task CallSlowlyAsync(ScenarioContext context, BacklogStage stage, FaultyNode victim, int seconds)
    {
        using var caller = new RepeatingCaller(stage.Cluster.But(victim).Select(node => node.Address.Gateway)) { IsBehindLoadBalancer = true };
        var results = await Task.WhenAll(Enumerable.Range(0, SlowCalls).Select(number => caller.CallAsync(
            new(StoredCounterServices.Counter, $"slow-{number}", "addSlowly", new { number, milliseconds = seconds * 1_000 })
            {
                Turn = number,
                GiveUpAfter = TimeSpan.FromSeconds(30),
            })));
        var runs = stage.ReadRuns(StoredCounterServices.Counter);
        var (onVictim, answered) = (runs.Count(run => run.Node == victim.Name), results.Count(result => result.IsReplied && result.Read<int>() == 1));
        context.Promise(
            "each slow call runs once, and is answered",
            runs.Count == SlowCalls && answered == SlowCalls && onVictim > 0,
            $"{runs.Count} runs, {onVictim} of them on the replica, and {answered} answers");
    }
}
