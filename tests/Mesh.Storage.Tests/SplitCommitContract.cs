using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>Commits that a test has split, to see what comes of it.</summary>
public abstract class SplitCommitContract : StoreTest
{
    private protected SplitCommitContract(TestDatabase database)
        : base(database)
    {
    }

    [StoreFact]
    public async Task WithoutOneTransactionACommitMayBeStoredByHalf()
    {
        await ReopenAsync(safeguards: StoreSafeguards.All with { OneTransaction = false });
        Assert.Equal(CommitOutcome.Committed, await SendAsync("anna", "1"));
        Assert.Equal(1L, await Beside.QueryAsync("select count(*) from mesh_message"));

        await SendAsync("ben", "{not json");

        Assert.Equal("1", await ReadAsync("ben"));
        Assert.Equal(1L, await Beside.QueryAsync("select count(*) from mesh_message"));
    }

    private async Task<CommitOutcome> SendAsync(string from, string body) => (await Store.CommitAsync(
        new KeyCommit { Before = await ClaimAsync(from), State = Json("1"), Sent = [new OutgoingMessage(Key("carl"), "add", Json(body))] },
        default)).Outcome;
}
