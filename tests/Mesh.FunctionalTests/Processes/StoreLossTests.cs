using System.Net;
using System.Text.Json;
using Mesh.Tests.Support;
using Npgsql;

namespace Mesh.FunctionalTests.Processes;

/// <summary>Nodes whose database is away, or not accepting writes.</summary>
public sealed class StoreLossTests(PostgresServer postgres) : IClassFixture<PostgresServer>
{
    private const int Keys = 12;

    [PostgresFact]
    public async Task ANodeThatAloneLostTheStoreLeavesAndOthersServeItsKeys()
    {
        using var wire = new DatabaseWire(postgres.SocketDirectory);
        await LeavesAsync($"Host=127.0.0.1;Port={wire.Port}", () =>
        {
            wire.Cut();
            return Task.CompletedTask;
        });
    }

    [PostgresFact]
    public async Task Node_DatabaseRefusesItsWrites_LeavesTheCluster()
    {
        var reader = await MakeRoleAsync();
        await LeavesAsync($"Username={reader}", () => MakeReadOnlyAsync(reader));
    }

    [PostgresFact]
    public async Task WhereNoNodeCanWriteTheyStayAndSaySo()
    {
        var role = await MakeRoleAsync();
        using var http = new HttpClient();
        using var settings = new TemporaryFile($"mesh.state.postgres = \"{await MakeDatabaseAsync()};Username={role}\"\nmesh.formation.alone = on");
        var ports = NodePorts.Free();
        await using var node = NodeProcess.StartWithServices("node1", ports, [ports], "--config", settings.Path);
        await Eventually.Async(() => node.IsReadyAsync(http), () => node.Output, Patience);
        await StatusAsync(node, 0);

        await MakeReadOnlyAsync(role);

        await StatusAsync(node, 1, "This node", "cannot write to its state store");
        using var ready = await http.GetAsync(new Uri(node.Gateway, "/health/ready"));
        Assert.Equal(HttpStatusCode.OK, ready.StatusCode); // no other node does better
        var check = JsonElement.Parse(await ready.Content.ReadAsStringAsync()).GetProperty("checks").EnumerateArray().Last();
        Assert.Equal("warn", check.GetProperty("status").GetString());
        Mentions.All(check.GetProperty("reason").GetString(), "not accepting writes", "PostgreSQL", "cannot execute");
        Assert.Matches("(?m)^mesh_state_store_up(\\{.*\\})? 0", await http.GetStringAsync(new Uri(node.Gateway, "/metrics")));

        await QueryAsync($"alter role {role} reset default_transaction_read_only");
        await QueryAsync($"select pg_terminate_backend(pid, 30000) from pg_stat_activity where usename = '{role}'");
        await StatusAsync(node, 0);
    }

    [PostgresFact]
    public async Task ANodeWhoseDatabaseIsMadeLaterLivesAndSaysWhatItWaitsFor()
    {
        var name = $"late_{Guid.NewGuid():N}";
        using var http = new HttpClient();
        using var settings = new TemporaryFile(
            $"mesh.state.postgres = \"Host={postgres.SocketDirectory};Username=mesh;Database={name}\"\nmesh.formation.alone = on");
        var ports = NodePorts.Free();
        await using var node = NodeProcess.StartWithServices("node1", ports, [ports], "--config", settings.Path);
        await Eventually.Async(() => AnswersAsync(http, node, "/health/live"), () => node.Output, Patience);

        await StatusAsync(node, 1, "not in a cluster", "waiting for the state store", $"database \"{name}\" does not exist");
        Assert.False(await node.IsReadyAsync(http));
        await QueryAsync($"create database {name}");
        await Eventually.Async(() => node.IsReadyAsync(http), () => node.Output, Patience);
    }

    /// <summary>Waits for a status: on a busy machine, a first try of the store ends by its time limit.</summary>
    private static Task StatusAsync(NodeProcess node, int exitCode, params string[] error)
    {
        ClientRun? status = null;
        return Eventually.Async(
            async () => (status = await ClientRun.Of($"{node.Pbm} cluster status")).ExitCode == exitCode
                && (error is [] || Mentions.Has(status.Error, error)),
            () => $"{status}",
            Patience);
    }

    private static async Task<bool> AnswersAsync(HttpClient http, NodeProcess node, string path)
    {
        try
        {
            using var answer = await http.GetAsync(new Uri(node.Gateway, path));
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false; // it is not listening yet
        }
    }

    private async Task<string> MakeDatabaseAsync()
    {
        var name = $"test_{Guid.NewGuid():N}";
        await QueryAsync($"create database {name}");
        return $"Host={postgres.SocketDirectory};Username=mesh;Database={name}";
    }

    private async Task<string> MakeRoleAsync()
    {
        var role = $"role_{Guid.NewGuid():N}";
        await QueryAsync($"create role {role} superuser login");
        return role;
    }

    /// <summary>Makes the database of a role what a replica is, also for connections that are open.</summary>
    private async Task MakeReadOnlyAsync(string role)
    {
        await QueryAsync($"alter role {role} set default_transaction_read_only = on");
        await QueryAsync($"select pg_terminate_backend(pid, 30000) from pg_stat_activity where usename = '{role}'");
    }

    private async Task QueryAsync(string sql)
    {
        await using var source = NpgsqlDataSource.Create(postgres.ConnectionTo("public"));
        await using var command = source.CreateCommand(sql);
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>Checks that the second of two nodes leaves once its database is lost, and that nothing else is.</summary>
    /// <param name="connection">How it reaches the database.</param>
    /// <param name="lose">Makes it lose that.</param>
    private async Task LeavesAsync(string connection, Func<Task> lose)
    {
        var direct = await MakeDatabaseAsync();
        using var http = new HttpClient { DefaultRequestHeaders = { { "Mesh-Deadline-Ms", "30000" } } };
        using var near = new TemporaryFile($"mesh.state.postgres = \"{direct}\"\nmesh.formation.alone = on");
        using var far = new TemporaryFile(
            $"mesh.state.postgres = \"{direct};{connection}\"\nmesh.drain.announce = 0ms");
        var (one, two) = (NodePorts.Free(), NodePorts.Free());
        await using var node1 = NodeProcess.StartWithServices("node1", one, [one], "--config", near.Path);
        await Eventually.Async(() => node1.IsReadyAsync(http), () => node1.Output, Patience);
        await using var node2 = NodeProcess.StartWithServices("node2", two, [one], "--config", far.Path);
        await Eventually.Async(
            async () => await node2.IsReadyAsync(http) && (await node1.RingAsync(http, "vault")).Members.Length == 2, () => node2.Output, Patience);
        await using var load = new VaultLoad(http, node1.Gateway, Keys);
        load.Start();
        await Eventually.Async(() => load.Acknowledged > 300, () => $"{load.Acknowledged}: {load.Failed.FirstOrDefault()}", Patience);

        await lose();

        var why = "";
        await Eventually.Async(
            async () =>
            {
                using var ready = await http.GetAsync(new Uri(node2.Gateway, "/health/ready"));
                why = await ready.Content.ReadAsStringAsync();
                return Mentions.Has(why, "cannot write to the state store", "other nodes can");
            },
            () => why,
            Patience);
        Assert.Equal(ExitCode.Removed, await node2.EndedAsync(Patience));
        await load.StopAsync();
        Assert.Empty(await load.WrongAsync(node1.Gateway));
        await Eventually.Async(async () => (await node1.RingAsync(http, "vault")).Members is ["node1"], () => node1.Output, Patience);
    }
}
