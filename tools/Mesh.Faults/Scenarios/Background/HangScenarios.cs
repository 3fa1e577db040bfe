using System.Diagnostics;
using System.Text.Json;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Work that never returns, while no caller waits for it.</summary>
internal static class HangScenarios
{
    /// <summary>The first number that hangs. It is long enough to be found in a log.</summary>
    private const int FirstHung = -7_000_100;

    /// <summary>The default <c>background-limit</c> of a stateless service.</summary>
    private const int SlotsPerReplica = 16;

    /// <summary>Twice the slots of all replicas, because the keys are not spread evenly.</summary>
    private const int HungWebhooks = 96;

    private const int HealthyKeys = 30;

    /// <summary>A replica frees its slots about every 8 s, and may have four times as many hung messages as slots.</summary>
    private const double ProgressSeconds = 45;

    /// <summary>The timeout, the default of <c>abandon-after</c>, and time for a slow machine.</summary>
    private const double AbandonSeconds = 90;

    private static readonly string[] StoredServices = [StuckServices.Message, StuckServices.Reminder, StuckServices.Call];
    private static readonly string[] BackgroundServices = [StuckServices.Webhook, StuckServices.Message, StuckServices.Reminder, StuckServices.Job];
    private static readonly string[] AllServices = [.. BackgroundServices, StuckServices.Call];

    internal static Scenario[] All { get; } = [new("66", "three replicas: work never returns", Tier.Night, Needs.Postgres, RunAsync)];

    private static async Task RunAsync(ScenarioContext context)
    {
        var stage = await ContainmentStage.StartAsync(context);
        using var caller = stage.CreateCaller();
        if (await RunHealthyWorkAsync(stage, caller, first: 0) is { } idle)
        {
            throw new TimeoutException($"The work before the hangs did not run: {idle}");
        }

        await HangAsync(context, stage, caller);
        var sinceHang = Stopwatch.StartNew();
        var alarms = WatchAlarmsAsync(stage);
        var stalled = await RunHealthyWorkAsync(stage, caller, first: HealthyKeys);
        context.Promise($"other work runs within {ProgressSeconds} s", stalled is null, stalled ?? "yes");

        var alarmed = await alarms;
        await stage.WaitUntilAsync(AbandonSeconds - sinceHang.Elapsed.TotalSeconds, () => FindLoggedServices(stage).Count == AllServices.Length);
        PromiseForEach(context, "the log names a hung key", AllServices, FindLoggedServices(stage));
        PromiseForEach(context, "the alarm for hung work is raised", AllServices, alarmed);

        var answering = new HashSet<string>();
        await stage.WaitUntilAsync(AbandonSeconds - sinceHang.Elapsed.TotalSeconds, async () =>
        {
            var results = await Task.WhenAll(StoredServices.Except(answering).Select(async service =>
                (Service: service, Result: await caller.CallAsync(CreateShortCall(service, number: 0)))));
            answering.UnionWith(results.Where(call => call.Result.IsReplied).Select(call => call.Service));
            return answering.Count == StoredServices.Length;
        });
        PromiseForEach(context, "the hung stored key answers again", StoredServices, answering);
        if (answering.Count == StoredServices.Length)
        {
            context.ReportFigure("time until the stored keys answer", sinceHang.Elapsed);
            await CheckRetriesAsync(context, stage);
        }

        stage.PromiseNoProcessEnded();
    }

    /// <summary>Sends work that does not hang to each service, and returns what has not run; null if all of it has.</summary>
    private static async Task<string?> RunHealthyWorkAsync(ContainmentStage stage, RepeatingCaller caller, int first)
    {
        await Task.WhenAll(AllServices.Select(service => SendAsync(caller, service, first, HealthyKeys)));
        return await stage.WaitUntilAsync(ProgressSeconds, () => AllServices.All(service => CountBegun(service) == HealthyKeys))
            ? null
            : string.Join(", ", AllServices.Select(service => $"{service} {CountBegun(service)} of {HealthyKeys}"));

        int CountBegun(string service) => stage.Backlog.ReadRuns(service).Where(run => run.Number >= first).DistinctBy(run => run.Number).Count();
    }

