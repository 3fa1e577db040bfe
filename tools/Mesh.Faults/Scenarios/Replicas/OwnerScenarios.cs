using System.Diagnostics;
using Mesh.Faults.Processes;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>One of three replicas is starved or killed, while its stored keys are called through the other replicas.</summary>
internal static class OwnerScenarios
{
    private const double WarmUpSeconds = 10;
    private const double StarvedSeconds = 40;
    private const double BlockedSeconds = 25;
    private const double ReturnSeconds = 90;

    /// <summary>Half of the deadline, which leaves room for a busy machine.</summary>
    private const double MaxSecondsWhileStarved = 10;

    /// <summary>Well below the 1.5 s for which callers wait for a silent owner.</summary>
    private const double MaxSecondsAfterKill = 1;

    internal static Scenario[] All { get; } =
    [
        new("71", "three replicas: one has a starved thread pool", Tier.Night, Needs.Postgres, StarveAsync),
        new("72", "three replicas: stored calls after kill -9", Tier.Night, Needs.Postgres, KillAsync),
    ];

    private static async Task StarveAsync(ScenarioContext context)
    {
        var stage = await DefaultReplicas.StartAsync(context, StoredCounterServices.Variable);
        var victim = stage.Cluster[3];
        using var load = new StoredCounterLoad(context, stage.Cluster.But(victim)) { SendsWork = true };
        await WarmUpAsync(context, load, victim);

        await StarveDuringAsync("a blocking endpoint", PoolStarver.GetFile(context.Folder, victim.ProcessId), StarvedSeconds);

        // The slow calls are payments: each has had its side effect when the pool is blocked.
        var payments = StandAsideScenarios.CallSlowlyAsync(context, stage, victim, seconds: 3);
        await context.DelayAsync(1.5);
        await StarveDuringAsync("a fully blocked pool", PoolStarver.GetBlockFile(context.Folder, victim.ProcessId), BlockedSeconds);
        await payments;
        await load.CheckAsync();
        await CheckWorkAsync(context, stage, load.WorkCount);
        var exited = stage.Cluster.But(victim).Count(node => !node.IsRunning);
        context.Promise("the healthy replicas keep running", exited == 0, $"{exited} exited");

        async Task StarveDuringAsync(string fault, string file, double seconds)
        {
            var logStart = File.ReadAllText(victim.OutputPath).Length;
            await File.WriteAllTextAsync(file, "");
            var period = context.DelayAsync(seconds);
            var calls = load.RunDuringAsync(period);
            await period;
            File.Delete(file);
            context.Promise($"slowest stored call with {fault}", MaxSecondsWhileStarved, (await calls).Max(call => call.Took));
            await load.RunDuringAsync(context.DelayAsync(12)); // two calm periods
            var log = File.ReadAllText(victim.OutputPath)[logStart..];
            var isRestored = log.LastIndexOf("minimum restored", StringComparison.Ordinal)
                > log.LastIndexOf("minimum raised", StringComparison.Ordinal);
            context.Promise($"the replica raises and restores its minimum of threads with {fault}", isRestored, isRestored ? "yes" : "no");
            await CheckReturnAsync(context, load, victim);
        }
    }

    private static async Task KillAsync(ScenarioContext context)
    {
        var stage = await DefaultReplicas.StartAsync(context, StoredCounterServices.Variable);
        var victim = stage.Cluster[3];
        using var load = new StoredCounterLoad(context, stage.Cluster.But(victim));
        await WarmUpAsync(context, load, victim);

        // The load outlasts the removal of the replica, which moves its keys for good.
        var calls = load.RunDuringAsync(context.DelayAsync(20));
        await context.DelayAsync(1);
        await context.KillAsync(victim);
        context.Promise("slowest stored call", MaxSecondsAfterKill, (await calls).Max(call => call.Took));
        await load.CheckAsync();
    }

    internal static async Task WarmUpAsync(ScenarioContext context, StoredCounterLoad load, FaultyNode victim)
    {
        await load.RunDuringAsync(context.DelayAsync(WarmUpSeconds));
        var calls = await load.RunDuringAsync(context.DelayAsync(3));
        var served = calls.Count(call => call.Node == victim.Name);
        context.Promise("the replica serves keys before the fault", served > 0, $"{served} of {calls.Length} calls");
        context.ReportFigure("slowest call before the fault", calls.Max(call => call.Took));
    }

    internal static async Task CheckReturnAsync(ScenarioContext context, StoredCounterLoad load, FaultyNode victim)
    {
        var watch = Stopwatch.StartNew();
        var serves = false;
        while (!serves && victim.IsRunning && watch.Elapsed.TotalSeconds < ReturnSeconds)
        {
            serves = (await load.RunDuringAsync(context.DelayAsync(2))).Any(call => call.Node == victim.Name);
        }

        var service = serves ? "serves keys" : "serves no key";
        context.Promise(
            "the replica stays a member, and serves its keys again",
            serves,
            victim.IsRunning ? $"{service} after {watch.Elapsed.TotalSeconds:0} s" : $"exited with code {victim.ExitCode}");
    }

    /// <summary>Waits for the messages, jobs and workflows of a <see cref="StoredCounterLoad"/>, and checks that none is lost.</summary>
    internal static async Task CheckWorkAsync(ScenarioContext context, BacklogStage stage, int total)
    {
        var watch = Stopwatch.StartNew();
        await stage.DrainAsync();
        context.ReportFigure("wait for the remaining background work", watch.Elapsed);
        await stage.CheckMessagesAsync(total);
        await stage.CheckInstancesAsync(BacklogServices.Job, total);
        var jobs = stage.ReadRuns(StoredCounterServices.Job).DistinctBy(run => run.Number).Count();
        context.Promise($"each of {total:N0} jobs runs", jobs == total, $"{jobs} ran");
    }
}
