using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>Starts three replicas with the thread pool of an application that calls <c>AddMesh</c>. Nothing restarts them.</summary>
internal static class DefaultReplicas
{
    private const int Replicas = 3;
    private const double FormSeconds = 120;

    /// <param name="context">The run.</param>
    /// <param name="variable">The variable that adds the scenario's services. Its value is the number of the replica.</param>
    /// <param name="getSettings">Returns further HOCON lines for the replica with a number.</param>
    internal static async Task<BacklogStage> StartAsync(
        ScenarioContext context, string variable, Func<int, IEnumerable<string>>? getSettings = null)
    {
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        context.IsReplicaMode = true;
        var cluster = context.Prepare(Replicas, setUp: (setup, number) => (setup with
        {
            Arguments = [.. setup.Arguments, "--config", WriteSettings(context, number, getSettings?.Invoke(number) ?? [])],
            Variables = setup.Variables.SetItem(BacklogServices.Variable, context.Folder).SetItem(variable, $"{number}"),
        }).WithStore(database.ConnectionString));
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
