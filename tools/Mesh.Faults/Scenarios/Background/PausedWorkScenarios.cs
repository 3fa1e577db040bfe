using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>A dependency goes down during a backlog. Its work is paused while one replica is killed and all are deployed.</summary>
internal static class PausedWorkScenarios
{
    private const int WorkPausedEvent = 2850;
    private const int MessagesPerKey = 50;

    /// <summary>How long the pause continues after the deployment, so that the last replica has time to disobey it.</summary>
    private const double LingerSeconds = 3;

    private const string MessageAttempts =
        $"select coalesce(sum(failures + crashes), 0) from mesh_message where service = '{BacklogServices.Receiver}'";

    private static readonly string[] Services = [BacklogServices.Receiver, BacklogServices.Job];

    internal static Scenario[] All { get; } =
        [new("68", "three replicas: work is paused during a kill and a deployment", Tier.Night, Needs.Postgres, RunAsync)];

    private static async Task RunAsync(ScenarioContext context)
    {
        var size = context.Size ?? context.FullOrShort(10_000, 1_000);
        var outage = Path.Combine(context.Folder, BacklogServices.OutageFile);
        var stage = await ContainmentStage.StartAsync(context);
        var backlog = stage.Backlog;
        using var caller = stage.CreateCaller();
        await CallAsync(caller, "resume", BacklogServices.Job); // the first call compiles code

        var sending = Task.WhenAll(
            backlog.SendMessagesAsync(size, bad: (int?)null, maxKeys: Math.Max(1, size / MessagesPerKey)), backlog.StartJobsAsync(size));
        await stage.RequireAsync("the work to begin", () => Services.All(service => backlog.ReadRuns(service).Count > 0));
        await File.WriteAllTextAsync(outage, "");
        await sending;
        await context.DelayAsync(1);

        foreach (var service in Services)
        {
            await PauseAsync(context, stage, caller, service);
        }

        var runsBefore = CountRuns();
        var attempts = await backlog.Database.AskAsync(MessageAttempts);
        await stage.KillAndWaitAsync(stage.Cluster[2]);
        await stage.DeployAsync();
        File.Delete(outage);
        await context.DelayAsync(LingerSeconds);

        var begun = CountRuns() - runsBefore;
        context.Promise("nothing begins during the pause", begun == 0, $"{begun} runs");
        var attemptsAfter = await backlog.Database.AskAsync(MessageAttempts);
        context.Promise(
            "the pause uses no attempt of a message", attempts is not null && attemptsAfter == attempts, $"{attempts}, then {attemptsAfter}");

        var resumedAt = TimeProvider.System.GetUtcNow();
        await Task.WhenAll(Services.Select(service => CallAsync(caller, "resume", service)));
        await backlog.DrainAsync();
        context.ReportFigure("time from the resume until all work had ended", TimeProvider.System.GetUtcNow() - resumedAt);
        await backlog.CheckMessagesAsync(size);
        await backlog.CheckInstancesAsync(BacklogServices.Job, size);
        CheckRuns(context, backlog, resumedAt);

        int CountRuns() => Services.Sum(service => backlog.ReadRuns(service).Count);
    }

    /// <summary>Pauses a service, and waits until the work that was running has ended.</summary>
    private static async Task PauseAsync(ScenarioContext context, ContainmentStage stage, RepeatingCaller caller, string service)
    {
        var requestedAt = TimeProvider.System.GetUtcNow();
        await CallAsync(caller, "pause", service);
        await stage.RequireAsync($"all replicas to log the pause of {service}", () => FindTimes().Length >= stage.Cluster.Nodes.Length);
        var last = FindTimes().Max();
        context.ReportFigure($"time until the pause of {service} took effect on all nodes", last - requestedAt);
        await stage.RequireAsync($"the running work of {service} to end", async () =>
            (await CallAsync(caller, "isIdle", service)).Read<bool>());

        // Work that had passed its gate records its run a moment later.
        var late = stage.Backlog.ReadRuns(service).Count(run => run.Time > last);
        context.ReportFigure($"runs of {service} that were recorded after that time", $"{late}");

        DateTimeOffset[] FindTimes() =>
            [.. stage.ReadLog().Where(line => line.EventId == WorkPausedEvent && line.Mentions(service)).Select(line => line.Time)];
    }

    /// <summary>A run number that no step has recorded would be an attempt that the pause, the kill or the deployment has used.</summary>
    private static void CheckRuns(ScenarioContext context, BacklogStage backlog, DateTimeOffset resumedAt)
    {
        var skipped = backlog.ReadRuns(BacklogServices.Job).GroupBy(run => run.Number).Count(runs => runs.Max(run => run.RunNumber) != runs.Count());
        context.Promise("the pause uses no attempt of a job", skipped == 0, $"{skipped} jobs lack a run");
        foreach (var service in Services)
        {
            var resumed = backlog.ReadRuns(service).Where(run => run.Time >= resumedAt).ToList();
            var doubled = resumed.Count - resumed.DistinctBy(run => run.Number).Count();
            context.Promise(
                $"work of {service} has waited, and runs once after the resume", resumed.Count > 0 && doubled == 0, $"{resumed.Count:N0} runs, {doubled} doubled");
        }
    }

    private static Task<CallResult> CallAsync(RepeatingCaller caller, string method, string service) =>
        ContainmentStage.RequireReplyAsync(caller, new(PauseServices.Control, "any", method, new { service }));
}
