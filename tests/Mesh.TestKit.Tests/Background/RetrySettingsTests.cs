using System.Text.Json.Nodes;
using Mesh.Configuration;
using Mesh.Storage;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class RetrySettingsTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [MeshService("relay")]
    public interface IRelay
    {
        ValueTask Publish();

        ValueTask RepeatHourly();

        [On<Relayed>]
        ValueTask Forward(Relayed relayed);

        ValueTask Keep(JsonNode value);
    }

    [Theory]
    [InlineData("")]
    [InlineData("mesh.state.store = memory")]
    public async Task Event_UnlimitedAttempts_OutlastsAnOutageAndRespectsTheLongestDelay(string hocon)
    {
        FailFirst(attempts: 13);
        await using var cluster = await StartAsync(
            mesh => mesh.AddService<IRelay, Forwarder>(
                relay => (relay.MessageAttempts, relay.MaxRetryDelay) = (ServiceSettings.UnlimitedAttempts, 2 * Second)),
            hocon);
        var start = Clock.GetUtcNow();

        await cluster.Get<IRelay>("a").Publish();

        await AdvanceUntilAsync(cluster, Second, attempts: 14);
        Assert.InRange(Clock.GetUtcNow() - start, TimeSpan.Zero, TimeSpan.FromMinutes(5)); // doubling delays would take two hours
        Assert.Equal(hocon.Length == 0, IsLogged("Message keeps failing", "relay"));
    }

    [Fact]
    public async Task Message_ReachesItsLimit_IsParked()
    {
        FailFirst(attempts: 100);
        await using var cluster = await StartJobsAsync(jobs => (jobs.MessageAttempts, jobs.MessageOrder) = (3, MessageOrder.Strict));

        await cluster.Get<IJobs>("a").Send("b", ["mail"]);

        await AdvanceUntilAsync(Second, () => IsParked(cluster));
        Assert.Equal(3, Work.Started.Count);
    }

    [Fact]
    public async Task Reminder_ReachesItsLimit_IsParkedAlthoughMessagesHaveNoLimit()
    {
        FailFirst(attempts: 100);
        await using var cluster = await StartJobsAsync(
            jobs => (jobs.ReminderAttempts, jobs.MessageAttempts) = (2, ServiceSettings.UnlimitedAttempts));

        await cluster.Get<IJobs>("a").Schedule("renewal", Second);

        await AdvanceUntilAsync(Second, () => IsParked(cluster));
        Assert.Equal(2, Work.Started.Count);
        Assert.True(IsLogged("Last reminder attempt failed", "'renewal'", "outage"));
    }

    [Fact]
    public async Task RecurringReminder_ReachesItsLimit_SkipsTheOccurrenceAndContinues()
    {
        FailFirst(attempts: 2);
        await using var cluster = await StartAsync(mesh => mesh.AddService<IRelay, Relay>(relay => relay.ReminderAttempts = 2));
        var start = Clock.GetUtcNow();
        await cluster.Get<IRelay>("a").RepeatHourly();

        Clock.Advance(TimeSpan.FromHours(1));
        await AdvanceUntilAsync(cluster, Second, attempts: 2);
        await AdvanceUntilAsync(cluster, TimeSpan.FromMinutes(10), attempts: 3);

        Assert.True(Clock.GetUtcNow() >= start.AddHours(2));
        Assert.True(IsLogged("Reminder occurrence skipped", "'hourly'", "outage"));
        Assert.False(IsParked(cluster));
    }

    [Fact]
    public async Task Settings_MoreAttemptsThanTheStoreCounts_FailTheStart()
    {
        var error = await Assert.ThrowsAsync<MeshConfigurationException>(() => StartJobsAsync(jobs => jobs.MessageAttempts = 100));

        Assert.Contains("unlimited, or a whole number from 1 to 99", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Reminder_ArgumentsTooDeepForTheStore_AreRefusedWhenItIsSet()
    {
        var reminders = new FakeReminders<IRelay>(Clock);

        reminders.Set("fits", Second, relay => relay.Keep(Nest(61)));

        Assert.Throws<ArgumentException>(() => reminders.Set("deep", Second, relay => relay.Keep(Nest(62))));
        Assert.Equal(["fits"], reminders.All.Keys);

        static JsonNode Nest(int depth) => JsonNode.Parse(new string('[', depth) + new string(']', depth))!;
    }

    private static bool IsParked(MeshTestCluster cluster) =>
        cluster.Database.Tables.AllMail.Any(one => one.Message.State == WorkState.Failed);

    private void FailFirst(int attempts) =>
        Work.Run = (_, _) => Work.Started.Count < attempts ? Task.FromException(new IOException("outage")) : Task.CompletedTask;

    private Task AdvanceUntilAsync(MeshTestCluster cluster, TimeSpan step, int attempts) => WaitUntilAsync(async () =>
    {
        await cluster.Settle();
        if (Work.Started.Count >= attempts)
        {
            return true;
        }

        Clock.Advance(step);
        return false;
    });

    public sealed record Relayed(int Number);

    /// <summary>Takes no reminders, so that it also runs without a store.</summary>
    internal class Forwarder(IEvents events, JobWork work) : IRelay
    {
        public ValueTask Publish()
        {
            events.Publish(new Relayed(1));
            return default;
        }

        public virtual ValueTask RepeatHourly() => throw new NotSupportedException();

        public async ValueTask Forward(Relayed relayed)
        {
            var running = work.Run("forward", default);
            work.Started.Enqueue("forward");
            await running;
        }

        public ValueTask Keep(JsonNode value) => Forward(new(0));
    }

    internal sealed class Relay(IEvents events, JobWork work, IReminders<IRelay> reminders) : Forwarder(events, work)
    {
        public override ValueTask RepeatHourly()
        {
            reminders.Every("hourly", TimeSpan.FromHours(1), relay => relay.Keep(new JsonObject()));
            return default;
        }
    }
}
