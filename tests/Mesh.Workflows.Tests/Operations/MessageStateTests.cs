using System.Diagnostics.Metrics;
using System.Text;
using Mesh.Administration;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Mesh.BackgroundAction;
using static Mesh.BackgroundState;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>The states, errors and actions of messages and reminders.</summary>
public sealed class MessageStateTests(ITestOutputHelper output) : BackgroundWorkTest(output)
{
    [Fact]
    public async Task Message_FailsUntilItIsParked_KeepsItsErrorThroughEachState()
    {
        await StartPostAsync("message-attempts = 2");
        await SendAsync("a", "bad 1");

        var retrying = Assert.Single(await Cluster.GetFailedWorkAsync());
        Assert.Equal((Retrying, 1, Clock.GetUtcNow().AddSeconds(1)), (retrying.State, retrying.FailedAttempts, retrying.DueAt));
        Assert.Equal(("IOException: secret cause of bad 1", """{"text":"bad 1"}"""), (retrying.Error!.Summary, retrying.Arguments));
        Mentions.All(retrying.Error.Details, "See the inner exception.", "secret cause of bad 1", DeliverFrame);

        Assert.Equal(1, (await Background.ChangeAsync(RunNow, Select("post", Retrying))).Changed);
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal("0 0 0 0 0 1", await CountAsync("post"));

        await Cluster.PauseAsync(PauseTarget.Service("post"));
        Office.IsBroken = false;
        Mentions.All(await RunAsync("retry", ("service", "post"), ("error", "SECRET")), "Retried 1 failed item of post.");
        var queued = Assert.Single(await ListAsync("post", Queued));
        Assert.Equal((retrying.Error.Summary, "post"), (queued.Error?.Summary, queued.Pause?.Target.Name));
        Mentions.All(await ExplainAsync("a"), "paused 'post'", "pbm background resume post");

        await Cluster.ResumeAsync(PauseTarget.Service("post"));
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["bad 1"], Office.Delivered);
        Assert.Empty(await Cluster.GetFailedWorkAsync());
    }

    [Fact]
    public async Task Reminder_Fails_ShowsItsErrorAlsoAfterItIsParked()
    {
        await StartPostAsync("reminder-attempts = 2");
        await Cluster.Get<IPost>("a").Remind("bad 2");
        Assert.Equal("1 0 0 0 0 0", await CountAsync("post"));

        await PassAsync(TimeSpan.FromHours(1));
        var retrying = Assert.Single(await ListAsync("post", Retrying));
        Assert.Equal((BackgroundItemKind.Reminder, "IOException: secret cause of bad 2"), (retrying.Kind, retrying.Error?.Summary));

        await PassAsync(TimeSpan.FromSeconds(1));
        var parked = Assert.Single(await ListAsync("post", Failed));
        Assert.Equal((BackgroundItemKind.Message, retrying.Error!.Summary), (parked.Kind, parked.Error?.Summary));
    }

    [Fact]
    public async Task List_ScheduledAndFailedWork_NamesEachKind()
    {
        await StartPostAsync("message-attempts = 1");
        await Cluster.Get<IPost>("a").Remind("later");
        await Cluster.SendAsync(messages =>
        {
            messages.To<IPost>("b").SendAfter(TimeSpan.FromDays(1), post => post.Deliver("later"));
            messages.EnqueueAfter<IPost>(TimeSpan.FromDays(1), post => post.Deliver("later"));
            messages.Enqueue<IPost>(post => post.Deliver("bad job"));
        });
        await WaitForCountsAsync("post", "3 0 0 0 0 1");

        Assert.Equal(
            [BackgroundItemKind.Message, BackgroundItemKind.Reminder, BackgroundItemKind.Job],
            (await ListAsync("post", Scheduled)).Select(item => item.Kind).Order());
        Assert.Equal(BackgroundItemKind.Job, Assert.Single(await ListAsync("post", Failed)).Kind);
    }

    [Fact]
    public async Task Backlog_EachNodeHasCounted_IsReportedOnlyByTheSweepingNode()
    {
        await StartPostAsync("message-attempts = 1", nodes: 2);
        await SendAsync("a", "bad 1");
        var caches = Cluster.Nodes.Select(node => node.Services.GetRequiredService<WorkCountCache>()).ToList();

        await Task.WhenAll(caches.Select(cache => cache.Services.CountAsync(default)));

        Assert.Equal(1, Assert.Single(caches.SelectMany(cache => cache.PeekSwept()), backlog => backlog.Service == "post").Parked);
    }

    [Fact]
    public async Task Errors_OfManyMessages_AreGroupedSelectedAndPaged()
    {
        await StartPostAsync("message-attempts = 1");
        await SendAsync("x/1", "bad 1", "bad 22", "bad luck");
        await SendAsync("y/1", "bad 3");

        var groups = (await Background.GroupErrorsAsync(Select("post", Failed))).Groups;
        Assert.Equal(
            [("IOException: secret cause of bad #", 3L), ("IOException: secret cause of bad luck", 1L)],
            groups.Select(group => (group.Name, group.Count)));
        var first = await Background.ListAsync(Select("post", Failed), limit: 2);
        var second = await Background.ListAsync(Select("post", Failed), limit: 2, first.ContinuationToken);
        Assert.Equal((4, null), (first.Items.Concat(second.Items).DistinctBy(item => item.Id).Count(), second.ContinuationToken));
        Mentions.All(await RunAsync("errors", ("service", "post")), "3", groups[0].Name);
        Mentions.All(await RunAsync("show", ("service", "post"), ("state", "failed"), ("details", "true")), DeliverFrame);
        Mentions.All(await RunAsync("status"), "post service 0 0 0 0 0 4");

        (string, string)[] selection = [("service", "post"), ("state", "failed"), ("prefix", "x/"), ("group", groups[0].Name)];
        Mentions.All(await RunAsync("delete", selection), "would permanently delete 2 failed items");
        Mentions.All(await RunAsync("delete", [.. selection, ("yes", "true")]), "Deleted 2 failed items");
        Assert.Equal(0, (await Background.ChangeAsync(Delete, Select("post", Failed) with { Ids = [] })).Matched);
        Assert.Equal(1, (await Background.ChangeAsync(Delete, Select("post", Failed) with { Ids = [groups[1].Example.Id] })).Changed);
        Assert.Equal("y/1", Assert.Single(await ListAsync("post", Failed)).Key);
    }

    [Fact]
    public async Task StrictOrder_BehindAFailedMessage_IsExplainedAndCanBeDeleted()
    {
        await StartPostAsync("message-attempts = 1, message-order = strict");
        await SendAsync("a", ["bad", .. Enumerable.Range(0, 600).Select(number => $"{number}")], waits: false);
        await WaitForCountsAsync("post", "0 600 0 0 0 1");
        var failed = Assert.Single(await ListAsync("post", Failed));

        var explanation = await ExplainAsync("a");
        Mentions.All(explanation, $"pbm background retry post --id {failed.Id}", $"behind the failed message {failed.Id}");
        Assert.DoesNotContain("secret", explanation, StringComparison.Ordinal);

        Assert.Equal(600, (await Background.ChangeAsync(Delete, Select("post", Queued))).Changed);
        await SendAsync("a", ["later"], waits: false);
        Office.IsBroken = false;
        await Background.ChangeAsync(Retry, Select("post", Failed));
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["bad", "later"], Office.Delivered);
    }

    [Fact]
    public async Task RunningMessage_OnAnyNode_IsShownWithItsNodeAndIsNotDeleted()
    {
        await StartPostAsync("", nodes: 2);
        var key = Enumerable.Range(0, 100).Select(number => $"{number}").First(key => Cluster.OwnerOf<IPost>(key) == Cluster.Nodes[1]);
        var began = Clock.GetUtcNow();
        await SendAsync(key, ["slow"], waits: false);
        await WaitUntilAsync(() => !Office.Begun.IsEmpty);
        await SendAsync(key, ["unwanted"], waits: false);
        Clock.Advance(TimeSpan.FromSeconds(2));

        var running = Assert.Single(await ListAsync("post", Running));
        Assert.Equal((Cluster.Nodes[1].Name, "deliver"), (running.Node, running.Method));
        AssertBegan(began, running);
        Assert.Equal("0 1 1 0 0 0", await CountAsync("post"));
        Assert.Equal(1, (await Background.ChangeAsync(Delete, Select("post", Queued))).Changed);

        Office.Gate.SetResult();
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["slow"], Office.Begun);
    }

    [Fact]
    public async Task Retry_WithARate_TakesTheTimeOfThatRate()
    {
        await StartPostAsync("message-attempts = 1");
        await SendAsync("a", "bad 1", "bad 2", "bad 3", "bad 4");
        Office.IsBroken = false;
        var clock = Cluster.Nodes[0].Runtime.Node.RequestClock;
        var began = clock.Monotonic();

        var retry = RunAsync("retry", ("service", "post"), ("rate", "1"));
        await Eventually.Async(
            async () =>
            {
                await Cluster.Pass(TimeSpan.FromMilliseconds(250));
                return retry.IsCompleted;
            },
            () => "the command still runs",
            Timeout);

        Assert.True(clock.Monotonic() - began >= TimeSpan.FromSeconds(2.9), "Four items have three pauses of a second between them.");
        Mentions.All(await retry, "Retried 4 failed items");
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(["bad 1", "bad 2", "bad 3", "bad 4"], Office.Delivered);
        Mentions.All(await RunAsync("retry", ("service", "post"), ("rate", "0")), "--rate", "from 1 to");
    }

    [Fact]
    public async Task Metrics_OfAPausedServiceWithWork_HaveItsCountsAndItsWait()
    {
        await StartPostAsync("message-attempts = 1");
        await SendAsync("a", "bad 1");
        await Cluster.Get<IPost>("a").Remind("later");
        await Cluster.PauseAsync(PauseTarget.Service("post"));
        await SendAsync("b", "1", "2");
        await PassAsync(TimeSpan.FromMinutes(1));
        string[] expected =
        [
            "mesh.background.pauses 1", "mesh.background.wait service post true 60",
            "mesh.background.work service post true scheduled 1", "mesh.background.work service post true queued 2",
            "mesh.background.work service post true running 0", "mesh.background.work service post true failed 1",
            "mesh.background.work workflow job false failed 0",
        ];

        List<string> values = [];
        await Eventually.Async(
            () => Task.FromResult(!expected.Except(values = ReadMetrics()).Any()), () => string.Join('\n', values), Timeout);
    }

    [Fact]
    public async Task Filter_Invalid_ChangesNothingAndNamesTheRemedy()
    {
        await StartPostAsync("");

        Mentions.All(await RunAsync("show", ("service", "pots"), ("state", "failed")), "'pots'", "post");
        Mentions.All(await RunAsync("show", ("service", "post"), ("state", "parked")), "one of these", "failed");
        Mentions.All(await RunAsync("show", ("service", "post"), ("state", "failed"), ("after", "e30")), "token is invalid");
        Mentions.All(await RunAsync("delete", ("service", "post"), ("state", "running"), ("yes", "true")), "does not apply");
        await AssertRefusedAsync(
            "bad-arguments", async () => await Background.ChangeAsync(Delete, Select("post", Queued) with { KeyPrefix = "" }));
    }

    [Fact]
    public void CreateFailure_HugeAndInvalidTexts_KeepsTheRootCauseWithinTheLimits()
    {
        var exception = Enumerable.Range(0, 50).Aggregate<int, Exception>(
            new IOException("root\0\ud800\nsecond line"), (inner, _) => new InvalidOperationException(new string('é', 10_000), inner));

        var failure = StoredFailure.Create("why", exception);

        Assert.Equal("IOException: root \ufffd", failure.Summary);
        Assert.Contains("second line", failure.Details, StringComparison.Ordinal);
        Assert.InRange(Encoding.UTF8.GetByteCount(failure.Details!), 1, StoredFailure.MaxDetailsBytes);
        Assert.Equal("it timed out", StoredFailure.Create("it timed out", new OperationCanceledException()).Summary);
    }

    private Task StartPostAsync(string settings, int nodes = 1) =>
        StartClusterAsync(_ => Task.FromResult(""), nodes, $"mesh.services.post {{ {settings} }}");

    private List<string> ReadMetrics()
    {
        var (values, factory) = (new List<string>(), Cluster.Nodes[0].Services.GetRequiredService<IMeterFactory>());
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Meter.Scope == factory && instrument.Name.StartsWith("mesh.background.", StringComparison.Ordinal))
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<int>((instrument, value, tags, _) => Add(instrument, tags, value));
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Add(instrument, tags, value));
        listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Add(instrument, tags, (long)value));
        listener.Start();
        listener.RecordObservableInstruments();
        return values;

        void Add(Instrument instrument, ReadOnlySpan<KeyValuePair<string, object?>> tags, long value) =>
            values.Add(string.Join(' ', tags.ToArray().Select(tag => $"{tag.Value}").Prepend(instrument.Name).Append($"{value}")));
    }

    private Task<string> ExplainAsync(string key) => RunAsync("explain", ("service", "post"), ("key", key));

    private Task SendAsync(string key, params string[] texts) => SendAsync(key, texts, waits: true);

    private async Task SendAsync(string key, string[] texts, bool waits)
    {
        await Cluster.SendAsync(messages => Array.ForEach(texts, text => messages.To<IPost>(key).Send(post => post.Deliver(text))));
        await (waits ? Cluster.WaitUntilIdleAsync() : Task.CompletedTask);
    }

    private Task PassAsync(TimeSpan time)
    {
        Clock.Advance(time);
        return Cluster.WaitUntilIdleAsync();
    }
}
