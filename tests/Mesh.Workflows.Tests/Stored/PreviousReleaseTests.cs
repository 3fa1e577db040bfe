using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>Continues instances whose state and history have the form that earlier releases store.</summary>
public sealed class PreviousReleaseTests(ITestOutputHelper output) : WorkflowTest(output)
{
    private const string At = "2026-12-29T14:02:03.872+00:00";

    private bool _hasFreeWorker = true;

    [Fact]
    public async Task LostStep_RunsAgainWithTheIdOfTheEarlierReleaseAsItsSecondRun()
    {
        var turn = await ContinueAsync(
            async run => await run.Context.StepAsync("label", _ => (string?)"new") + await run.Context.StepAsync("collect", _ => "new"),
            $$"""{"name":"collect","kind":"Step","startedAt":"{{At}}","due":"{{At}}","attempt":"eed8bf5ab90bd083","attemptAt":"{{At}}"}""",
            $$"""{"name":"label","kind":"Step","at":"{{At}}","startedAt":"{{At}}"}"""); // a result of null

        var attempt = Assert.Single(turn.Attempts);
        Assert.Equal(("b7a97cea-549f-55f5-21eb-2d09b9d3da5e", 1, 2), (attempt.StepId, attempt.Number, attempt.Run));
        Assert.Equal(1, turn.Instance.Format);
    }

    [Theory]
    [InlineData("")] // it polled for room in the node's memory
    [InlineData($$""","attempt":"eed8bf5ab90bd083","attemptAt":"{{At}}","runs":3,"lapses":2""")] // it waited in three lost nodes
    public async Task Step_ThatRelease15HasQueued_Runs(string members)
    {
        var turn = await ContinueAsync(
            run => run.Context.StepAsync("ship", _ => "shipped"),
            $$"""{"name":"ship","kind":"Step","startedAt":"{{At}}","due":"{{At}}"{{members}}}""");

        Assert.Equal("ship", Assert.Single(turn.Attempts).Name);
    }

    [Fact]
    public async Task QueuedStep_WithoutTheIndexOfQueues_HasADueTimeAndAReminder()
    {
        _hasFreeWorker = false;
        var turn = await ContinueAsync(
            run => run.Context.StepAsync("ship", _ => "shipped"),
            $$"""{"name":"ship","kind":"Step","startedAt":"{{At}}","queuedAt":"{{At}}"}""");

        var (now, settings) = (Clock.GetUtcNow(), WorkflowSettings.Read(Akka.Configuration.Config.Empty));
        Assert.Equal((now.AddMinutes(1), false), (Assert.Single(turn.Instance.Open).Due, turn.Instance.NeedsExtendedFormat));
        Assert.Equal(now.AddMinutes(1), WakeTime.Choose(turn, current: null, settings, now, mustPoll: true));
    }

    [Fact]
    public async Task Signals_ThatWereRecordedInTheOrderOfTheirReceives_AreReplayedInThatOrder()
    {
        var turn = await ContinueAsync(
            async run =>
            {
                var (payment, approval) = (run.Context.ReceiveAsync<Payment>("payment"), run.Context.ReceiveAsync<Approval>("approval"));
                var winner = await Task.WhenAny(approval, payment) == payment ? "payment" : "approval";
                await run.Context.SleepAsync("pause", Day);
                return winner;
            },
            $$"""{"name":"pause","kind":"Sleep","startedAt":"{{At}}","due":"{{At}}"}""",
            $$$"""{"name":"payment","kind":"Receive","at":"{{{At}}}","startedAt":"{{{At}}}","target":"pay","value":{"cents":1,"note":""}}""",
            $$$"""{"name":"approval","kind":"Receive","at":"{{{At}}}","startedAt":"{{{At}}}","target":"approve","value":{}}""");

        Assert.Equal("\"payment\"", turn.Instance.Result?.Text);
    }

    [Fact]
    public async Task Signal_ThatTheLoserOfARaceHasTaken_StaysWithThatReceive()
    {
        var turn = await ContinueAsync(
            async run =>
            {
                await Task.WhenAny(run.Context.ReceiveAsync<Payment>("early"), run.Context.SleepAsync("day", Day));
                await Step(run.Context, "remind");
                return await run.Context.ReceiveAsync<Payment>("late", Day) is null ? "expired" : "paid";
            },
            $$"""{"name":"late","kind":"Receive","startedAt":"{{At}}","target":"pay","due":"{{At}}"}""",
            $$"""{"name":"day","kind":"Sleep","at":"{{At}}","startedAt":"{{At}}"}""",
            $$$"""{"name":"early","kind":"Receive","at":"{{{At}}}","startedAt":"{{{At}}}","target":"pay","value":{"cents":1,"note":""}}""",
            $$"""{"name":"remind","kind":"Step","at":"{{At}}","startedAt":"{{At}}"}""");

        Assert.Equal("\"expired\"", turn.Instance.Result?.Text);
    }

    [Fact]
    public async Task Race_WhoseAsyncLambdaHadNoResultInRelease17_StaysOnThatBranch()
    {
        var turn = await ContinueAsync(
            async run =>
            {
                var winner = await run.Context.RaceAsync(
                [
                    async token => await run.Context.StepAsync("ask", _ => "offer", token),
                    async token => await run.Context.ReceiveAsync<Payment>("payment", token),
                    token => TimeOutAsync(run.Context, token),
                ]);
                if (winner.TryGetResult(out string? offer))
                {
                    return offer;
                }

                await run.Context.SleepAsync("no offer", Day);
                return "no result";
            },
            $$"""{"name":"no offer","kind":"Sleep","startedAt":"{{At}}","due":"{{At}}"}""",
            $$"""{"name":"ask","kind":"Step","at":"{{At}}","startedAt":"{{At}}","value":"offer"}""");

        Assert.Equal("\"no result\"", turn.Instance.Result?.Text);

        static async Task<string> TimeOutAsync(IWorkflowContext context, CancellationToken token)
        {
            await context.SleepAsync("deadline", Day, token);
            return "timeout";
        }
    }

