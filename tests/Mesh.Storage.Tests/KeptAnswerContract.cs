using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>Replies to what messages and reminders have called: they are kept for as long as those may come again.</summary>
public abstract class KeptAnswerContract : StoreTest
{
    private static readonly Guid Call = Guid.Parse("00112233-4455-6677-8899-aabbccddeeff");

    private protected KeptAnswerContract(TestDatabase database)
        : base(database)
    {
    }

    [StoreFact]
    public async Task Answer_ToAMessagesCall_IsKeptUntilTheMessageIsDone()
    {
        var message = await SendAsync();
        await AnswerAsync(new CallOrigin(message.Seq, message.Id));
        await FailAsync(Key("ben"), message, due: null); // parked: people may try it again in a week
        await PassAsync(periods: 5);

        Assert.Equal("-7 ok", await FindAsync());
        Assert.Equal(CommitOutcome.ClaimLost, await AnswerAsync(origin: null)); // the call comes again

        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("ben"), Consumed = [message] }, default);
        await PassAsync(periods: 1);
        Assert.Null(await FindAsync());
    }

    [StoreFact]
    public async Task MoreReplies_OfASharedCommit_AreStoredKeptAndGuardedLikeTheFirst()
    {
        var message = await SendAsync();
        var (first, second, later) = (Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid());
        var kept = new StoredReply(Call, -7, Json("ok")) { Origin = new CallOrigin(message.Seq, message.Id) };

        Assert.Equal(CommitOutcome.Committed, await ShareAsync(first, new(second, 2, Json("two")), kept));
        Assert.Equal("two", Text((await Store.FindReplyAsync(second, default))!.Answer));
        Assert.Equal(CommitOutcome.ClaimLost, await ShareAsync(later, new StoredReply(second, 2, Json("two"))));
        Assert.Equal(
            new[] { first, second, Call }.Order(),
            (await Store.FindReplyIdsAsync([first, later, second, Call], default)).Distinct().Order());

        await PassAsync(periods: 5);
        Assert.Equal([Call], await Store.FindReplyIdsAsync([first, second, Call], default));
        Assert.Equal(CommitOutcome.ClaimLost, await ShareAsync(later, kept));

        async Task<CommitOutcome> ShareAsync(Guid id, params StoredReply[] more) => (await Store.CommitAsync(
            new KeyCommit { Before = await ClaimAsync("card"), Reply = new(id, 1, Json("one")), MoreReplies = more }, default)).Outcome;
    }

    [StoreFact]
    public async Task Answer_ToACallOfAMessageWithoutAnId_IsKeptByItsNumber()
    {
        OutgoingMessage withoutId = new(Key("ben"), "charge", Json("1")); // as schema version 2 has stored it
        await Database.CommitAsync([new KeyCommit { Before = await ClaimAsync("anna"), Sent = [withoutId] }]);
        var message = (await TakeBatchAsync(Key("ben")))[0];
        Assert.Null(message.Id);
        await AnswerAsync(new CallOrigin(message.Seq, null));
        await PassAsync(periods: 5);

        Assert.Equal("-7 ok", await FindAsync());
    }

    [StoreFact]
    public async Task Answer_ToARemindersCall_IsKeptUntilTheReminderIsGone()
    {
        var reminder = Guid.NewGuid();
        var ben = await ClaimAsync("ben");
        await Store.CommitAsync(new KeyCommit { Before = ben, Reminders = Json($$$"""{"charge":{"id":"{{{reminder}}}","tries":3}}""") }, default);
        await Store.NoteReminderAsync(reminder, Key("ben"), $"{reminder}", default);
        await AnswerAsync(new CallOrigin(null, reminder));
        await PassAsync(periods: 5);

        Assert.Equal("-7 ok", await FindAsync());

        var next = Json($$$"""{"charge":{"id":"{{{Guid.NewGuid()}}}"}}"""); // of the same name
        await Store.CommitAsync(new KeyCommit { Before = ben with { Version = 1 }, Reminders = next }, default);
        await PassAsync(periods: 2);
        Assert.Null(await FindAsync());
    }

    [StoreFact]
    public async Task Answer_ToTheLastOfManyRemovedReminders_IsRemoved()
    {
        Guid[] reminders = [.. Enumerable.Range(1, 1_100).Select(number => Guid.Parse($"{number:x32}"))];
        await Task.WhenAll(reminders.Select(reminder => Store.NoteReminderAsync(reminder, Key("ben"), $"{reminder}", default)));
        await AnswerAsync(new CallOrigin(null, reminders[^1]));

        await PassAsync(periods: 2);

        Assert.Null(await FindAsync());
    }

    [StoreFact]
    public async Task Answer_ReminderBecameAMessage_IsKeptUntilTheMessageIsDone()
    {
        var reminder = Guid.NewGuid();
        var ben = await ClaimAsync("ben");
        await Store.CommitAsync(new KeyCommit { Before = ben, Reminders = Json($$$"""{"charge":{"id":"{{{reminder}}}"}}""") }, default);
        await Store.NoteReminderAsync(reminder, Key("ben"), $"{reminder}", default);
        await AnswerAsync(new CallOrigin(null, reminder));
        var parked = new OutgoingMessage(Key("ben"), "charge", Json("1")) { Id = reminder };
        await Store.CommitAsync(new KeyCommit { Before = ben with { Version = 1 }, Sent = [parked] }, default);
        await PassAsync(periods: 5);
        Assert.Equal("-7 ok", await FindAsync());

        var message = (await TakeBatchAsync(Key("ben")))[0].Name;
        Assert.Equal(reminder, message.Id);
        await FailAsync(Key("ben"), message, due: null);
        await PassAsync(periods: 5);
        Assert.Equal("-7 ok", await FindAsync());

        await Store.CommitAsync(new KeyCommit { Before = ben with { Version = 2 }, Consumed = [message] }, default);
        await PassAsync(periods: 2);
        Assert.Null(await FindAsync());
    }

    [StoreFact]
    public async Task Reply_WithoutOriginOrSafeguard_IsKeptForTwoPeriods()
    {
        var isUnsafe = await TryReopenUnsafeAsync(Safeguards.All.Without(Safeguard.KeepRepliesForMessages));
        var message = await SendAsync();
        await AnswerAsync(isUnsafe ? new CallOrigin(message.Seq, message.Id) : null);
        Assert.Equal("-7 ok", await FindAsync());

        await PassAsync(periods: 2);

        Assert.Null(await FindAsync());
    }

    private async Task<MessageName> SendAsync()
    {
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("anna"), Sent = [new OutgoingMessage(Key("ben"), "charge", Json("1"))] }, default);
        return (await TakeBatchAsync(Key("ben")))[0].Name;
    }

    private async Task<CommitOutcome> AnswerAsync(CallOrigin? origin) => (await Store.CommitAsync(
        new KeyCommit
        {
            Before = await ClaimAsync("card"),
            Reply = new StoredReply(Call, -7, Json("ok")) { Origin = origin },
            Sent = [new OutgoingMessage(Key("carl"), "add", Json("1"))],
        },
        default)).Outcome;

    private async Task<string?> FindAsync() => await Store.FindReplyAsync(Call, default) is { } found ? $"{found.Digest} {Text(found.Answer)}" : null;

    private async Task PassAsync(int periods)
    {
        var now = await Database.RemoveOldRepliesAsync(null);
        for (var last = now + periods; now < last;)
        {
            now = await Database.RemoveOldRepliesAsync(now);
        }
    }
}
