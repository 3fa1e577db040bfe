using Mesh.Storage.Postgres;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

public sealed class PostgresFaultsTests
{
    [Fact]
    public void WhatOneServerSaysTwiceIsSaidOnce()
    {
        var anew = PostgresFaults.Recreated(new DatabaseId(Guid.Empty, "mesh at db:5432"));

        Assert.Same(anew, PostgresFaults.ExplainConnecting(PostgresFaults.OfServers([Refused(anew)])));
    }

    [Fact]
    public void ADatabaseThatWasMadeAnewIsNamedAlsoIfAnotherServerIsAway()
    {
        var anew = PostgresFaults.Recreated(new DatabaseId(Guid.Empty, "mesh at db:5432"));
        var away = new TimeoutException("the connection attempt timed out after 11 s");

        Assert.Same(anew, PostgresFaults.ExplainConnecting(PostgresFaults.OfServers([away, Refused(anew)])));
    }

    [Fact]
    public void AServerThatIsTooSlowIsSaidToBe() =>
        Assert.Equal("PostgreSQL is unreachable: the server did not answer in time", PostgresFaults.ExplainConnecting(new TaskCanceledException()).Message);

    [Fact]
    public void Explain_DiskIsFull_AdvisesToFreeSpace()
    {
        var error = new PostgresException("could not extend file", "ERROR", "ERROR", PostgresErrorCodes.DiskFull);

        Mentions.All(PostgresFaults.Explain(error, isConnectionOpen: false).Message, "could not extend file", "Free disk space");
    }

    /// <summary>What Npgsql throws if it could open connections, and neither was accepted.</summary>
    private static NpgsqlException Refused(DatabaseException reason) => new(
        "Unable to connect to a suitable host. Check inner exception for more details.",
        new AggregateException(new NpgsqlException(reason.Message, reason), new NpgsqlException(reason.Message, reason)));
}
