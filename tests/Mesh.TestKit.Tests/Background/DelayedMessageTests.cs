using System.Diagnostics;
using System.Diagnostics.Metrics;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class DelayedMessageTests(ITestOutputHelper output) : ClusterTest(output), IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly DurableKey Key = new("jobs", "a");
    private static readonly PauseTarget Jobs = PauseTarget.Service("jobs");

    private MeshTestCluster _cluster = null!;

    [MeshService("errands")]
    public interface IErrands
    {
        Task Run(string job);

        Task RecordDueTime();
    }

    [MeshService("planner")]
    public interface IPlanner
    {
        ValueTask Plan(string job, bool fails);

        ValueTask PlanLater(string job);

        ValueTask PlanHourly(string job);

        ValueTask DeleteAndCancel(string name);

        /// <summary>Tries to cancel a reminder, and returns how many reminders the key sees or has canceled.</summary>
        ValueTask<int> CountReminders(string canceled);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    [Fact]
    public async Task SendAfter_NamedAndUnnamedMessages_RunWhenDueInTheirOrder()
    {
        await StartDelaysAsync();
        using var listener = ListenToCounts(out var counts);
        await SendAsync(mailbox =>
        {
            mailbox.SendAfter(Hour, jobs => jobs.Run("replaced"), "debounce");
            mailbox.SendAfter(Hour, jobs => jobs.Run("first"), "z");
            mailbox.SendAfter(Hour, jobs => jobs.Run("second"));
            mailbox.SendAt(Clock.GetUtcNow() + Hour, jobs => jobs.Run("third"), "a");
            mailbox.SendAfter(2 * Hour, jobs => jobs.Run("last"), "debounce");
            mailbox.SendAt(DateTimeOffset.MinValue, jobs => jobs.Run("past"));
            mailbox.SendAt(DateTimeOffset.MinValue, jobs => jobs.Run("canceled"), "past");
            mailbox.CancelMessage("past");
        });

        Assert.Equal("past", await PassAsync(Hour - TimeSpan.FromMilliseconds(1)));
        Assert.Equal("past first second third", await PassAsync(TimeSpan.FromMilliseconds(1)));
        Assert.Equal("past first second third last", await PassAsync(Hour));
        listener.RecordObservableInstruments();
        Assert.Equal(["jobs canceled 1", "jobs due 5", "jobs replaced 1", "jobs scheduled 7"], counts.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task CancelMessage_RepeatedOrBeforeTheSend_DoesNothing()
    {
        await StartDelaysAsync();

        await SendAsync(mailbox => mailbox.CancelMessage("kept"));
        await DelayAsync("kept");
        await DelayAsync("canceled");
        await SendAsync(mailbox => mailbox.CancelMessage("canceled"));
        await SendAsync(mailbox => mailbox.CancelMessage("canceled"));

        Assert.Equal("kept", await PassAsync(Hour));
        Assert.Equal(0, await _cluster.Database.CountMailAsync(Key, 10));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 0)]
    [InlineData(true, 3 * MailboxBatch.FirstLimit)]
    [InlineData(false, 3 * MailboxBatch.FirstLimit)]
    public async Task CancelMessage_WaitsInABacklogUntilAfterTheDueTime_Wins(bool isScheduled, int backlog)
    {
        await StartDelaysAsync();
        await (isScheduled ? DelayAsync("canceled") : Task.CompletedTask);
        await _cluster.PauseAsync(Jobs);
        await (isScheduled ? Task.CompletedTask : DelayAsync("canceled"));
        await DelayAsync("kept");
        var earlier = Enumerable.Repeat("x", backlog).ToList();
        await SendAsync(mailbox => earlier.ForEach(job => mailbox.Send(jobs => jobs.Run(job))));
        await SendAsync(mailbox => mailbox.CancelMessage("canceled"));
        Assert.Equal("", await PassAsync(2 * Hour));

        await _cluster.ResumeAsync(Jobs);

        Assert.Equal(string.Join(' ', earlier.Append("kept")), await PassAsync(TimeSpan.Zero));
    }

    [Fact]
    public async Task CancelMessage_NoNodeOffersTheServiceUntilAfterTheDueTime_Wins()
    {
        var offersJobs = true;
        _cluster = await StartAsync(mesh => _ = offersJobs ? mesh.AddService<IJobs, JobsService>() : mesh.AddService<IPlanner, Planner>());
        await DelayAsync("canceled");
        await DelayAsync("kept");
        offersJobs = false;
        await _cluster.StartNode();
        await _cluster.StopNode("node1");
        await _cluster.SendAsync(messages => messages.To<IJobs>("a").CancelMessage("canceled"));
        Clock.Advance(2 * Hour);

        offersJobs = true;
        await _cluster.StartNode("node1");

        Assert.Equal("kept", await PassAsync(TimeSpan.Zero));
    }

    [Fact]
    public async Task CancelMessage_BehindAParkedMessageUnderStrictOrder_Wins()
    {
        await StartDelaysAsync(jobs => (jobs.MessageOrder, jobs.MessageAttempts) = (MessageOrder.Strict, 1));
        Work.Run = (job, _) => job == "blocker" ? throw new IOException("broken") : Task.CompletedTask;
        await DelayAsync("canceled");
        await DelayAsync("kept");
        await SendAsync(mailbox => mailbox.Send(jobs => jobs.Run("blocker")));
        await SendAsync(mailbox => mailbox.CancelMessage("canceled"));
        Assert.Equal("", await PassAsync(2 * Hour));
        Assert.Equal("", await PassAsync(Hour));
        Assert.Equal(["kept"], _cluster.Database.Tables.AllMail.Select(row => row.Message.Label).OfType<string>());

        Work.Run = (_, _) => Task.CompletedTask;
        await _cluster.Background.ChangeAsync(BackgroundAction.Retry, Select(BackgroundState.Failed));

        Assert.Equal("blocker kept", await PassAsync(Hour));
    }

    [Fact]
    public async Task SendAfter_ManyLargeMessagesToOneKey_RunsThemInTheOrderOfTheirTimes()
    {
        await StartDelaysAsync();
        var names = Enumerable.Range(0, 300).Select(number => $"{number}").ToList();
        var large = new string('x', 100_000);
        await SendAsync(mailbox =>
        {
            mailbox.SendAfter(Hour + TimeSpan.FromMinutes(10), jobs => jobs.Run(large));
            foreach (var (index, name) in names.Index().Reverse())
            {
                mailbox.SendAfter(Hour + TimeSpan.FromSeconds(index), jobs => jobs.Run(name), index % 2 == 0 ? name : null);
            }
        });

        await PassAsync(2 * Hour);

        Assert.Equal([.. names, large], Work.Started);
    }

    [Fact]
    public async Task CancelMessage_IsSentAfterTheDueTimeButStillWaits_Wins()
    {
        await StartDelaysAsync();
        await DelayAsync("canceled");
        await _cluster.PauseAsync(Jobs);
        Clock.Advance(2 * Hour);
        await SendAsync(mailbox => mailbox.CancelMessage("canceled"));

        await _cluster.ResumeAsync(Jobs);

        Assert.Equal("", await PassAsync(Hour));
    }

    [Fact]
    public async Task DeleteKey_DelayedMessagesAreStillInTheMailbox_CancelsThem()
    {
        await StartDelaysAsync();
        await _cluster.PauseAsync(Jobs);
        await DelayAsync("canceled");

        await _cluster.Get<IJobs>("a").Delete(thenSchedule: "much later");
        await _cluster.ResumeAsync(Jobs);

        Assert.Equal("", await PassAsync(Hour));
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, "job")]
    public async Task DeleteKey_RunsInAMessage_CancelsTheJobOnlyIfItWasEnqueuedBefore(bool isJobFirst, string expected)
    {
        await StartDelaysAsync();
        Action<IOutgoingMessages> enqueue = messages => messages.Job<IJobs>("a").EnqueueAfter(Hour, jobs => jobs.Run("job"));
        Action<IOutgoingMessages> delete = messages => messages.To<IJobs>("a").Send(jobs => jobs.Delete("much later"));

        await _cluster.SendAsync(isJobFirst ? enqueue + delete : delete + enqueue);

        Assert.Equal(expected, await PassAsync(Hour));
    }

    [Fact]
    public async Task DeleteKey_EarlierMessageHasSentADelayedMessageToItsKey_CancelsItAlthoughItIsBehindTheDeletion()
    {
        await StartDelaysAsync();

        await _cluster.SendAsync(messages =>
        {
            messages.To<IPlanner>("p").Send(planner => planner.PlanLater("own"));
            messages.To<IPlanner>("p").Send(planner => planner.DeleteAndCancel("unrelated"));
            messages.To<IPlanner>("p").SendAfter(Hour, planner => planner.Plan("later", false));
        });

        await PassAsync(Hour);
        Assert.Equal("later", await PassAsync(Hour));
    }

    [Fact]
    public async Task DeleteKey_RunsInAMessage_CancelsOnlyTheDelayedMessagesSentBeforeIt()
    {
        await StartDelaysAsync();

        await SendAsync(mailbox =>
        {
            mailbox.SendAfter(Hour, jobs => jobs.Run("before"));
            mailbox.Send(jobs => jobs.Delete("much later"));
            mailbox.SendAfter(Hour, jobs => jobs.Run("after"));
        });

        Assert.Equal("after", await PassAsync(Hour));
    }

    [Fact]
    public async Task DeleteKey_SameRequestCancelsAMessageInTheMailbox_KeepsOnlyALaterMessageOfThatName()
    {
        await StartDelaysAsync();
        var planner = PauseTarget.Service("planner");
        await _cluster.PauseAsync(planner);
        await _cluster.SendAsync(messages => messages.To<IPlanner>("p").SendAfter(Hour, key => key.Plan("before", false), "plan"));
        await _cluster.SendAsync(messages => messages.To<IPlanner>("q").SendAfter(Hour, key => key.Plan("before", false), "plan"));

        await _cluster.Get<IPlanner>("p").DeleteAndCancel("plan");
        await _cluster.Get<IPlanner>("q").DeleteAndCancel("plan");
        await _cluster.SendAsync(messages => messages.To<IPlanner>("q").SendAfter(Hour, key => key.Plan("after", false), "plan"));
        await _cluster.ResumeAsync(planner);

        await PassAsync(Hour);
        Assert.Equal("after", await PassAsync(Hour));
    }

    [Fact]
    public async Task DueTime_JobRunsLate_IsTheTimeThatTheSenderNamed()
    {
        await StartDelaysAsync();
        var due = Clock.GetUtcNow() + Hour;
        await _cluster.SendAsync(messages => messages.EnqueueAt<IErrands>(due, errands => errands.RecordDueTime()));

        await PassAsync(2 * Hour);

        Assert.Equal($"{due:O}", Assert.Single(Work.Started));
    }

    [Fact]
    public async Task DueMessage_MethodFails_IsRetriedAndParkedWithItsTrace()
    {
        await StartDelaysAsync(jobs => jobs.MessageAttempts = 2);
        Work.Run = (_, _) => throw new IOException("broken");
        ActivityTraceId trace;
        using (var span = new Activity("send") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start())
        {
            trace = span.TraceId;
            await _cluster.SendAsync(messages => messages.To<IJobs>("a").SendAfter(Hour, jobs => jobs.Run("bad")));
        }

        await PassAsync(Hour);
        Assert.Single(await ListAsync(BackgroundState.Retrying));
        await PassAsync(Hour);

        var parked = Assert.Single(await ListAsync(BackgroundState.Failed));
        Assert.Equal(("run", 2), (parked.Method, parked.FailedAttempts));
        Assert.Equal(trace, WorkRow.From(Assert.Single(_cluster.Database.Tables.AllMail)).SenderSpan?.TraceId);
    }

    [Fact]
    public async Task SendAfter_SenderFailsOrReceiverIsDeleted_NeverRuns()
    {
        await StartDelaysAsync();
        await _cluster.Get<IPlanner>("p").Plan("deleted", fails: false);
        await _cluster.WaitUntilIdleAsync();
        await _cluster.Get<IJobs>("a").Delete(thenSchedule: "much later");

        await Assert.ThrowsAsync<MeshException>(() => _cluster.Get<IPlanner>("p").Plan("rolled back", fails: true).AsTask());
        await _cluster.Get<IPlanner>("p").Plan("kept", fails: false);

        Assert.Equal("kept", await PassAsync(Hour));
    }

    [Fact]
    public async Task Reminders_KeyHasADelayedMessage_NeitherShowNorCancelIt()
    {
        await StartDelaysAsync();
        await _cluster.SendAsync(messages => messages.To<IPlanner>("p").SendAfter(Hour, planner => planner.Plan("planned", false), "plan"));
        await _cluster.WaitUntilIdleAsync();

        Assert.Equal(0, await _cluster.Get<IPlanner>("p").CountReminders("$defer:plan"));

        await PassAsync(Hour);
        Assert.Equal("planned", await PassAsync(Hour));
    }

    [Fact]
    public async Task Operator_ListsRunsAndDeletesDelayedMessages_SeesTheRealCalls()
    {
        await StartDelaysAsync();
        await DelayAsync("early");
        await DelayAsync("deleted");

        var items = await ListAsync(BackgroundState.Scheduled);
        Assert.Equal(["""run {"job":"early"}""", """run {"job":"deleted"}"""], items.Select(item => $"{item.Method} {item.Arguments}"));
        Assert.All(items, item => Assert.Equal(Clock.GetUtcNow() + Hour, item.DueAt));
        await _cluster.Background.ChangeAsync(BackgroundAction.Delete, Select(BackgroundState.Scheduled) with { Ids = [items[1].Id] });
        await _cluster.Background.ChangeAsync(BackgroundAction.RunNow, Select(BackgroundState.Scheduled) with { Method = "run" });

        Assert.Equal("early", await PassAsync(TimeSpan.Zero));
        Assert.Equal("early", await PassAsync(Hour));
    }

    [Fact]
    public async Task DeleteQueued_MessageDelayedDuringAPause_KeepsItBecauseItIsScheduled()
    {
        await StartDelaysAsync();
        await _cluster.PauseAsync(Jobs);
        await DelayAsync("later");
        await SendAsync(mailbox => mailbox.Send(jobs => jobs.Run("flood")));
        Assert.Equal(Clock.GetUtcNow() + Hour, Assert.Single(await ListAsync(BackgroundState.Scheduled)).DueAt);

        var result = await _cluster.Background.ChangeAsync(BackgroundAction.Delete, Select(BackgroundState.Queued));
        await _cluster.ResumeAsync(Jobs);

        Assert.Equal(1, result.Changed);
        Assert.Equal("later", await PassAsync(Hour));
    }

    [Theory]
    [InlineData(false, 0, 1)]
    [InlineData(true, 1, 0)]
    public async Task DeleteQueued_RecurringReminderDueDuringAPause_KeepsItByDefault(bool includes, int deleted, int kept)
    {
        await StartDelaysAsync();
        var planner = _cluster.Get<IPlanner>("p");
        await planner.PlanHourly("planned");
        await _cluster.PauseAsync(PauseTarget.Service("planner"));
        await PassAsync(Hour);

        var queued = new BackgroundFilter { Name = "planner", State = BackgroundState.Queued, IncludesBegun = includes };
        var result = await _cluster.Background.ChangeAsync(BackgroundAction.Delete, queued);

        Assert.Equal((deleted, kept), (result.Changed, result.Kept));
        Assert.Equal(kept, await planner.CountReminders("unknown"));
    }

    [Fact]
    public async Task CreatedFrom_MessageWasSentEarlierAndBecameDueLater_DoesNotSelectIt()
    {
        await StartDelaysAsync(jobs => jobs.MessageAttempts = 1);
        Work.Run = (_, _) => throw new IOException("broken");
        await SendAsync(mailbox => mailbox.SendAfter(2 * Hour, jobs => jobs.Run("broken")));
        var failed = Select(BackgroundState.Failed);
        var sentLater = failed with { CreatedFrom = Clock.GetUtcNow() + Hour };

        await PassAsync(2 * Hour);

        Assert.Single((await _cluster.Background.ListAsync(failed)).Items);
        Assert.Empty((await _cluster.Background.ListAsync(sentLater)).Items);
    }

    [Theory]
    [InlineData(BackgroundState.Scheduled, 0)]
    [InlineData(BackgroundState.Failed, 2)]
    public async Task Delete_DelayedMessage_IsSparedByAgeAndSelectedByPeriod(BackgroundState state, int hours)
    {
        await StartDelaysAsync(jobs => jobs.MessageAttempts = 1);
        Work.Run = (_, _) => throw new IOException("broken");
        var start = Clock.GetUtcNow() - Hour;
        await SendAsync(mailbox => mailbox.SendAfter(2 * Hour, jobs => jobs.Run("broken")));
        await PassAsync(hours * Hour);
        var byAge = Select(state) with { CreatedBefore = Clock.GetUtcNow() + Hour };

        Assert.Equal(0, (await _cluster.Background.ChangeAsync(BackgroundAction.Delete, byAge)).Changed);
        Assert.Equal(1, (await _cluster.Background.ChangeAsync(BackgroundAction.Delete, byAge with { CreatedFrom = start })).Changed);
    }

    [Fact]
    public async Task EnqueueAfter_JobsOfAStatelessService_CostNoMemoryAndNoCommitsUntilTheyAreDue()
    {
        await StartDelaysAsync();
        var (node, ids) = (_cluster.Nodes[0].Services, new List<string>());
        await _cluster.SendAsync(messages => ids.AddRange(
            Enumerable.Range(0, 100).Select(number => messages.EnqueueAfter<IErrands>(24 * Hour, errands => errands.Run($"{number}")))));
        await _cluster.SendAsync(messages =>
        {
            ids.AddRange(Enumerable.Range(0, 20).Select(_ => messages.EnqueueAfter<IErrands>(TimeSpan.Zero, errands => errands.Run("x"))));
            ids.Skip(2).ToList().ForEach(messages.CancelJob<IErrands>);
        });
        await _cluster.WaitUntilIdleAsync();
        var commits = CountCommits();
        var scheduled = await _cluster.Background.ListAsync(new() { Name = "errands", State = BackgroundState.Scheduled });
        Assert.Equal(ids.Take(2).Order(StringComparer.Ordinal), scheduled.Items.Select(item => item.Key));

        await PassAsync(8 * Hour);
        var host = node.GetRequiredService<MeshRuntime>().Services.Keyed.Single(keyed => keyed.Definition.Name == "errands");

        // A notification that expires during the jump can leave its key active until the next check for idle keys.
        await AdvanceUntilAsync(TimeSpan.FromSeconds(10), () => host.Activations.IsEmpty);
        Assert.Equal((commits, 0), (CountCommits(), Work.Started.Count));

        await PassAsync(16 * Hour);
        Assert.Equal(["0", "1"], Work.Started.Order(StringComparer.Ordinal));

        long CountCommits() => node.GetRequiredService<StoreHealth>().Commits.All.Sum(entry => entry.Count);
    }

    [Fact]
    public async Task SendAt_EarliestTimeWithoutANotification_Runs()
    {
        await StartDelaysAsync();
        var call = new StoredCall("run", """{"job":"ancient"}"""u8.ToArray()) { Delay = new(DateTimeOffset.MinValue) };

        await _cluster.Database.RunAsync(tables => (tables.Send(call.ToMessage(Key)), true));

        Assert.Equal("ancient", await PassAsync(TimeSpan.Zero));
    }

    [Fact]
    public async Task StoredMethod_CalledDirectly_IsUnknown()
    {
        await StartDelaysAsync();
        await DelayAsync("kept");

        foreach (var method in new[] { StoredCall.CancelMethod, CancellationMethods.Message, CancellationMethods.Key })
        {
            var result = await _cluster.Client.SendAsync("jobs", "a", TypedCall.ToPayload(method, """{"name":"kept"}"""u8));
            Assert.Equal(Reason.UnknownMethod, result.Reason);
        }

        Assert.Equal("kept", await PassAsync(Hour));
    }

    [Fact]
    public void Fake_DelayedMessagesAndJobs_RecordsTheirTimesAndNames()
    {
        var fake = new FakeMessages();

        fake.To<IJobs>("a").SendAfter(Hour, jobs => jobs.Run("x"), "name");
        fake.To<IJobs>("a").CancelMessage("name");
        var id = ((IMessages)fake).EnqueueAt<IErrands>(DateTimeOffset.UnixEpoch, errands => errands.Run("y"));
        ((IMessages)fake).CancelJob<IErrands>(id);

        Assert.Equal(
            [
                """jobs/a run {"job":"x"} after 01:00:00 as name""", "jobs/a cancel name",
                $$"""errands/{{id}} run {"job":"y"} at 1970-01-01 00:00:00Z""", $"errands/{id} cancel",
            ],
            fake.Sent.Select(sent => sent.ToString()));
    }

    [Fact]
    public void Send_BeyondALimit_IsRefusedWithTheRemedy()
    {
        var fake = new FakeMessages();
        var mailbox = fake.To<IJobs>("a");

        AssertRefused(() => mailbox.SendAfter(-Hour, jobs => jobs.Run("x")), "SendAt");
        AssertRefused(() => mailbox.SendAfter(TimeSpan.MaxValue, jobs => jobs.Run("x")), "3650 days");
        AssertRefused(() => mailbox.SendAt(DateTimeOffset.MaxValue, jobs => jobs.Run("x")), "3650 days");
        AssertRefused(() => ((IMessages)fake).CancelJob<IJobs>("17"), "EnqueueAfter");
        var errand = ((IMessages)new FakeMessages()).EnqueueAfter<IErrands>(Hour, errands => errands.Run("x"));
        AssertRefused(() => ((IMessages)fake).CancelJob<IJobs>(errand), "Use the contract");
        foreach (var name in new[] { "", "$job", "a\0", new string('x', 101) })
        {
            AssertRefused(() => mailbox.SendAfter(Hour, jobs => jobs.Run("x"), name), "1 to 100 characters");
            AssertRefused(() => mailbox.CancelMessage(name), "1 to 100 characters");
        }

        Assert.Empty(fake.Sent);

        static void AssertRefused(Action send, string remedy) => Mentions.All(Assert.ThrowsAny<ArgumentException>(send).Message, remedy);
    }

    private static BackgroundFilter Select(BackgroundState state) => new() { Name = "jobs", State = state };

    private async Task StartDelaysAsync(Action<ServiceSettings>? settings = null) => _cluster = await StartAsync(
        mesh => mesh.AddService<IJobs, JobsService>(settings ?? (_ => { }))
            .AddService<IErrands, Errands>().AddService<IPlanner, Planner>());

    private async Task SendAsync(Action<IMailbox<IJobs>> send)
    {
        await _cluster.SendAsync(messages => send(messages.To<IJobs>("a")));
        await _cluster.WaitUntilIdleAsync();
    }

    private Task DelayAsync(string name) => SendAsync(mailbox => mailbox.SendAfter(Hour, jobs => jobs.Run(name), name));

    /// <summary>Moves the clock, and returns the jobs that have finished.</summary>
    private async Task<string> PassAsync(TimeSpan time)
    {
        await _cluster.WaitUntilIdleAsync();
        Clock.Advance(time);
        await _cluster.WaitUntilIdleAsync();
        return string.Join(' ', await _cluster.Get<IJobs>("a").GetFinished());
    }

    private async Task<IReadOnlyList<BackgroundItem>> ListAsync(BackgroundState state) =>
        (await _cluster.Background.ListAsync(Select(state))).Items;

    private MeterListener ListenToCounts(out List<string> counts)
    {
        var (factory, seen) = (_cluster.Nodes[0].Services.GetRequiredService<IMeterFactory>(), counts = []);
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, own) =>
            {
                if (instrument.Name == "mesh.state.delayed.messages" && instrument.Meter.Scope == factory)
                {
                    own.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<long>((_, value, tags, _) => seen.Add($"{tags[0].Value} {tags[1].Value} {value}"));
        listener.Start();
        return listener;
    }

    private sealed class Errands(JobWork work, IMeshOperation operation) : IErrands
    {
        public Task RecordDueTime() => Run($"{operation.DueTime:O}");

        public Task Run(string job)
        {
            work.Started.Enqueue(job);
            return Task.CompletedTask;
        }
    }

    private sealed class Planner(MeshKey key, IState<FinishedJobs> state, IMessages messages, IReminders<IPlanner> reminders) : IPlanner
    {
        public ValueTask Plan(string job, bool fails)
        {
            messages.To<IJobs>("a").SendAfter(Hour, jobs => jobs.Run(job));
            return fails ? throw MeshException.Refused("failed", "The plan has failed.") : default;
        }

        public ValueTask PlanLater(string job)
        {
            messages.To<IPlanner>(key.Value).SendAfter(Hour, planner => planner.Plan(job, false));
            return default;
        }

        public ValueTask PlanHourly(string job)
        {
            reminders.Every("hourly", Hour, planner => planner.Plan(job, false));
            return default;
        }

        public ValueTask DeleteAndCancel(string name)
        {
            state.DeleteKey();
            messages.To<IPlanner>(key.Value).CancelMessage(name);
            return default;
        }

        public ValueTask<int> CountReminders(string canceled) => new(reminders.All.Count + (reminders.Cancel(canceled) ? 1 : 0));
    }
}
