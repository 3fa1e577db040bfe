using System.Globalization;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>
/// One of three nodes rejects the others' certificates, or they reject its certificate. Open connections continue, so that
/// nothing shows until a healthy node restarts. The two can't connect then, and the cluster has to decide which of them to
/// remove.
/// </summary>
internal static class CertificateScenarios
{
    private const string Ready = "ready again";
    private const double ReadyWithin = 60;

    /// <summary>Longer than a node keeps running without a lease, and longer than the cluster takes to remove a node.</summary>
    private const double Settling = 20;

    /// <summary>Long enough for node3 to join, also on a busy machine.</summary>
    private static readonly TimeSpan LeftAtStart = TimeSpan.FromSeconds(40);

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);

    internal static Scenario[] All { get; } =
    [
        new("31", "one node's certificate expires, then the other nodes restart", Tier.Change, Needs.Processes, CertificateEndsAsync),
        new("31b", "one node's clock jumps 36 h, then the other nodes restart", Tier.Change, Needs.Compiler, ClockJumpsAsync),
    ];

    private static async Task CertificateEndsAsync(ScenarioContext context)
    {
        var certificates = ClusterCertificates.Make(Path.Combine(context.Folder, "certs"), ["node1", "node2", "node3"]);
        var cluster = context.Prepare(3, setUp: (setup, _) => certificates.Apply(setup));
        await Cluster.StartAsync(cluster[1], cluster[2]);
        await cluster.AgreeWithinAsync(ReadyWithin, [cluster[1], cluster[2]]);
        var end = certificates.IssueNode(cluster[3].Name, LeftAtStart);
        await cluster[3].StartAsync();
        await FormAsync(context, cluster);
        context.Promise(
            "the cluster forms before the certificate expires", LeftUntil(end) > 0, $"the certificate expired on {end.UtcDateTime:u}");

        await RestartOthersAsync(context, cluster, () => context.DelayAsync(Math.Max(0, LeftUntil(end)) + 2), NamesExpiry, NamesExpiry);

        bool NamesExpiry(string line) =>
            line.Contains("certificate", StringComparison.OrdinalIgnoreCase)
            && (line.Contains("ended", StringComparison.Ordinal) || line.Contains("expired", StringComparison.Ordinal))
            && line.Contains(end.UtcDateTime.ToString("u", CultureInfo.InvariantCulture), StringComparison.Ordinal);
    }

    /// <summary>
    /// The certificates of the others last for a day, and node3's own for two. By its clock theirs have expired and its own has
    /// not, so that its own certificate does not reveal the fault.
    /// </summary>
    private static async Task ClockJumpsAsync(ScenarioContext context)
    {
        var certificates = ClusterCertificates.Make(Path.Combine(context.Folder, "certs"), ["node1", "node2", "node3"]);
        certificates.IssueNode("node1", TimeSpan.FromDays(1));
        certificates.IssueNode("node2", TimeSpan.FromDays(1));
        var clock = (await MovableClock.MakeAsync(context.Folder)).Single();
        var cluster = context.Prepare(
            3, setUp: (setup, number) => certificates.Apply(setup) with { Clock = number == 3 ? clock : null });
        await Cluster.StartAsync(cluster.Nodes);
        await FormAsync(context, cluster);

        await RestartOthersAsync(
            context,
            cluster,
            () =>
            {
                clock.Move(TimeSpan.FromHours(36));
                return Task.CompletedTask;
            },
            line => line.Contains("clock", StringComparison.OrdinalIgnoreCase),
            line => line.Contains("certificate", StringComparison.OrdinalIgnoreCase));
    }

    private static async Task FormAsync(ScenarioContext context, Cluster cluster)
    {
        var formed = await cluster.AgreeWithinAsync(ReadyWithin, cluster.Nodes);
        context.Promise("the cluster forms", formed is not null, cluster.Seen);
        await cluster.WarmUpAsync();
    }

    /// <summary>Causes the fault, then restarts node2 and node1. Each must be ready before the next one restarts.</summary>
    /// <param name="context">The scenario's context.</param>
    /// <param name="cluster">Three nodes; the fault hits node3.</param>
    /// <param name="breakAsync">Causes the fault.</param>
    /// <param name="namesCause">Whether the last line that node3 writes names the cause.</param>
    /// <param name="namesRefusal">Whether a line about node3 in another node's log names the cause, as far as that node can know
    /// it.</param>
    private static async Task RestartOthersAsync(
        ScenarioContext context, Cluster cluster, Func<Task> breakAsync, Func<string, bool> namesCause, Func<string, bool> namesRefusal)
    {
        FaultyNode[] healthy = [cluster[2], cluster[1]];
        var load = context.Load(cluster.Nodes, 200, "echo,counter", load => load with { Deadline = TimeSpan.FromSeconds(5) });
        await context.DelayAsync(context.FullOrShort(5, 2));
        context.AllowExit(cluster[3]);
        await breakAsync();

        var restarts = new List<string>();
        foreach (var node in healthy.TakeWhile(_ => restarts.TrueForAll(IsReady) && healthy.All(node => node.IsRunning)))
        {
            restarts.Add(await RestartAsync(node, healthy));
            await context.DelayAsync(Settling);
        }

        if (!healthy.All(node => node.IsRunning))
        {
            await context.DelayAsync(Settling); // shows what happens to the other one
        }

        var ring = await cluster.AgreeWithinAsync(Settling, healthy);
        var seen = cluster.Seen;
        var history = await load.EndAsync();
        context.Promise(
            "each restarted node is ready before the next restart",
            restarts.Count == healthy.Length && restarts.TrueForAll(IsReady), string.Join("; ", restarts));
        context.Promise("no healthy node exits", healthy.All(node => node.IsRunning), string.Join("; ", cluster.Nodes.Select(StateOf)));
        context.Promise("the healthy nodes form one cluster without node3", ring is not null, seen);
        PromiseLogged(
            context, "node3 exits, and its last log line gives the reason",
            LastLine(cluster[3]) is { } word && namesCause(word) ? word : null);
        PromiseLogged(context, "a healthy node logs why node3 is excluded", healthy.SelectMany(node => File.ReadLines(node.OutputPath))
            .LastOrDefault(line => line.Contains(cluster[3].Name, StringComparison.Ordinal) && namesRefusal(line)));

        // Requests that node3's gateway loses as it ends do not count, as in the scenarios that kill a node.
        var gateway = cluster[3].Address.Gateway.Authority;
        context.PromiseNoneFailed(history, one => one.Service == "echo" && !(one.Outcome == OutcomeNames.GatewayLost && one.Gateway == gateway));
        context.Promise("counters answer again", 15, history.LastFailure(cluster[1].StartedAt, one => one.Service == "counter"));
        context.ReportFigure("failed counter requests", history.Failures(one => one.Service == "counter"));
        context.PromiseStrict(await context.CheckAsync(cluster, history));
    }

    /// <summary>Stops a node by SIGTERM, starts it again, and waits until it is ready and on one ring with the other.</summary>
    private static async Task<string> RestartAsync(FaultyNode node, FaultyNode[] healthy)
    {
        if (!node.IsRunning)
        {
            return $"{node.Name} had exited with code {node.ExitCode}";
        }

        node.Terminate();
        if (!await node.EndsWithinAsync(TimeSpan.FromSeconds(30)) || node.ExitCode != 0)
        {
            return $"{node.Name} did not leave: {StateOf(node)}";
        }

        await node.StartAsync();
        while (Monotonic.Duration(Monotonic.Now - node.StartedAt).TotalSeconds < ReadyWithin && node.IsRunning)
        {
            var ring = await node.RingAsync();
            if (ring is not null && healthy.All(one => ring.Members.Contains(one.Name)) && await node.IsReadyAsync())
            {
                return $"{node.Name} {Ready}";
            }

            await Task.Delay(Look);
        }

        return $"{node.Name} was not ready: {StateOf(node)}";
    }

    private static double LeftUntil(DateTimeOffset end) => (end - TimeProvider.System.GetUtcNow()).TotalSeconds;

    private static bool IsReady(string restart) => restart.EndsWith(Ready, StringComparison.Ordinal);

    private static void PromiseLogged(ScenarioContext context, string what, string? line) =>
        context.Promise(what, line is not null, line ?? "it does not");

    private static string StateOf(FaultyNode node) =>
        node.IsRunning ? $"{node.Name} runs" : $"{node.Name} exited with code {node.ExitCode}";

    /// <summary>The line in which a process explains why it ends, which begins with its name; null while it runs.</summary>
    private static string? LastLine(FaultyNode node) =>
        node.IsRunning ? null : File.ReadLines(node.OutputPath).LastOrDefault(line => line.StartsWith($"{node.Name}: ", StringComparison.Ordinal));
}
