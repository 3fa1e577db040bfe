using System.Globalization;
using Mesh.Tests.Support;
using Xunit.Abstractions;
using static Mesh.BackgroundAction;
using static Mesh.BackgroundState;

namespace Mesh.Workflows.Tests;

/// <summary>An operator ends incidents with a pause, a filter and an action.</summary>
public sealed class IncidentTests(ITestOutputHelper output) : BackgroundWorkTest(output)
{
    [Fact]
    public async Task Delete_MessageThatAKilledNodeHadTaken_SucceedsDuringAPause()
    {
        await StartClusterAsync(RunJobAsync, nodes: 2);
        var key = Enumerable.Range(0, 100).Select(number => $"{number}").First(key => Cluster.OwnerOf<IPost>(key) == Cluster.Nodes[1]);
        await SendAsync(key, "slow", "next");
        await WaitUntilAsync(() => !Office.Begun.IsEmpty);
        await Background.PauseAsync(PauseTarget.Service("post"), reason: "secret reason");
        Assert.Equal(0, (await Background.ChangeAsync(Delete, Select("post", Queued) with { ArgumentText = "slow" })).Changed);

        await Cluster.KillOwnerOf<IPost>(key);

        Assert.DoesNotContain("secret", await RunAsync("explain", ("service", "post"), ("key", key)), StringComparison.Ordinal);
        var mistake = Select("post", Queued) with { ArgumentText = "slow" };
        await Eventually.Async(async () => (await Background.ChangeAsync(Delete, mistake)).Changed == 1, () => "it is skipped", Timeout);
        await Cluster.ResumeAsync(PauseTarget.Service("post"));
        await Eventually.Async(
            async () =>
            {
                await Cluster.Pass(TimeSpan.FromSeconds(1));
                return !Office.Delivered.IsEmpty;
            },
            () => "the next message has not run",
            Timeout);
        Assert.Equal(["slow", "next"], Office.Begun);
    }

    [Fact]
    public async Task Delete_QueuedJobsDuringAPause_KeepsJobsThatHaveBegunUnlessAsked()
    {
        await StartClusterAsync(RunJobAsync);
        await Cluster.Get<IJob>("charged").StartAsync("sleep");
        await Cluster.WaitUntilIdleAsync();
        await Cluster.PauseAsync(PauseTarget.Workflow("job"));
        await Cluster.Get<IJob>("mistake").StartAsync("input");
        await Background.ChangeAsync(RunNow, Select("job", Scheduled));
        await WaitForCountsAsync("job", "0 2 0 0 0 0");
        (string, string)[] queued = [("service", "job"), ("state", "queued")];

        Mentions.All(await RunAsync("delete", queued), "delete 1 queued item", "are kept: 1", "--include-begun");
        Mentions.All(await RunAsync("delete", [.. queued, ("yes", "true")]), "Deleted 1 queued item", "are kept: 1");

        var kept = Assert.Single(await ListAsync("job", Queued));
        Assert.Equal("charged", kept.Key);
        Assert.False(await ((WorkflowOperations)Operations).DiscardAsync(kept with { HasBegun = false }, default)); // an old selection
        Mentions.All(await RunAsync("delete", [.. queued, ("begun", "true"), ("yes", "true")]), "Deleted 1 queued item");
    }

    [Fact]
    public async Task Delete_ByPartition_RemovesOnlyTheJobsOfThatTenant()
    {
        await StartClusterAsync(RunJobAsync);
        await Cluster.PauseAsync(PauseTarget.Limit("carrier"));
        await Cluster.Get<IJob>("1").StartAsync("acme");
        await Cluster.Get<IJob>("2").StartAsync("other");
        await Cluster.WaitUntilIdleAsync();

        var result = await Background.ChangeAsync(Delete, Select("carrier", Queued) with { IsLimit = true, Partition = "acme" });

        Assert.Equal(1, result.Changed);
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal("2", Assert.Single(await ListAsync("job", Queued)).Key);
    }

    [Fact]
    public async Task Delete_ByTime_RemovesOnlyTheMessagesOfThatPeriod()
    {
        await StartClusterAsync(RunJobAsync);
        await Cluster.PauseAsync(PauseTarget.Service("post"));
        var began = Clock.GetUtcNow();
        foreach (var text in new[] { "early", "mistake", "late" })
        {
            await SendAsync("a", text);
            Clock.Advance(Day);
        }

        (string, string)[] queued = [("service", "post"), ("state", "queued"), ("yes", "true")];
        Mentions.All(await RunAsync("delete", [.. queued, ("from", "noon")]), "--from", "must be a time");
        Mentions.All(await RunAsync("delete", [.. queued, ("from", After(12)), ("before", After(36))]), "Deleted 1 queued item");

        await Cluster.ResumeAsync(PauseTarget.Service("post"));
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["early", "late"], Office.Delivered);

        string After(int hours) => began.AddHours(hours).UtcDateTime.ToString("s", CultureInfo.InvariantCulture);
    }

    [Fact]
    public async Task RunNow_JobThatRelease16HasIndexed_FindsTheJobAndStatusWarns()
    {
        await StartClusterAsync(RunJobAsync);
        await Cluster.Get<IJob>("old").StartAsync("sleep");
        await Cluster.WaitUntilIdleAsync();
        await WaitForCountsAsync("job", "1 0 0 0 0 0");
        var tables = Cluster.Nodes[0].Runtime.Connection.Store.Indexes.Tables;
        var index = (await tables.ListAsync("job")).Single(status => status.Definition.Member == WaitPlace.Index);
        var source = Assert.Single(await tables.ReadSourcesAsync(index with { ScanPosition = "" }, "", 10));
        await tables.WriteAsync(index, [new(source, WaitIndex.GetPosition(WaitPlace.Scheduled).Value)]);

        Mentions.All(await RunAsync("status"), "job workflow 0 0 0 1", "counted as waiting");
        Assert.Equal(1, (await Background.ChangeAsync(RunNow, Select("job", Scheduled))).Changed);

        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["sleep"], Office.Delivered);
    }

    [Fact]
    public async Task Overview_MoreRemindersThanACountReads_CountsTheRestFromTheIndex()
    {
        await StartClusterAsync(RunJobAsync);
        foreach (var numbers in Enumerable.Range(0, 1_010).Chunk(101))
        {
            await Task.WhenAll(numbers.Select(number => Cluster.Get<IPost>($"{number}").Remind("later").AsTask()));
        }

        Assert.Equal("1010 0 0 0 0 0", await CountAsync("post"));
    }

    private ValueTask SendAsync(string key, params string[] texts) =>
        Cluster.SendAsync(messages => Array.ForEach(texts, text => messages.To<IPost>(key).Send(post => post.Deliver(text))));

    /// <summary>The input is the partition of the job's step.</summary>
    private async Task<string> RunJobAsync(Run run)
    {
        await (run.Input == "sleep" ? run.Context.SleepAsync("until tomorrow", Day, run.Token) : Task.CompletedTask);
        await run.Context.StepAsync("send", _ => Office.DeliverAsync(run.Input), new() { Limit = "carrier", Partition = run.Input }, run.Token);
        return run.Input;
    }
}
