using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>A commit whose last statement fails in an SQL database.</summary>
public abstract class SplitCommitContract : StoreTest
{
    private protected SplitCommitContract(TestDatabase database)
        : base(database)
    {
    }

    [StoreFact]
    public async Task Commit_DatabaseRefusesItsMessage_StoresNoState()
    {
        Assert.Equal(CommitOutcome.Committed, await SendAsync("anna", "1"));
        Assert.Equal(1L, await Beside.QueryAsync("select count(*) from mesh_message"));

        Assert.NotEqual(CommitOutcome.Committed, await SendAsync("ben", "{not json"));

        Assert.Null(await ReadAsync("ben"));
        Assert.Equal(1L, await Beside.QueryAsync("select count(*) from mesh_message"));
    }

    private async Task<CommitOutcome> SendAsync(string from, string body) => (await Store.CommitAsync(
        new KeyCommit { Before = await ClaimAsync(from), State = Json("1"), Sent = [new OutgoingMessage(Key("carl"), "add", Json(body))] },
        default)).Outcome;
}
