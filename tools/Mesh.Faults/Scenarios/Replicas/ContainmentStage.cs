using System.Diagnostics;
using System.Text.Json;
using Mesh.Faults.Processes;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Three supervised replicas with <see cref="ContainmentServices"/> and <see cref="BacklogServices"/>, and their database.</summary>
internal sealed class ContainmentStage(ScenarioContext context, BacklogStage backlog, Supervisor supervisor)
{
    private const int Replicas = 3;
    private const double FormSeconds = 120;
    private const double WaitSeconds = 120;

    internal BacklogStage Backlog => backlog;

    internal Cluster Cluster => backlog.Cluster;

    internal Supervisor Supervisor => supervisor;

    /// <summary>Starts a new database and the replicas.</summary>
    /// <param name="context">The run.</param>
    /// <param name="switches">The variables that make the replicas offer further services.</param>
    internal static async Task<ContainmentStage> StartAsync(ScenarioContext context, params string[] switches)
    {
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        context.IsReplicaMode = true;
        var cluster = context.Prepare(Replicas, setUp: (setup, _) => (setup with
        {
            Variables = setup.Variables
                .SetItem(BacklogServices.Variable, context.Folder)
                .SetItem(ContainmentServices.Variable, database.ConnectionString)
                .SetItems(switches.Select(name => KeyValuePair.Create(name, "on")))
                .SetItem("MESH_LOG_FORMAT", "json"),
        }).WithStore(database.ConnectionString));
        await Cluster.StartAsync(cluster.Nodes);
        if (await cluster.AgreeWithinAsync(FormSeconds, cluster.Nodes) is null)
        {
            throw new TimeoutException($"The replicas did not form a cluster: {cluster.Seen}");
        }

        return new(context, new BacklogStage(context, database, cluster), context.Supervise(cluster));
    }

    /// <summary>Creates a caller that waits for each answer, even if a busy replica is slow to report its readiness.</summary>
    internal RepeatingCaller CreateCaller() => new(Cluster.Nodes.Select(node => node.Address.Gateway)) { IsBehindLoadBalancer = true };

    /// <summary>Repeats a call until it has a result.</summary>
    /// <exception cref="InvalidOperationException">The service has refused the call, or has not answered for three minutes.</exception>
    internal static async Task<CallResult> RequireReplyAsync(RepeatingCaller caller, Call call)
    {
        var result = await caller.CallAsync(call);
        return result.IsReplied
            ? result
            : throw new InvalidOperationException($"Failed to call {call.Path}: {result.Code ?? caller.FirstUnwanted}");
    }

    /// <summary>Waits for a condition, and returns whether it became true in time.</summary>
    internal async Task<bool> WaitUntilAsync(double seconds, Func<Task<bool>> condition)
    {
        var watch = Stopwatch.StartNew();
        while (!await condition())
        {
            if (watch.Elapsed.TotalSeconds > seconds)
            {
                return false;
            }

            await context.DelayAsync(0.5);
        }

        return true;
    }

    /// <inheritdoc cref="WaitUntilAsync(double, Func{Task{bool}})"/>
    internal Task<bool> WaitUntilAsync(double seconds, Func<bool> condition) => WaitUntilAsync(seconds, () => Task.FromResult(condition()));

    /// <summary>Waits for a condition that the rest of a scenario depends on.</summary>
    /// <exception cref="TimeoutException">The condition was false for two minutes.</exception>
    internal async Task RequireAsync(string what, Func<Task<bool>> condition)
    {
        if (!await WaitUntilAsync(WaitSeconds, condition))
        {
            throw new TimeoutException($"Waited {WaitSeconds} s for {what}.");
        }
    }

    /// <inheritdoc cref="RequireAsync(string, Func{Task{bool}})"/>
    internal Task RequireAsync(string what, Func<bool> condition) => RequireAsync(what, () => Task.FromResult(condition()));

    /// <summary>Kills a replica, and waits until the supervisor has started it again and it has joined.</summary>
    internal async Task KillAndWaitAsync(FaultyNode node)
    {
        var startedAt = node.StartedAt;
        Signals.TrySend(node.ProcessId, Signal.Kill);
        await WaitForReturnAsync(node, startedAt);
    }

    /// <summary>Stops a replica gracefully, and waits until the supervisor has started it again and it has joined.</summary>
    internal async Task StopAndWaitAsync(FaultyNode node)
    {
        var startedAt = node.StartedAt;
        node.Terminate();
        await WaitForReturnAsync(node, startedAt);
    }

    /// <summary>Stops each replica gracefully, and waits for its return before it stops the next replica.</summary>
    internal async Task DeployAsync()
    {
        foreach (var node in Cluster.Nodes)
        {
            await StopAndWaitAsync(node);
        }
    }

    /// <summary>Counts the instances of a workflow that have completed; null while the database does not answer.</summary>
    internal Task<long?> CountCompletedAsync(string service) => backlog.Database.AskAsync(BacklogStage.CountInstances(service, "Completed"));

    internal void PromiseNoProcessEnded() => context.Promise("no process ends", supervisor.Ended.Count == 0, $"{supervisor.Ended.Count} ended");

    /// <summary>Reads the log events of all replicas. Other output and a line that is still being written are left out.</summary>
    internal IReadOnlyList<LogEvent> ReadLog() =>
    [
        .. Cluster.Nodes
            .SelectMany(node => File.ReadLines(node.OutputPath))
            .Where(line => line.StartsWith("{\"time\"", StringComparison.Ordinal))
            .Select(ParseEvent)
            .OfType<LogEvent>(),
    ];

    private async Task WaitForReturnAsync(FaultyNode node, long startedAt)
    {
        await RequireAsync($"{node.Name} to start again", () => node.StartedAt != startedAt);
        if (await Cluster.AgreeWithinAsync(FormSeconds, Cluster.Nodes) is null)
        {
            throw new TimeoutException($"{node.Name} did not join again: {Cluster.Seen}");
        }
    }

    private static LogEvent? ParseEvent(string line)
    {
        try
        {
            return JsonSerializer.Deserialize<LogEvent>(line, JsonSerializerOptions.Web);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>A line of a node's log in the JSON format.</summary>
internal sealed record LogEvent(DateTimeOffset Time, string Level, int EventId, string Message)
{
    internal bool Mentions(string text) => Message.Contains(text, StringComparison.Ordinal);
}
