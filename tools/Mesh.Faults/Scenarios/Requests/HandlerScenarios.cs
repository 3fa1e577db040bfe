using System.Net;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Handlers that throw, hang, block, crash, or are overloaded.</summary>
internal static class HandlerScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("24", "a handler throws 100 times", Tier.Change, Needs.Processes, ThrowsAsync),
        new("24b", "a caller retries a request that crashes its node", Tier.Change, Needs.Processes, PoisonAsync) { IsShort = true },
        new("24c", "a handler that fails half the time", Tier.Change, Needs.Processes, FailsHalfAsync),
        new("25", "a handler hangs on a tenth of the requests", Tier.Change, Needs.Processes, HangsAsync),
        new("25b", "a handler blocks its thread", Tier.Change, Needs.Processes, BlocksAsync),
        new("25c", "handlers block every reading thread for 10 s", Tier.Change, Needs.Processes, BlockAllAsync),
        new("26", "a queue of 10 gets ten times its capacity for 60 s", Tier.Change, Needs.Processes, OverloadAsync),
        new("27", "a request, a reply and a header that are too large", Tier.Change, Needs.Processes, TooLargeAsync) { IsShort = true },
        new("27b", "continuous payloads of 1 MB in both directions", Tier.Change, Needs.Processes, LargeBothWaysAsync),
    ];

    private static async Task ThrowsAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo");
        await context.RecordBaselineAsync(cluster);

        var began = Monotonic.Now;
        var throwing = context.Load([cluster[1]], 20, "crash", load => load with { Word = "throw" });
        await context.DelayAsync(5);
        var thrown = await throwing.EndAsync();
        var over = Monotonic.Now;

        var history = await load.EndAsync();
        context.Promise(
            "each exception is reported as handler-failed",
            thrown.Requests.All(one => one.Outcome == OutcomeNames.HandlerFailed), thrown.Failures());
        context.PromiseNoneFailed(history);
        context.ReportFigure("p99 latency of other requests", $"{history.Percentile(0.99, began, over).TotalMilliseconds:0.0} ms, "
            + $"{history.Percentile(0.99, history.From, began).TotalMilliseconds:0.0} ms before");
        await context.CheckAsync(cluster, history);
    }

    private static async Task PoisonAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(5, voters: 5);
        var load = context.Load(cluster.Nodes, 200, "echo");
        await context.RecordBaselineAsync(cluster);

        cluster.Nodes.ToList().ForEach(context.AllowExit);
        var last = new GatewayResponse("none", "-");
        for (var attempt = 1; attempt <= 4 && last.Reason != "poisonous"; attempt++)
        {
            last = await SendAsync(context, cluster[1], "crash", "poison", "999999999 crash", "poison-1");
        }

        await context.DelayAsync(1);
        var crashed = cluster.Nodes.Where(node => !node.IsRunning).ToArray();
        foreach (var node in crashed) // one by one: on one machine, two that start together starve the others
        {
            await node.StartAsync();
        }

        var history = await load.EndAsync();
        context.Promise("the request crashes at most 2 nodes", crashed.Length <= 2, $"{crashed.Length} crashed");
        context.Promise("the request is then rejected as poisonous", last.Reason == "poisonous", $"{last.Outcome} {last.Reason}");
        context.PromiseNoneFailed(history, one => one.Outcome != OutcomeNames.GatewayLost && !LostTwoNodes(one));
        await context.CheckAsync(cluster, history);
    }

    /// <summary>
    /// Whether two nodes ended while they ran this request, as happens with the poisonous one. It is not sent to a third node, and
    /// its outcome reports this.
    /// </summary>
    private static bool LostTwoNodes(RequestRecord one) =>
        one is { Outcome: OutcomeNames.Unknown, Reason: "connection-lost", Attempts: 2 };

    private static async Task FailsHalfAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo");
        await context.RecordBaselineAsync(cluster);

        var flaky = context.Load(cluster.Nodes, 100, "flaky");
        await context.DelayAsync(10);
        var half = await flaky.EndAsync();

        var history = await load.EndAsync();
        context.Promise(
            "each failure is reported as handler-failed",
            half.Failed().All(one => one.Outcome == OutcomeNames.HandlerFailed), half.Failures());
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task HangsAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo");
        await context.RecordBaselineAsync(cluster);

        var hanging = context.Load(
            cluster.Nodes, 100, "hang", load => load with { IdempotentPercent = 0, Deadline = TimeSpan.FromSeconds(5) });
        await context.DelayAsync(context.FullOrShort(120, 20)); // long enough to use up every slot that is not released
        var hung = await hanging.EndAsync();

        var history = await load.EndAsync();
        var wrong = hung.Failed(one => one.Number % 10 != 0);
        context.Promise("only the hanging requests fail", wrong.Count == 0, $"{wrong.Count} others; {hung.Failures()}");
        context.Promise("each hanging request gets an outcome", 5.25, hung.Requests.Max(hung.TookWithoutStalls));
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task BlocksAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo");
        await context.RecordBaselineAsync(cluster);

        var began = Monotonic.Now;
        var blocking = context.Load(cluster.Nodes, 100, "block", load => load with { Deadline = TimeSpan.FromSeconds(5) });
        await context.DelayAsync(30);
        await blocking.EndAsync();

        var history = await load.EndAsync();
        var alarms = cluster.Watch.FalseAlarms(began, cluster.Nodes);
        context.Promise("no node is marked unreachable", alarms == 0, $"{alarms} seen");
        context.PromiseShare("replies to other requests", 99, history.Share(began, Monotonic.Now));
        await context.CheckAsync(cluster, history);
    }

    private static async Task BlockAllAsync(ScenarioContext context)
    {
        const int Blocked = 60; // for each thread that reads a connection, five
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo");
        await context.RecordBaselineAsync(cluster);

        var began = Monotonic.Now;
        var blocking = context.Load(cluster.Nodes, Blocked, "block", load => load with
        {
            Word = "10000",
            Deadline = TimeSpan.FromSeconds(20),
        });
        await context.DelayAsync(1);
        await blocking.EndAsync(); // once all have been answered

        var history = await load.EndAsync();
        var suspected = cluster.Nodes.Sum(node => File.ReadLines(node.OutputPath).Count(line => line.Contains("is Suspect", StringComparison.Ordinal)));
        var alarms = cluster.Watch.FalseAlarms(began, cluster.Nodes);
        context.Promise("no node is suspected", suspected == 0, $"{suspected} times");
        context.Promise("no node is marked unreachable", alarms == 0, $"{alarms} seen");
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task LargeBothWaysAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        await context.RecordBaselineAsync(cluster);

        var began = Monotonic.Now;
        var load = context.Load(cluster.Nodes, 60, "echo", load => load with
        {
            PayloadBytes = 1_000_000,
            Deadline = TimeSpan.FromSeconds(10),
        });
        await context.DelayAsync(20);

        var history = await load.EndAsync();
        var alarms = cluster.Watch.FalseAlarms(began, cluster.Nodes);
        context.Promise("no node is marked unreachable", alarms == 0, $"{alarms} seen");
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task OverloadAsync(ScenarioContext context)
    {
        const int Capacity = 120; // a second: three nodes, two requests at a time, 50 ms each
        var cluster = await context.StartAsync(3);
        await context.RecordBaselineAsync(cluster);

        var began = Monotonic.Now;
        var load = context.Load(cluster.Nodes, Capacity * context.FullOrShort(10, 3), "slow");
        await context.DelayAsync(context.FullOrShort(60, 10));
        var over = Monotonic.Now;
        var history = await load.EndAsync();
        var after = context.Load(cluster.Nodes, 60, "slow");
        await context.DelayAsync(10);
        var calm = await after.EndAsync();

        var perSecond = history.Requests.Count(one => one.IsReplied) / Monotonic.Duration(over - began).TotalSeconds;
        var refused = history.Failed(one => one.Outcome == OutcomeNames.Rejected);
        context.Promise("goodput ≥ 80 %", perSecond >= Capacity * 0.8, $"{perSecond / Capacity * 100:0} %");
        context.Promise("p99 latency of accepted requests is within the deadline", 1, history.Percentile(0.99, began, over));
        context.Promise(
            "p99 latency of refusals",
            0.05, refused.Select(history.TookWithoutStalls).Order().ElementAtOrDefault((int)(refused.Count * 0.99)));
        var alarms = cluster.Watch.FalseAlarms(began, cluster.Nodes);
        context.Promise("no node is marked unreachable", alarms == 0, $"{alarms} seen");
        context.Promise(
            "requests succeed again 5 s after the overload", calm.LastFailure(calm.From) < TimeSpan.FromSeconds(5), calm.Failures());
        await context.CheckAsync(cluster, history);
    }

    private static async Task TooLargeAsync(ScenarioContext context)
    {
        const int TwoMebibytes = 2 << 20;
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo");
        await context.RecordBaselineAsync(cluster);

        var began = Monotonic.Now;
        var request = await SendAsync(context, cluster[1], "echo", "large", new string('x', TwoMebibytes));
        var reply = await SendAsync(context, cluster[1], "large", "large", $"999999998 {TwoMebibytes}");
        var header = await HeaderAsync(context, cluster[1], new string('x', 64 << 10));
        var took = Monotonic.Duration(Monotonic.Now - began);

        var history = await load.EndAsync();
        context.Promise("a request of 2 MiB is rejected", request.Reason == "too-large", $"{request.Outcome} {request.Reason}");
        context.Promise("a reply of 2 MiB fails", reply.Reason == "reply-too-large", $"{reply.Outcome} {reply.Reason}");
        context.Promise("a header of 64 KiB is rejected", header is HttpStatusCode.RequestHeaderFieldsTooLarge, $"{(int)header}");
        context.Promise("all oversized requests get an outcome", 1, took);
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task<GatewayResponse> SendAsync(
        ScenarioContext context, FaultyNode through, string service, string key, string payload, string? id = null)
    {
        using var request = new HttpRequestMessage(
            HttpMethod.Post, new Uri(through.Address.Gateway, $"/v1/services/{service}/{key}"))
        {
            Content = new StringContent(payload),
        };
        if (id is not null)
        {
            request.Headers.Add("Mesh-Request-Id", id);
        }

        try
        {
            using var response = await context.Http.SendAsync(request);
            return await GatewayResponse.OfAsync(response, CancellationToken.None);
        }
        catch (Exception fault) when (HttpFaults.IsUnanswered(fault))
        {
            return new(OutcomeNames.GatewayLost, "-");
        }
    }

    private static async Task<HttpStatusCode> HeaderAsync(ScenarioContext context, FaultyNode through, string value)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(through.Address.Gateway, "/health/live"));
        request.Headers.Add("X-Large", value);
        using var response = await context.Http.SendAsync(request);
        return response.StatusCode;
    }
}
