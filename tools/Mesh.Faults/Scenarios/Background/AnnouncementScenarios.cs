using Mesh.Faults.Records;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>Keys publish after their commits, while the replicas without the subscriber restart in turn, and one of them is then killed.</summary>
internal sealed class AnnouncementScenarios(ScenarioContext context, BacklogStage stage)
{
    private const double CalmSeconds = 3;
    private const double MaxSilenceSeconds = 2;

    private static readonly TimeSpan StopTime = TimeSpan.FromSeconds(60);

    internal static Scenario[] All { get; } =
    [
        new("86", "keys publish through DistributedPubSub during a rolling restart and a kill", Tier.Night, Needs.Postgres, async context =>
        {
            context.IsObserved = false;
            await new AnnouncementScenarios(context, await DefaultReplicas.StartAsync(context, AnnouncementServices.Variable)).RunAsync();
        }),
    ];

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    private async Task RunAsync()
    {
        await WaitForEachKeyAsync();
        await RestartAsync();
        await KillAsync();

        var heard = stage.ReadRuns(AnnouncementServices.PlainTopic);
        var repeated = heard.Count - heard.DistinctBy(run => (run.Number, run.RunNumber)).Count();
        context.Promise($"none of {heard.Count:N0} announcements arrives twice", repeated == 0, $"{repeated} repeated");
    }

    private async Task RestartAsync()
    {
        var began = Now;
        foreach (var node in stage.Cluster.But(stage.Cluster[1]))
        {
            node.Terminate();
            if (!await node.EndsWithinAsync(StopTime))
            {
                throw new TimeoutException($"{node.Name} did not stop within {StopTime.TotalSeconds} s.");
            }

            await stage.JoinAsync(node);
            await WaitForEachKeyAsync();
        }

        // The replicas also took keys when they first joined, so the losses count from the start of the run.
        var lost = CountLost(AnnouncementServices.BufferedTopic, DateTimeOffset.MinValue);
        context.Promise("joins and restarts lose no PublishWithAck", lost == 0, $"{lost} lost");
        lost = CountLost(AnnouncementServices.PlainTopic, DateTimeOffset.MinValue);
        context.Promise("joins and restarts lose no Publish", lost == 0, $"{lost} lost");
        context.ReportFigure("longest silence of a key during the restarts", GetLongestSilence(began));
    }

    private async Task KillAsync()
    {
        var victim = stage.Cluster[2];
        var owned = stage.ReadRuns(AnnouncementServices.Announcer).GroupBy(run => run.Number).Count(key => key.MaxBy(run => run.Time)!.Node == victim.Name);
        context.Promise($"{victim.Name} owns keys at the kill", owned > 0, $"{owned} of {AnnouncementServices.Keys}");

        var killedAt = Now;
        await context.KillAsync(victim);
        await WaitForEachKeyAsync();
        context.Promise("longest silence of a key after the kill", MaxSilenceSeconds, GetLongestSilence(killedAt));
        context.ReportFigure("Publish messages that the kill loses", $"{CountLost(AnnouncementServices.PlainTopic, killedAt)}");
    }

    /// <summary>Lets a calm period pass, and then waits until the subscriber has heard from each key on both topics.</summary>
    private async Task WaitForEachKeyAsync()
    {
        await context.DelayAsync(CalmSeconds);
        var since = Now;
        if (await ReplicaScenarios.WaitUntilAsync(
            context, () => Task.FromResult(HasEachKey(AnnouncementServices.PlainTopic) && HasEachKey(AnnouncementServices.BufferedTopic))) is null)
        {
            throw new TimeoutException("The subscriber did not hear from each key.");
        }

        bool HasEachKey(string topic) =>
            stage.ReadRuns(topic).Where(run => run.Time > since).DistinctBy(run => run.Number).Count() == AnnouncementServices.Keys;
    }

    private TimeSpan GetLongestSilence(DateTimeOffset since) =>
        GetNeighbors(stage.ReadRuns(AnnouncementServices.PlainTopic), since).Max(pair => pair.Next.Time - pair.Previous.Time);

    /// <summary>Counts the missing counts. The mediators of two owners can deliver out of order, so this sorts by count.</summary>
    private int CountLost(string topic, DateTimeOffset since) =>
        GetNeighbors(stage.ReadRuns(topic).OrderBy(run => run.RunNumber), since).Sum(pair => Math.Max(0, pair.Next.RunNumber - pair.Previous.RunNumber - 1));

    /// <summary>Pairs each announcement that arrived after a time with the previous announcement of its key.</summary>
    private static IEnumerable<(BacklogRun Previous, BacklogRun Next)> GetNeighbors(IEnumerable<BacklogRun> heard, DateTimeOffset since) =>
        heard.GroupBy(run => run.Number).SelectMany(key => key.Zip(key.Skip(1))).Where(pair => pair.Second.Time > since);
}
