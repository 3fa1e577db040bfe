using System.Diagnostics;
using Mesh.Faults.Databases;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Replicas with <see cref="BacklogServices"/> and their database. Messages and jobs are numbered from 0.</summary>
internal sealed class BacklogStage(ScenarioContext context, ScenarioDatabase database, Cluster cluster)
{
    /// <summary>Counts the messages that are neither handled nor parked.</summary>
    internal const string WaitingMessages = "select count(*) from mesh_message where state <> 'failed'";

    /// <summary>Also works on the table of an earlier release.</summary>
    internal const string AllMessages = "select count(*) from mesh_message";

    internal const int DefaultKeys = 1_000;

    private const int BatchSize = 10_000;
    private const double JoinSeconds = 120;

    private static readonly TimeSpan DefaultTimeLimit = TimeSpan.FromMinutes(12);

    private readonly RunFiles _runs = new(context.Folder);

    internal ScenarioDatabase Database => database;

    internal Cluster Cluster => cluster;

    /// <summary>The container of the node; null if nodes have no memory limit.</summary>
    internal NodeContainer? Container { get; private init; }

    /// <summary>Starts a new database and the first replica.</summary>
    /// <param name="context">The run.</param>
    /// <param name="nodes">The number of replicas, including those that join later.</param>
    /// <param name="release">The release that the replicas run; null for this build.</param>
    /// <param name="mebibytes">The memory limit of a container for the only replica; null for no container.</param>
    internal static async Task<BacklogStage> StartAsync(
        ScenarioContext context, int nodes = 1, string? release = null, int? mebibytes = null)
    {
        var assembly = release is null ? SelfProcess.Assembly : await UpgradeScenarios.BuildAsync(release);
        var database = await ReplicaScenarios.StartDatabaseAsync(context);
        var container = mebibytes is { } limit
            ? context.DisposeAtEnd(new NodeContainer(limit, [.. GetFolders(assembly), database.Host, context.Folder]))
            : null;
        context.IsReplicaMode = true;
        var cluster = context.Prepare(nodes, setUp: (setup, _) => (setup with
        {
            Assembly = assembly,
            Container = container,
            Variables = setup.Variables.SetItem(BacklogServices.Variable, context.Folder),
        }).WithStore(database.ConnectionString));
        var stage = new BacklogStage(context, database, cluster) { Container = container };
        await stage.JoinAsync(cluster[1]);
        return stage;
    }

    /// <summary>Returns the query that counts the instances of a workflow in a phase.</summary>
    internal static string CountInstances(string service, string phase) =>
        $"select count(*) from mesh_state where service = '{service}' and state->>'phase' = '{phase}'";

    /// <summary>Starts a replica, and returns the time until all running replicas were ready.</summary>
    internal async Task<TimeSpan> JoinAsync(FaultyNode node)
    {
        await node.StartAsync();
        return await cluster.AgreeWithinAsync(JoinSeconds, [.. cluster.Running.Union([node])])
            ?? throw new TimeoutException($"{node.Name} did not join: {cluster.Seen}");
    }

    /// <summary>Sends messages to keys that each get at least 20.</summary>
    /// <param name="total">The number of ordinary messages.</param>
    /// <param name="bad">The number of a further message, which follows the first quarter; null for none.</param>
    /// <param name="maxKeys">The maximum number of keys.</param>
    internal Task SendMessagesAsync(int total, int? bad = null, int maxKeys = DefaultKeys) =>
        SendMessagesAsync(total, bad is { } number ? [number] : [], maxKeys);

    /// <summary>Sends messages to keys that each get at least 20.</summary>
    /// <param name="total">The number of ordinary messages.</param>
    /// <param name="bad">The consecutive numbers of further messages, which follow the first quarter.</param>
    /// <param name="maxKeys">The maximum number of keys for ordinary messages.</param>
    internal Task SendMessagesAsync(int total, int[] bad, int maxKeys = DefaultKeys) => SendAsync("sendMessages", total, bad, (first, count) =>
        new { first, count, keys = first <= BacklogServices.LastCulprit ? int.MaxValue : Math.Clamp(total / 20, 1, maxKeys) });

    /// <summary>Starts jobs, whose keys are their numbers.</summary>
    /// <param name="total">The number of ordinary jobs.</param>
    /// <param name="bad">The number of a further job, which follows the first quarter; null for none.</param>
    internal Task StartJobsAsync(int total, int? bad = null) => StartJobsAsync(total, bad is { } number ? [number] : []);

