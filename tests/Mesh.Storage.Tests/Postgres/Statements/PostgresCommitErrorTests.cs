using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Commits that are answered with an error of severity ERROR, which a pooler can also send after the server has committed.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresCommitErrorTests(PostgresServer server) : StoreTest(new PostgresTestDatabase(server))
{
    [StoreFact]
    public Task Commit_ConnectionException_IsInDoubt() => AssertFaultAsync(DatabaseFault.InDoubt, "08000", "08003", "08006", "08007", "40003");

    [StoreFact]
    public Task Commit_ErrorThatClosesTheConnection_IsInDoubt() => AssertFaultAsync(DatabaseFault.InDoubt, "08P01", "57P01", "58030", "XX000");

    [StoreFact]
    public Task Commit_ErrorThatOnlyEndsTheTransaction_IsNotInDoubt() => AssertFaultAsync(DatabaseFault.NotReached, "42501", "53100", "P0001");

    private async Task AssertFaultAsync(DatabaseFault expected, params string[] codes)
    {
        var commit = new KeyCommit { Before = await ClaimAsync("anna"), State = Json("1") };
        foreach (var code in codes)
        {
            await Beside.QueryAsync($"""
                create or replace function fail() returns trigger language plpgsql as $$ begin raise 'as asked' using errcode = '{code}'; end $$;
                drop trigger if exists fail on mesh_state;
                create trigger fail before update on mesh_state execute function fail()
                """);

            var exception = await Assert.ThrowsAsync<DatabaseException>(() => Database.CommitAsync([commit]));

            Assert.Equal((code, expected), (code, exception.Fault));
            Mentions.All(exception.Message, "as asked", code);
        }
    }
}
