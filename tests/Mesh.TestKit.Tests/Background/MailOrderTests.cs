using System.Collections.Immutable;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class MailOrderTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [MeshService("seat")]
    public interface ISeat
    {
        ValueTask NoteAfter(string text, int minutes);

        ValueTask Note(string text);

        [On<Confirmed>]
        ValueTask Confirm(Confirmed confirmed);

        /// <summary>Commits the first reminder together with the message that ends the spinning.</summary>
        ValueTask StartSpinning();

        /// <summary>Sets a reminder for the past, which sets itself again until the key has a note.</summary>
        ValueTask Spin();

        [ReadOnly]
        ValueTask<ImmutableList<string>> Show();
    }

    [Theory]
    [InlineData(0, 0, new int[] { })]
    [InlineData(0, 1, new[] { -1, 1 })]
    [InlineData(0, 2, new[] { 1, -1, 1 })]
    [InlineData(0, 0, new[] { 0 })]
    [InlineData(1, 1, new[] { 0, 1 })]
    [InlineData(MailOrder.MaxRemindersInRow - 1, 0, new[] { 1 })]
    [InlineData(MailOrder.MaxRemindersInRow, 1, new[] { 1 })]
    public void CountBefore_MessagesSentAroundTheDueTime_EndsWithTheLastEarlierMessage(int remindersInRow, int expected, int[] offsets)
    {
        var due = Clock.GetUtcNow().AddTicks(5_000); // IDs have whole milliseconds
        var batch = Array.ConvertAll(offsets, offset => CreateRow(MessageIds.Create(Guid.NewGuid(), due.AddMilliseconds(offset))));

        Assert.Equal(expected, MailOrder.CountBefore(batch, due, due + Minute, remindersInRow));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 1)]
    public void CountBefore_MessageHasNoTime_Alternates(int remindersInRow, int expected) =>
        Assert.Equal(expected, MailOrder.CountBefore([CreateRow(id: null)], Clock.GetUtcNow(), Clock.GetUtcNow(), remindersInRow));

    private static WorkRow CreateRow(Guid? id) => new(new("notes", "a"), new StoredMessage(1, "note", []) { Id = id });

    [Theory]
    [InlineData(1)]
    [InlineData(3 * MailboxBatch.FirstLimit)]
    public async Task Turn_AfterAnOutage_RunsRemindersAndMessagesInTheOrderOfTheirTimes(int backlog)
    {
        var offersSeats = true;
        await using var cluster = await StartAsync(
            mesh => _ = offersSeats ? mesh.AddService<ISeat, SeatService>() : mesh.AddService<IJobs, JobsService>());
        var seat = cluster.Get<ISeat>("a");
        await seat.NoteAfter("release", minutes: 1);
        await seat.NoteAfter("remind", minutes: 2);
        await seat.NoteAfter("archive", minutes: 4);
        offersSeats = false;
        await cluster.StartNode(); // this node only sends
        await cluster.StopNode("node1");
        var confirmations = Enumerable.Repeat("confirm", backlog).ToList();
        await cluster.SendAsync(messages => confirmations.ForEach(text => messages.To<ISeat>("a").Send(one => one.Note(text))));
        Clock.Advance(3 * Minute);
        await cluster.SendAsync(messages => messages.To<ISeat>("a").Send(one => one.Note("late")));
        Clock.Advance(2 * Minute);

        offersSeats = true;
        await cluster.StartNode("node1");
        await cluster.WaitUntilIdleAsync();

        Assert.Equal([.. confirmations, "release", "remind", "late", "archive"], await seat.Show());
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(2, false)]
    public async Task Event_WaitsAtItsTopicUntilAReminderHasRun_WarnsIfItWasPublishedInTime(int publishedAfterMinutes, bool warns)
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<ISeat, SeatService>());
        var seat = cluster.Get<ISeat>("a");
        var published = Clock.GetUtcNow() + (publishedAfterMinutes * Minute);
        await seat.NoteAfter("release", minutes: 1);
        await cluster.SendAsync(messages => messages.Publish("a", new Confirmed("first")));
        await cluster.WaitUntilIdleAsync();
        Clock.Advance(3 * Minute);
        await cluster.WaitUntilIdleAsync();

        // This is the row of an event that has waited in the mailbox of its topic key.
        var topic = new TopicKey("confirmed", "a").ToDurable();
        var waiting = new OutgoingMessage(topic, "publish", """{"value":{"text":"late"}}"""u8.ToArray())
        {
            Id = MessageIds.Create(Guid.NewGuid(), published),
        };
        await cluster.Database.RunAsync(tables => (tables.Send(waiting), true));
        await cluster.SendAsync(messages => messages.Publish("a", new Confirmed("last")));
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(["first", "release", "late", "last"], await seat.Show());
        Assert.Equal(warns, Log.Any(line => line.Contains("Event arrived after a later reminder: seat/a", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Turn_ReminderKeepsSettingItselfForThePast_RunsAMessage()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<ISeat, SeatService>());

        await cluster.Get<ISeat>("a").StartSpinning();
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(["stop"], await cluster.Get<ISeat>("a").Show());
    }

    [MeshTopic("confirmed")]
    public sealed record Confirmed(string Text);

    public sealed record Notes
    {
        public ImmutableList<string> All { get; init; } = [];
    }

    private sealed class SeatService(IState<Notes> state, IReminders<ISeat> reminders, IMessages messages, TimeProvider clock) : ISeat
    {
        public ValueTask NoteAfter(string text, int minutes)
        {
            reminders.Set(text, minutes * Minute, seat => seat.Note(text));
            return default;
        }

        public ValueTask Note(string text)
        {
            state.Value = new() { All = state.Value.All.Add(text) };
            return default;
        }

        public ValueTask Confirm(Confirmed confirmed) => Note(confirmed.Text);

        public ValueTask StartSpinning()
        {
            messages.To<ISeat>("a").Send(seat => seat.Note("stop"));
            return Spin();
        }

        public ValueTask Spin()
        {
            if (state.Value.All.IsEmpty)
            {
                reminders.Set("spin", clock.GetUtcNow() - Minute, seat => seat.Spin());
            }

            return default;
        }

        public ValueTask<ImmutableList<string>> Show() => new(state.Value.All);
    }
}
