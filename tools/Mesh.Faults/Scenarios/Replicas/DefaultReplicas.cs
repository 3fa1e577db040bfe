using Mesh.Faults.Databases;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>Creates replicas with the thread pool of an application that calls <c>AddMesh</c>. Nothing restarts them.</summary>
internal static class DefaultReplicas
{
    private const int Replicas = 3;
    private const double FormSeconds = 120;

    /// <summary>Starts a new database and three replicas.</summary>
    /// <param name="context">The run.</param>
    /// <param name="variable">The variable that adds the scenario's services. Its value is the number of the replica.</param>
    /// <param name="getSettings">Returns further HOCON lines for the replica with a number.</param>
    internal static async Task<BacklogStage> StartAsync(
        ScenarioContext context, string variable, Func<int, IEnumerable<string>>? getSettings = null)
    {
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        return await FormAsync(context, database, Prepare(context, Replicas, _ => database.ConnectionString, variable, getSettings));
    }

    /// <summary>Starts a new database and three replicas, each of which reaches the database through its own relay.</summary>
    internal static async Task<(BacklogStage Stage, DatabaseRelay[] Relays)> StartWithRelaysAsync(ScenarioContext context, string variable)
    {
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        DatabaseRelay[] relays =
            [.. Enumerable.Range(0, Replicas).Select(_ => context.DisposeAtEnd(new DatabaseRelay(context.OwnAddress.Host, database.Socket)))];
        return (await FormAsync(context, database, Prepare(context, Replicas, number => relays[number - 1].ConnectionString, variable)), relays);
    }

    /// <summary>Creates replicas without starting them.</summary>
    internal static Cluster Prepare(
        ScenarioContext context, int replicas, Func<int, string> getConnectionString, string variable, Func<int, IEnumerable<string>>? getSettings = null)
    {
        context.IsReplicaMode = true;
        return context.Prepare(replicas, setUp: (setup, number) => (setup with
        {
            Arguments = [.. setup.Arguments, "--config", WriteSettings(context, number, getSettings?.Invoke(number) ?? [])],
            Variables = setup.Variables.SetItem(BacklogServices.Variable, context.Folder).SetItem(variable, $"{number}"),
        }).WithStore(getConnectionString(number)));
    }

    private static async Task<BacklogStage> FormAsync(ScenarioContext context, ScenarioDatabase database, Cluster cluster)
    {
        await Cluster.StartAsync(cluster.Nodes);
        if (await cluster.AgreeWithinAsync(FormSeconds, cluster.Nodes) is null)
        {
            throw new TimeoutException($"The replicas did not form a cluster: {cluster.Seen}");
        }

        return new(context, database, cluster);
    }

    private static string WriteSettings(ScenarioContext context, int replica, IEnumerable<string> lines)
    {
        // Mesh.Node only ever raises the pool's minimum, so this value leaves .NET's default.
        var path = Path.Combine(context.Folder, $"{replica}.conf");
        File.WriteAllLines(path, lines.Append("mesh.node.min-threads = 1"));
        return path;
    }
}
