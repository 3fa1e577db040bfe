using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>What release 0.9.0 stored: state, a reminder that has failed, and messages that wait, have failed or are parked.</summary>
public abstract class StoredMailFormatContract : StoreTest
{
    private static readonly DateTimeOffset Due = new(2026, 12, 24, 18, 0, 0, TimeSpan.Zero);

    private protected StoredMailFormatContract(TestDatabase database)
        : base(database)
    {
    }

    [StoreFact]
    public async Task WhatRelease090StoredGoesOn()
    {
        var stored = await Store.ReadAsync(Key("anna"), default);
        Assert.Equal("""1 1 {"cents":90,"name":"Ännä"}""", $"{stored.Version} {stored.Shape} {Text(stored.State)}");
        Assert.Contains("""{"rent":{"due":"2026-12-24T18:00:00+00:00","method":"pay",""", Text(stored.Reminders), StringComparison.Ordinal);
        Assert.Equal(["anna", "ben"], (await Database.FindDueAsync("account", DuePlace.First, Due.AddSeconds(3))).Keys.Select(key => key.Key).Order());
        Assert.Equal("\0{}", Text((await Store.FindReplyAsync(Guid.Parse("00112233-4455-6677-8899-aabbccddeeff"), default))!.Answer));

        var parked = Assert.Single(await Store.ListParkedAsync("account"));
        Assert.Equal("""1 {"cents":10} 10""", $"{parked.Message.Seq} {Text(parked.Message.Body)} {parked.Message.Failures}");
        await Store.RetryParkedAsync("account");
        var messages = (await Database.TakeAsync([new(Key("ben"), MailboxBatch.FirstLimit)], Due))[0];
        Assert.Equal([1L, 2, 3], messages.Select(message => message.Seq));
        Assert.All(messages, message => Assert.Null(message.Id)); // what it has called knows it by its number

        var commit = new KeyCommit
        {
            Before = await ClaimAsync("ben"),
            Consumed = [.. messages.Select(message => message.Name)],
            Sent = [new OutgoingMessage(Key("Ännä 𝄞"), "deposit", Json("5"))],
        };
        Assert.Equal(new CommitResult(CommitOutcome.Committed), await Store.CommitAsync(commit, default));
        var last = await TakeBatchAsync(Key("Ännä 𝄞"));
        Assert.Equal([(4L, false), (5, true)], last.Select(message => (message.Seq, message.Id is not null)));
    }
}