    [Fact]
    public async Task Race_ThatThrewItsCancellationInRelease17_StaysOnThatBranch()
    {
        var turn = await ContinueAsync(
            async run =>
            {
                try
                {
                    await run.Context.RaceAsync(
                        [token => run.Context.StepAsync("charge", _ => "c1", token), token => run.Context.SleepAsync("deadline", Day, token)],
                        run.Token);
                    return "charged";
                }
                catch (OperationCanceledException)
                {
                    await run.Context.SleepAsync("cool off", Day, CancellationToken.None);
                    return "canceled";
                }
            },
            $$"""{"name":"cool off","kind":"Sleep","startedAt":"{{At}}","due":"{{At}}"}""",
            $$"""{"name":"cancel","kind":"Cancel","at":"{{At}}"}""",
            $$"""{"name":"charge","kind":"Step","at":"{{At}}","startedAt":"{{At}}","value":"c1"}""");

        Assert.Equal("\"canceled\"", turn.Instance.Result?.Text);
    }

    [Fact]
    public async Task Child_ThatIsRunning_KeepsItsKeyWhenTheCodeChangesToNewChild()
    {
        var turn = await ContinueAsync(
            run =>
            {
                using var cancellation = new CancellationTokenSource();
                var child = run.Context.NewChild<IJob>().RunAsync("gift", "mug", cancellation.Token);
                cancellation.Cancel();
                return child;
            },
            $$"""{"name":"gift","kind":"Child","startedAt":"{{At}}","target":"job/42/gift","attempt":"f731a4f744254b42","isChildStarted":true}""");

        var message = Assert.Single(turn.Messages).Stored;
        Assert.Equal(("42/gift", "$cancel"), (message.To.Key, message.Method));
    }

    [Fact]
    public void ExtendedInstance_ThatAnEarlierReleaseHasWrittenAgain_HasLostNothing()
    {
        var instance = new Instance
        {
            Format = Instance.ExtendedFormat,
            Phase = WorkflowPhase.Running,
            Result = new("7"),
            Timeout = Day,
            Open = [new("ship", WorkflowOperationKind.Step, default) { Checkpoint = new("42"), Slot = new("carrier", null, "1") }],
        };
        var state = JsonSerializer.SerializeToNode((WorkflowState)new WorkflowState().Store(instance), ContractJson.Options)!;

        // Those releases keep these two members as they are, and add the defaults of their other members.
        var (format, result) = (state["instance"]!["format"]!.DeepClone(), state["instance"]!["result"]!.DeepClone());
        state["instance"] = new JsonObject { ["format"] = format, ["id"] = "", ["result"] = result, ["open"] = new JsonArray() };

        Assert.Equal(Instance.ExtendedFormat, (int)format);
        Assert.Equal(RawJson.FromRecord(instance), RawJson.FromRecord(state.Deserialize<WorkflowState>(ContractJson.Options)!.Load()));
    }

    [Theory]
    [InlineData(""","isPlaceholder":true""", true)]
    [InlineData("", false)]
    public void CanceledInstance_WithoutRestart_StartsOnlyIfRelease19HasStoredAPlaceholder(string members, bool starts)
    {
        var instance = new RawJson($$"""{"format":1,"id":"0dca","phase":"Cancelled","startedAt":"{{At}}"{{members}}}""")
            .ToRecord<Instance>();

        Assert.Equal(starts, InstanceEvents.MayStart(instance, WorkflowRestart.Never));
    }

    private async Task<TurnResult> ContinueAsync(Script script, string open, params string[] entries)
    {
        await StartClusterAsync(script);
        var instance = new RawJson($$"""
            {"format":1,"id":"0dca937ad0046434f4f11cad02ce4676","phase":"Running","startedAt":"{{At}}",
            "inputHash":"6a2c247853d9aca000e10188252dabe6","build":"7880bc6ca27d96eb","lastEventAt":"{{At}}",
            "lastNumber":{{entries.Length + 1}},"open":[{{open}}],"signals":[],"parents":[]}
            """).ToRecord<Instance>();
        var start = $$"""{"name":"start","at":"{{At}}","value":"input"}""";
        HistoryRow[] rows = [.. entries.Prepend(start).Select((entry, index) => HistoryRow.Parse(index + 1, new(entry)))];
        var engine = Cluster.Nodes[0].Services.GetRequiredService<WorkflowEngine>();
        var worker = _hasFreeWorker ? new Worker(TimeSpan.Zero, isSuspect: false, isAlone: false) : null;
        var facts = new TurnFacts(Clock.GetUtcNow(), _ => worker, IsDraining: false, (_, _) => false, () => "id", _ => null)
        {
            MustPoll = true,
        };

        var turn = new InstanceTurn(engine.Definition, Key, instance, facts).Run(() => engine.Replayer.Replay(Key, instance, rows));

        turn.Execution?.Dispose();
        Assert.Null(turn.Fault?.Message);
        return turn;
    }
}
