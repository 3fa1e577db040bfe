using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Replicas are killed and deployed while a schedule fires each second, and delayed work is sent and canceled.</summary>
internal sealed class ScheduleScenarios(ScenarioContext context, ContainmentStage stage, RepeatingCaller caller)
{
    private const int CalmOccurrences = 8;
    private const string DelayedServices = $"('{ScheduleServices.Receiver}', '{ScheduleServices.Job}')";

    /// <summary>Parked messages count too.</summary>
    private const string DelayedWork = $"select count(*) from mesh_message where service in {DelayedServices}";

    internal static Scenario[] All { get; } =
        [new("69", "three replicas: a schedule and delayed work during kills and a deployment", Tier.Night, Needs.Postgres, RunAsync)];

    private static async Task RunAsync(ScenarioContext context)
    {
        var stage = await ContainmentStage.StartAsync(context, ScheduleServices.Variable);
        using var caller = stage.CreateCaller();
        await new ScheduleScenarios(context, stage, caller).RunAndCheckAsync();
    }

    private async Task RunAndCheckAsync()
    {
        await WaitForOccurrencesAsync(1);
        var items = await new DelayedLoad(context, caller).RunUntilAsync(InjectFaultsAsync());
        await stage.RequireAsync("the delayed work to end", async () => await stage.Backlog.Database.AskAsync(DelayedWork) == 0);

        await CheckScheduleAsync();
        CheckDelayed(ScheduleServices.Receiver, items, await ReadStoredNumbersAsync(ScheduleServices.Receiver));

        // A job has no state. Another process repeats a job whose run was interrupted before its commit.
        var jobRuns = stage.Backlog.ReadRuns(ScheduleServices.Job);
        CheckDelayed(ScheduleServices.Job, items, [.. jobRuns.GroupBy(run => run.Number).SelectMany(
            runs => Enumerable.Repeat(runs.Key, runs.CountBy(run => run.ProcessId).Max(process => process.Value)))]);

        foreach (var service in new[] { ScheduleServices.Tick, ScheduleServices.Receiver, ScheduleServices.Job })
        {
            var runs = stage.Backlog.ReadRuns(service);
            context.ReportFigure($"repeated attempts of {service}", $"{runs.Count - runs.DistinctBy(run => run.Number).Count()}");
        }
    }

    /// <summary>Kills each replica in turn, which includes the owner of the schedule, and then deploys all replicas.</summary>
    private async Task InjectFaultsAsync()
    {
        await WaitForOccurrencesAsync(CalmOccurrences);
        foreach (var node in stage.Cluster.Nodes)
        {
            await stage.KillAndWaitAsync(node);
            await WaitForOccurrencesAsync(context.FullOrShort(CalmOccurrences, 1));
        }

        await stage.DeployAsync();
        await WaitForOccurrencesAsync(CalmOccurrences);
    }

    private Task WaitForOccurrencesAsync(int more)
    {
        var expected = CountBegun() + more;
        return stage.RequireAsync($"{more} more runs of the schedule", () => CountBegun() >= expected);

        int CountBegun() => stage.Backlog.ReadRuns(ScheduleServices.Tick).DistinctBy(run => run.Number).Count();
    }

    /// <summary>Compares the runs with one commit of the schedule, which continues to fire meanwhile.</summary>
    internal async Task CheckScheduleAsync()
    {
        var reply = await ContainmentStage.RequireReplyAsync(caller, new(ScheduleServices.Control, "any", "read", new { }));
        var progress = reply.Read<ScheduleProgress>();
        var (last, next) = ((int)progress.LastDueTime!.Value, (int)progress.NextDueTime!.Value);
        await stage.RequireAsync("the last run to end", async () => (await ReadStoredNumbersAsync(ScheduleServices.Tick)).Contains(last));

        int[] effects = [.. (await ReadStoredNumbersAsync(ScheduleServices.Tick)).Where(second => second < next)];
        int[] seconds = [.. effects.Distinct().Order()];
        var occurrences = next - seconds[0];
        var early = stage.Backlog.ReadRuns(ScheduleServices.Tick).Count(run => run.Time.ToUnixTimeSeconds() < run.Number);
        context.Promise(
            "no occurrence takes effect twice, or runs early",
            effects.Length == seconds.Length && early == 0,
            $"{effects.Length - seconds.Length} doubled, {early} early");
        context.Promise(
            "each occurrence has run, or is counted as skipped",
            seconds.Length + progress.SkipCount == occurrences && progress.SkipCount > 0,
            $"{occurrences} occurrences, {seconds.Length} runs, {progress.SkipCount} skips");
        context.ReportFigure("most skips in a row", $"{seconds.Zip(seconds.Skip(1), (before, after) => after - before - 1).Max()}");
    }

    /// <summary>Checks delayed work against its effects, which have a number once for each time that it took effect.</summary>
    private void CheckDelayed(string service, IReadOnlyList<DelayedItem> items, int[] effects)
    {
        var runs = stage.Backlog.ReadRuns(service).ToLookup(run => run.Number);
        var byStatus = items.ToLookup(item => item.Status);
        var (canceled, kept) = (byStatus[DelayedStatus.Canceled].ToList(), byStatus[DelayedStatus.Kept].ToList());

        var revived = canceled.Count(item => runs.Contains(item.Number));
        context.Promise(
            $"no canceled work of {service} runs",
            canceled.Count > 0 && revived == 0,
            $"{revived} of {canceled.Count:N0}; {byStatus[DelayedStatus.CanceledLate].Count():N0} more were canceled late");

        var missing = kept.Select(item => item.Number).Except(effects).Count();
        var doubled = effects.Length - effects.Distinct().Count();
        var early = items.Count(item => runs[item.Number].Any(run => run.Time < item.DueTime));
        context.Promise(
            $"all other work of {service} runs once, and not early",
            (missing, doubled, early) is (0, 0, 0),
            $"{kept.Count:N0} sent, {missing} missing, {doubled} doubled, {early} early");
    }

    private async Task<int[]> ReadStoredNumbersAsync(string service)
    {
        var text = await stage.Backlog.Database.ReadTextAsync(
            "select concat(string_agg(number, ' ')) from mesh_state, json_array_elements_text(state->'all') as number "
            + $"where service = '{service}'");
        return [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(number => int.Parse(number, null))];
    }
}
