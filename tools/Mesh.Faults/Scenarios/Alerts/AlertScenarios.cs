using Mesh.Faults.Databases;
using Mesh.Faults.Monitoring;
using Mesh.Faults.Processes;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Makes true what each alert of <c>samples/Observability</c> is for, and waits until a real Prometheus raises it.</summary>
internal static class AlertScenarios
{
    private const int Nodes = 4; // the last one is no voter
    private const int Callers = 50;

    private static readonly TimeSpan CertificatesLast = TimeSpan.FromDays(90);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Starved = TimeSpan.FromMilliseconds(200);

    internal static Scenario[] All { get; } =
    [
        new("50", "each alert's condition is triggered", Tier.Night, Needs.Network | Needs.Postgres | Needs.Prometheus, RunAsync),
    ];

    private static async Task RunAsync(ScenarioContext context)
    {
        var database = context.DisposeAtEnd(new ScenarioDatabase(Path.Combine(context.Folder, "postgres.log")));
        await database.StartAsync();
        var certificates = ClusterCertificates.Make(
            Path.Combine(context.Folder, "certs"), Enumerable.Range(1, Nodes).Select(number => $"node{number}"), CertificatesLast);
        var settings = Path.Combine(context.Folder, "alerts.conf");
        await ConfigureAsync(settings, holdsReminders: false);
        var cluster = await context.StartAsync(Nodes, setUp: (setup, _) =>
        {
            setup = WorkflowScenarios.WithWorkflows(context, certificates.Apply(setup).WithStore(database.ConnectionString));
            return setup with { Arguments = [.. setup.Arguments, "--config", settings] };
        });
        var prometheus = context.DisposeAtEnd(await PrometheusServer.StartAsync(context.Folder, context.OwnAddress, cluster.Nodes));
        var alerts = new AlertStage(context, cluster, prometheus);
        await alerts.BeginAsync();

        await RaiseErrorsAsync(context, alerts, cluster[1]);
        await RaiseHangAsync(context, alerts, cluster[1]); // its failed requests would also raise the previous alerts
        await RaiseBacklogAsync(alerts, cluster[1]);
        await RaiseMailAsync(context, alerts, cluster[1], database);
        await alerts.RaiseAsync("the database stops", ["MeshStoreLost"], () => database.StopAsync(isCrash: true), database.StartAsync, "store-lost");
        await alerts.RaiseAsync(
            "a certificate is good for ten days",
            ["MeshCertificateEnds"],
            () => Task.FromResult(certificates.IssueNode(cluster[4].Name, TimeSpan.FromDays(10))),
            () => Task.FromResult(certificates.IssueNode(cluster[4].Name, CertificatesLast)));
        await alerts.RaiseAsync(
            "nothing listens at an upstream's address",
            ["MeshUpstreamLost"],
            async () =>
            {
                await alerts.SendAsync(HttpMethod.Put, cluster[1], "/v1/upstreams/shop", """{"check":{"path":"/"}}""");
                await alerts.SendAsync(HttpMethod.Put, cluster[1], "/v1/upstreams/shop/instances/a", $$"""{"address":"http://{{context.OwnAddress.Host}}:9"}""");
            },
            () => alerts.SendAsync(HttpMethod.Delete, cluster[1], "/v1/upstreams/shop", null));
        await RaiseStarvationAsync(context, alerts, cluster[4]);
        await alerts.RaiseAsync(
            "a node is frozen",
            ["MeshNodeDown", "MeshNodeSuspect", "MeshNodeUnreachable"],
            cluster[4].FreezeAsync,
            () => Task.Run(cluster[4].Resume));
        await alerts.RaiseAsync(
            "two of three voters are killed",
            ["MeshVoterMissing", "MeshNoLease", "MeshNodeNotReady"],
            () => alerts.KillAsync(cluster[2], cluster[3]),
            () => Task.CompletedTask);
        await alerts.RaiseAsync(
            "a node leaves while another one hears no gossip",
            ["MeshRingsDisagree", "MeshNodeDrainsTooLong"],
            async () =>
            {
                await context.Network.CutControlAsync(3);
                alerts.Terminate(cluster[4]);
            },
            context.Network.HealAsync);
        await alerts.RaiseAsync(
            "reminders are held, and one is due",
            ["MeshRemindersLate"],
            async () =>
            {
                await alerts.SendAsync(HttpMethod.Post, cluster[1], "/v1/services/cart/a/add", """{"number":1,"keepFor":5}""");
                await alerts.KillAsync([.. cluster.Nodes]);
                await ConfigureAsync(settings, holdsReminders: true);
                alerts.LetRun();
            },
            () => Task.CompletedTask);
        alerts.PromiseAll();
    }