    /// <summary>Starts jobs, whose keys are their numbers.</summary>
    /// <param name="total">The number of ordinary jobs.</param>
    /// <param name="bad">The consecutive numbers of further jobs, which follow the first quarter.</param>
    internal Task StartJobsAsync(int total, int[] bad) => SendAsync("startJobs", total, bad, (first, count) => new { first, count });

    /// <summary>Waits until each message is handled or parked, and each job has ended or is blocked.</summary>
    internal async Task DrainAsync()
    {
        await WaitForCountAsync("waiting messages", WaitingMessages);
        await WaitForCountAsync("unfinished jobs", CountInstances(BacklogServices.Job, "Running"));
    }

    /// <summary>Waits until a count has fallen to a maximum, or until a container's node has ended.</summary>
    /// <exception cref="TimeoutException">The time limit has passed.</exception>
    internal async Task WaitForCountAsync(string what, string query, int maximum = 0)
    {
        var watch = Stopwatch.StartNew();
        long? first = null;
        while (Container is null || cluster[1].IsRunning)
        {
            var askedAt = watch.Elapsed;
            var count = await database.AskAsync(query);
            first ??= count;
            if (count <= maximum)
            {
                return;
            }

            if (watch.Elapsed > (context.For ?? DefaultTimeLimit))
            {
                throw new TimeoutException($"The {what} went from {first:N0} to {count:N0} in {watch.Elapsed.TotalSeconds:0} s.");
            }

            // An expensive count runs less often, so that it takes little from the measured work.
            await context.DelayAsync(Math.Clamp((watch.Elapsed - askedAt).TotalSeconds * 20, 0.2, 15));
        }
    }

    /// <summary>Checks that each ordinary message is in its receiver's state exactly once, and that none is parked.</summary>
    internal async Task CheckMessagesAsync(int total, int expectedParked = 0)
    {
        const string Handled =
            $"select json_array_elements_text(state->'all')::int from mesh_state where service = '{BacklogServices.Receiver}'";
        var sent = $"select generate_series(0, {total - 1})";
        var lost = await database.AskAsync($"select count(*) from ({sent} except all {Handled}) as lost");
        var doubled = await database.AskAsync($"select count(*) from ({Handled} except all {sent}) as doubled");
        var parked = await database.AskAsync(
            "select count(*) from mesh_message where state = 'failed' and coalesce((args->>'number')::int, 0) >= 0");
        context.Promise(
            $"each of {total:N0} messages takes effect once",
            (lost, doubled, parked) == (expectedParked, 0, expectedParked),
            $"{lost} missing, {doubled} doubled, {parked} parked");
    }

    /// <summary>Checks that each instance of a workflow has run its step, and has completed.</summary>
    internal async Task CheckInstancesAsync(string service, int total)
    {
        var completed = await database.AskAsync(CountInstances(service, "Completed"));
        var runs = ReadRuns(service);
        var begun = runs.DistinctBy(run => run.Number).Count();
        context.Promise(
            $"each of {total:N0} instances completes",
            completed == total && begun == total,
            $"{completed:N0} completed, {runs.Count - begun:N0} repeated runs");
    }

    /// <summary>Reads the runs that the processes have begun for a service.</summary>
    internal IReadOnlyList<BacklogRun> ReadRuns(string service) => _runs.Read(service);

    /// <summary>Returns the folders that a node reads. Every release gets <c>replica.conf</c> from this build.</summary>
    private static IEnumerable<string> GetFolders(string assembly) =>
        new[] { assembly, SelfProcess.Assembly }.Distinct().Select(file => Path.GetDirectoryName(file)!);

    private async Task SendAsync(string method, int total, int[] bad, Func<int, int, object> createArguments)
    {
        using var caller = new RepeatingCaller(cluster.Nodes.Select(node => node.Address.Gateway));
        var before = bad.Length == 0 ? 0 : total / 4;
        await SendRangeAsync(0, before);
        if (bad.Length > 0)
        {
            await SendBatchAsync(bad);
        }

        await SendRangeAsync(before, total - before);

        // The batches are sent at once, so that the node handles little before the backlog is complete.
        Task SendRangeAsync(int first, int count) => Task.WhenAll(Enumerable.Range(first, count).Chunk(BatchSize).Select(SendBatchAsync));

        async Task SendBatchAsync(int[] numbers)
        {
            var result = await caller.CallAsync(new("backlog-sender", "any", method, createArguments(numbers[0], numbers.Length)));
            if (!result.IsReplied)
            {
                throw new InvalidOperationException($"Failed to create the backlog: {result.Code ?? caller.FirstUnwanted}");
            }
        }
    }
}
