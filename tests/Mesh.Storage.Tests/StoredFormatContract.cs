using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>What earlier releases stored.</summary>
public abstract class StoredFormatContract : StoreTest
{
    private protected StoredFormatContract(TestDatabase database)
        : base(database)
    {
    }

    [StoreFact]
    public async Task WhatRelease060StoredGoesOn()
    {
        var anna = new DurableKey("cart", "anna");
        var cart = """{"lines":{"tea":{"count":2,"cents":450}},"cents":900}""";
        Assert.Equal(cart, Text((await Store.ReadAsync(anna, default)).State));
        Assert.Equal(2, (await Store.ReadAsync(new DurableKey("cart", "ben"), default)).Version);
        Assert.NotNull((await Store.ReadAsync(new DurableKey("cart", "Ännä 𝄞"), default)).State);
        var reply = await Store.FindReplyAsync(Guid.Parse("34fd81e6-036d-57e0-b245-94f597ec3cfb"), default);
        Assert.Equal($"\0{cart}", Text(reply!.Answer));

        var claimed = await Store.ClaimAsync(anna, default);
        var commit = new KeyCommit
        {
            Before = new KeyVersion(anna, claimed.Claim, claimed.Stored.Version),
            State = Json("1"),
            Wake = DateTimeOffset.UnixEpoch,
            Sent = [new OutgoingMessage(anna, "add", Json("2"))],
        };
        Assert.Equal(new CommitResult(CommitOutcome.Committed), await Store.CommitAsync(commit, default));

        Assert.Equal([anna], (await Store.FindDueAsync("cart", null, default, default)).Keys);
        Assert.Equal(anna, Assert.Single((await Store.FindMailAsync("cart", null, default)).Keys).Key);
        Assert.Equal("2", Text(Assert.Single(await TakeBatchAsync(anna)).Body));
    }
}
