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
        var cluster = Prepare(context, Replicas, database.ConnectionString, variable, getSettings);
        await Cluster.StartAsync(cluster.Nodes);
        if (await cluster.AgreeWithinAsync(FormSeconds, cluster.Nodes) is null)
        {
            throw new TimeoutException($"The replicas did not form a cluster: {cluster.Seen}");
        }

        return new(context, database, cluster);
    }

    /// <summary>Creates replicas without starting them.</summary>
    internal static Cluster Prepare(
        ScenarioContext context, int replicas, string connectionString, string variable, Func<int, IEnumerable<string>>? getSettings = null)
    {
        context.IsReplicaMode = true;
        return context.Prepare(replicas, setUp: (setup, number) => (setup with
        {
            Arguments = [.. setup.Arguments, "--config", WriteSettings(context, number, getSettings?.Invoke(number) ?? [])],
            Variables = setup.Variables.SetItem(BacklogServices.Variable, context.Folder).SetItem(variable, $"{number}"),
        }).WithStore(connectionString));
    }

    private static string WriteSettings(ScenarioContext context, int replica, IEnumerable<string> lines)
    {
        // Mesh.Node only ever raises the pool's minimum, so this value leaves .NET's default.
        var path = Path.Combine(context.Folder, $"{replica}.conf");
        File.WriteAllLines(path, lines.Append("mesh.node.min-threads = 1"));
        return path;
    }
}