    private static Task ConfigureAsync(string file, bool holdsReminders) => File.WriteAllTextAsync(
        file, $"mesh.tls.reload = 1s\nmesh.state.hold-reminders = {(holdsReminders ? "on" : "off")}\n");

    /// <summary>One request hangs, and the others wait for its key.</summary>
    private static Task RaiseHangAsync(ScenarioContext context, AlertStage alerts, FaultyNode node)
    {
        var callers = context.DisposeAtEnd(
            new ClosedLoop(3, TimeSpan.FromSeconds(1), (_, _) => alerts.TryAsync(HttpMethod.Post, node, "/v1/services/trouble/stuck/hang", "{}")));
        return alerts.RaiseAsync("a method hangs", ["MeshAlarm"], () => Task.Run(() => callers.Start(seed: 1)), callers.EndAsync, "requests-hang");
    }

    /// <summary>Half of all requests fail, more than are tried again.</summary>
    private static Task RaiseErrorsAsync(ScenarioContext context, AlertStage alerts, FaultyNode node)
    {
        var callers = context.DisposeAtEnd(
            new ClosedLoop(Callers, Pause, (_, id) => alerts.TryAsync(HttpMethod.Post, node, $"/v1/services/flaky/{id}", "0")));
        return alerts.RaiseAsync(
            "a service fails every other request",
            ["MeshErrorRatio", "MeshRetryBudgetUsedUp"],
            () => Task.Run(() => callers.Start(seed: 1)),
            callers.EndAsync);
    }

    /// <summary>One tenant starts one more job than its partition of the limit has slots. Each job holds its slot for 100 s.</summary>
    private static Task RaiseBacklogAsync(AlertStage alerts, FaultyNode node)
    {
        const string Pages = """{"input":{"run":1,"tenant":"a"},"pages":{"count":100}}""";
        return alerts.RaiseAsync(
            "a message and a job wait for a minute",
            ["MeshMessageBacklog", "MeshWorkflowBacklog"],
            async () =>
            {
                await alerts.SendAsync(HttpMethod.Post, node, "/v1/services/trouble/a/send", """{"to":"c"}""");
                await CallJobsAsync("add", Pages);
                await CallJobsAsync("add", Pages);
            },
            () => CallJobsAsync("cancel", "{}"));

        Task CallJobsAsync(string method, string body) => Task.WhenAll(Enumerable.Range(0, (PrintJobWorkflow.Concurrency / 4) + 1)
            .Select(job => alerts.SendAsync(HttpMethod.Post, node, $"/v1/services/print-job/{job}/{method}", body)));
    }

    /// <summary>A message's ten tries take eight minutes, so the database says, while it waits for the next one, that nine were made.</summary>
    private static Task RaiseMailAsync(ScenarioContext context, AlertStage alerts, FaultyNode node, ScenarioDatabase database) => alerts.RaiseAsync(
        "a message fails for the tenth time",
        ["MeshMessagesParked"],
        async () =>
        {
            await alerts.SendAsync(HttpMethod.Post, node, "/v1/services/trouble/a/send", """{"to":"b"}""");
            while (await database.AskAsync("select count(*) from mesh_message where service = 'trouble' and state = 'failed'") == 0)
            {
                await database.AskAsync("update mesh_message set failures = 9 where service = 'trouble' and state = 'retrying' and due > now()");
                await context.DelayAsync(0.1);
            }
        },
        () => Task.CompletedTask,
        "messages-parked");

    /// <summary>The node gets no processor time for 300 of each 500 ms.</summary>
    private static Task RaiseStarvationAsync(ScenarioContext context, AlertStage alerts, FaultyNode node)
    {
        var pauses = context.DisposeAtEnd(new ClosedLoop(1, Starved, async (_, _) =>
        {
            await node.FreezeAsync();
            await context.DelayAsync(0.3);
            node.Resume();
        }));
        return alerts.RaiseAsync("a node is starved", ["MeshNodeStarved"], () => Task.Run(() => pauses.Start(seed: 1)), pauses.EndAsync);
    }
}