    /// <summary>Returns once each kind of work hangs, the stateless service has no free slot, and the call's caller has given up.</summary>
    private static async Task HangAsync(ScenarioContext context, ContainmentStage stage, RepeatingCaller caller)
    {
        await Task.WhenAll(BackgroundServices.Select(service => SendAsync(caller, service, FirstHung, CountHungKeys(service))));
        var hasBegun = await stage.WaitUntilAsync(ProgressSeconds, async () =>
        {
            if (!Hangs(StuckServices.Call))
            {
                await caller.CallAsync(CreateShortCall(StuckServices.Call, FirstHung));
            }

            var webhooks = stage.Backlog.ReadRuns(StuckServices.Webhook).Where(run => run.Number < 0).ToLookup(run => run.Node);
            return AllServices.All(Hangs) && stage.Cluster.Nodes.All(node => webhooks[node.Name].Count() >= SlotsPerReplica);
        });
        context.Promise("each kind of work hangs, and the stateless messages take all slots", hasBegun, hasBegun ? "yes" : "no");

        bool Hangs(string service) => stage.Backlog.ReadRuns(service).Any(run => run.Number < 0);
    }

    /// <summary>Returns the services that an alarm for hung work has named.</summary>
    private static async Task<HashSet<string>> WatchAlarmsAsync(ContainmentStage stage)
    {
        var named = new HashSet<string>();
        await stage.WaitUntilAsync(AbandonSeconds, async () =>
        {
            var answers = await Task.WhenAll(stage.Cluster.Nodes.Select(node => node.GetJsonAsync("/v1/members")));
            named.UnionWith(answers.OfType<JsonElement>()
                .SelectMany(answer => answer.GetProperty("alarms").EnumerateArray())
                .Where(alarm => alarm.GetProperty("kind").ValueEquals("requests-hang"))
                .SelectMany(alarm => AllServices.Where(service => alarm.GetRawText().Contains(service, StringComparison.Ordinal))));
            return named.Count == AllServices.Length;
        });
        return named;
    }

    /// <summary>Returns the services that a warning or an error names together with a hung key.</summary>
    private static HashSet<string> FindLoggedServices(ContainmentStage stage)
    {
        var log = stage.ReadLog().Where(line => line.Level is "warn" or "error").ToList();
        return
        [
            .. AllServices.Where(service => log.Any(line =>
                line.Mentions(service) && Enumerable.Range(FirstHung, CountHungKeys(service)).Any(key => line.Mentions($"{key}")))),
        ];
    }

    /// <summary>Checks that the hung background work was retried, and that no hung run has changed a state.</summary>
    private static async Task CheckRetriesAsync(ScenarioContext context, ContainmentStage stage)
    {
        await stage.WaitUntilAsync(ProgressSeconds, async () => (await FindFinishedAsync()).Count == AllServices.Length);
        PromiseForEach(context, "a retry takes effect once, and a hung run never does", AllServices, await FindFinishedAsync());
        await Mailboxes.PromiseNoneParkedAsync(context, stage.Backlog.Database.AskAsync);

        async Task<HashSet<string>> FindFinishedAsync()
        {
            var outcomes = new Dictionary<string, bool>
            {
                [StuckServices.Webhook] =
                    await stage.Backlog.Database.AskAsync($"select count(*) from mesh_message where service = '{StuckServices.Webhook}'") == 0,
                [StuckServices.Message] = await CountEffectsAsync(StuckServices.Message) == 1,
                [StuckServices.Reminder] = await CountEffectsAsync(StuckServices.Reminder) == 1,
                [StuckServices.Call] = await CountEffectsAsync(StuckServices.Call) == 0,
                [StuckServices.Job] = await stage.CountCompletedAsync(StuckServices.Job) == (2 * HealthyKeys) + 1,
            };
            return [.. outcomes.Where(outcome => outcome.Value).Select(outcome => outcome.Key)];
        }

        Task<long?> CountEffectsAsync(string service) => stage.Backlog.Database.AskAsync(
            "select count(*) from mesh_state, json_array_elements_text(state->'all') as effects (number) "
            + $"where service = '{service}' and number = '{FirstHung}'");
    }

    private static void PromiseForEach(ScenarioContext context, string what, string[] services, HashSet<string> kept)
    {
        var missing = string.Join(", ", services.Except(kept));
        context.Promise(what, missing.Length == 0, missing.Length == 0 ? $"for all {services.Length} services" : $"not for {missing}");
    }

    private static int CountHungKeys(string service) => service == StuckServices.Webhook ? HungWebhooks : 1;

    /// <summary>Returns a call to the key that hangs. Its caller makes one attempt, with a short deadline.</summary>
    private static Call CreateShortCall(string service, int number) =>
        new(service, $"{FirstHung}", "run", new { number }) { Deadline = StuckServices.RunTimeout, GiveUpAfter = StuckServices.RunTimeout * 2 };

    private static Task<CallResult> SendAsync(RepeatingCaller caller, string service, int first, int count) =>
        ContainmentStage.RequireReplyAsync(caller, new(StuckServices.Sender, "any", "send", new { service, first, count }));
}
