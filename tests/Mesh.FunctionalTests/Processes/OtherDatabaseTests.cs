using Mesh.Tests.Support;
using Npgsql;

namespace Mesh.FunctionalTests.Processes;

/// <summary>A node that was given another database than the others.</summary>
public sealed class OtherDatabaseTests(PostgresServer postgres) : IClassFixture<PostgresServer>
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [PostgresFact]
    public async Task Node_WithAnotherDatabase_ExitsAndNamesBothEvenIfVotersHaveNone()
    {
        await using (var source = NpgsqlDataSource.Create(postgres.ConnectionTo("public")))
        await using (var command = source.CreateCommand("create schema other"))
        {
            await command.ExecuteNonQueryAsync();
        }

        using var http = new HttpClient();
        using var alone = new TemporaryFile("mesh.formation.alone = on");
        using var right = new TemporaryFile($"mesh.state.postgres = \"{postgres.ConnectionTo("public")}\"");
        using var wrong = new TemporaryFile($"mesh.state.postgres = \"{postgres.ConnectionTo("other")}\"");
        var seed = NodePorts.Free();
        await using var voter = NodeProcess.Start("node1", seed, [seed], "--config", alone.Path);
        await Eventually.Async(() => voter.IsReadyAsync(http), () => voter.Output, Patience);
        await using var node2 = NodeProcess.StartWithServices("node2", NodePorts.Free(), [seed], "--config", right.Path);
        await Eventually.Async(() => node2.IsReadyAsync(http), () => node2.Output, Patience);

        await using var node3 = NodeProcess.StartWithServices("node3", NodePorts.Free(), [seed], "--config", wrong.Path);

        Assert.Equal(ExitCode.BadConfiguration, await node3.EndedAsync(Patience));
        Assert.Contains("connection string names the database postgres, schema other at ", node3.Output, StringComparison.Ordinal);
        Assert.Contains("it must name the cluster's database, postgres at ", node3.Output, StringComparison.Ordinal);
        await Eventually.Async(async () => (await node2.RingAsync(http, "vault")).Members is ["node2"], () => node2.Output, Patience);
    }
}
