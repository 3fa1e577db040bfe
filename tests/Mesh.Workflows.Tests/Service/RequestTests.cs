using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class RequestTests(ITestOutputHelper output) : CaseTest(output)
{
    [MeshService("receipt")]
    internal interface IReceipt : IWorkflow<string>
    {
        [On<Shipped>]
        ValueTask<int> OnShipped(Shipped shipped);
    }

    [Fact]
    public async Task Request_ThatIsAnsweredOrRefused_ReachesItsCallerAndTheInstanceContinues()
    {
        await StartCaseAsync(ServeAsync);

        Assert.Equal(70, await Case.Withdraw(new(30)));
        var refusal = await Assert.ThrowsAsync<MeshException>(async () => await Case.Withdraw(new(80)));
        Assert.Equal(60, await Case.Withdraw(new(10)));

        Assert.Equal(("too-much", Outcome.Refused, new Shortage(70)), (refusal.Code, refusal.Outcome, refusal.GetDetails<Shortage>()));
        Assert.Equal("not-started", await GetCodeAsync(async () => await Cluster.Get<ICase>("other").Withdraw(new(1))));
    }

    [Fact]
    public async Task Request_ThatWaits_DoesNotHoldTheKeyAndSurvivesItsNode()
    {
        await StartCaseAsync(
            async run =>
            {
                var payment = await run.Context.ReceiveAsync<Payment>("payment");
                (await run.Context.ReceiveRequestAsync<Withdrawal, int>("withdrawal")).Reply(payment.Cents);
                return "";
            },
            nodes: 3);
        var answer = Case.Withdraw(new(1)).AsTask();
        await WaitForUnreceivedAsync(1);

        await Cluster.KillOwnerOf<ICase>(Key);
        await Case.Pay(new(7));

        Assert.Equal(7, await answer);
        Assert.Empty((await Case.GetStatusAsync()).UnreceivedSignals);
    }

    [Fact]
    public async Task Request_WhoseNodeStops_DoesNotHoldTheDrainAndIsAnsweredByTheNextOwner()
    {
        await StartCaseAsync(async run => (await run.Context.ReceiveAsync<Payment>("payment")).Note + await ServeAsync(run), nodes: 2);
        var answer = Case.Withdraw(new(1)).AsTask();
        await WaitForUnreceivedAsync(1);

        await Cluster.StopNode(Cluster.OwnerOf<ICase>(Key).Name);

        Assert.False(IsLogged("Drain timed out"));
        await Case.Pay(new(7));
        Assert.Equal((99, 98), (await answer.WaitAsync(Timeout), await Case.Withdraw(new(1))));
    }

    [Fact]
    public async Task Request_WhoseKeyMoves_IsAnsweredByTheNextOwner()
    {
        await StartCaseAsync(async run => (await run.Context.ReceiveAsync<Payment>("payment")).Note + await ServeAsync(run));
        var answer = Case.Withdraw(new(1)).AsTask();
        await WaitForUnreceivedAsync(1);

        for (var owner = Cluster.OwnerOf<ICase>(Key); Cluster.OwnerOf<ICase>(Key) == owner;)
        {
            await Cluster.StartNode();
        }

        await Case.Pay(new(7));
        Assert.Equal(99, await answer.WaitAsync(Timeout));
    }

    [Fact]
    public async Task Request_WithARepeatedId_GetsTheSameAnswer()
    {
        await StartCaseAsync(ServeAsync);
        var repeated = Cluster.Get<ICase>(Key, new() { RequestId = "first" });

        Assert.Equal(70, await repeated.Withdraw(new(30)));
        await DeployAsync(ServeAsync);

        Assert.Equal(70, await repeated.Withdraw(new(30)));
        Assert.Equal(69, await Case.Withdraw(new(1)));
        Assert.Equal("request-id-reused", await GetCodeAsync(async () => await repeated.Withdraw(new(31))));
    }

    [Theory]
    [InlineData(30, "70")]
    [InlineData(101, "too-much")]
    public async Task Request_RepeatedAfterItsStoredReplyHasExpired_GetsTheSameAnswer(int cents, string expected)
    {
        await StartCaseAsync(ServeAsync);
        Assert.Equal(expected, await RepeatAsync());
        await Case.TerminateAsync();

        for (var period = 0; period < 3; period++)
        {
            await Cluster.Database.RemoveOldRepliesAsync(Cluster.Database.Tables.Period);
        }

        Assert.Equal(expected, await RepeatAsync());

        async Task<string> RepeatAsync()
        {
            try
            {
                return $"{await Cluster.Get<ICase>(Key, new() { RequestId = "first" }).Withdraw(new(cents))}";
            }
            catch (MeshException refusal)
            {
                return refusal.Code;
            }
        }
    }

    [Fact]
    public async Task Request_PastItsDeadline_HasAnUnknownOutcomeAndItsIdFindsTheAnswer()
    {
        await StartCaseAsync(async run => (await run.Context.ReceiveAsync<Payment>("payment")).Note + await ServeAsync(run));
        var repeated = Cluster.Get<ICase>(Key, new() { RequestId = "first" });
        var answer = repeated.Withdraw(new(30)).AsTask();
        await WaitForUnreceivedAsync(1);

        Clock.Advance(TimeSpan.FromMinutes(11));

        Assert.Equal(Outcome.Unknown, (await Assert.ThrowsAsync<MeshException>(() => answer)).Outcome);
        await Case.Pay(new(1));
        Assert.Equal((70, 69), (await repeated.Withdraw(new(30)), await Case.Withdraw(new(1))));
    }

    [Fact]
    public async Task Requests_ThatAreOpenAtTheEnd_AreRefused()
    {
        await StartCaseAsync(async run =>
        {
            await run.Context.ReceiveRequestAsync<Withdrawal, int>("received");
            return (await run.Context.ReceiveAsync<Payment>("payment")).Note;
        });
        Task[] answers = [Case.Withdraw(new(1)).AsTask(), Case.Withdraw(new(2)).AsTask()];
        await WaitForUnreceivedAsync(1);

        await Case.Pay(new(1));

        Assert.Empty((await Case.GetStatusAsync()).UnreceivedSignals);
        var codes = await Task.WhenAll(answers.Select(answer => GetCodeAsync(() => answer)));
        Assert.Equal(["already-ended", "not-answered"], codes.Order(StringComparer.Ordinal));
        Assert.Equal("already-ended", await GetCodeAsync(async () => await Case.Withdraw(new(3))));
    }

    [Fact]
    public async Task Request_ThatARoundDoesNotAnswer_IsRefused()
    {
        await StartCaseAsync(run => run.Context.LoopAsync("serve", "", _ => true, async (round, state) =>
        {
            await round.ReceiveRequestAsync<Withdrawal, int>("withdrawal");
            return state;
        }));

        Assert.Equal("not-answered", await GetCodeAsync(async () => await Case.Withdraw(new(1))));
    }

    [Fact]
    public async Task Request_FromAnotherWorkflow_IsAnsweredOnceAfterDays()
    {
        await StartCaseAsync(async run =>
        {
            if (run.Input == "input")
            {
                await run.Context.SleepAsync("pause", 2 * Day);
                return await ServeAsync(run);
            }

            var account = run.Context.To<ICase>(Key);
            account.Send("one way", other => other.Withdraw(new(5)));
            var left = await account.CallAsync("first", other => other.Withdraw(new(30)));
            var refusal = await Assert.ThrowsAsync<MeshException>(() => account.CallAsync("second", other => other.Withdraw(new(99))));
            return $"{left} {refusal.Code}";
        });
        await Job.StartAsync("caller");
        await WaitForUnreceivedAsync(2);

        await RunAsync(seconds: 2 * Day.TotalSeconds);

        Assert.Equal("65 too-much", await Job.GetResultAsync().WaitAsync(Timeout));
    }

    [Fact]
    public async Task Request_ThatStartsItsInstance_IsAnsweredByIt()
    {
        await StartClusterAsync(ServeAsync);

        Assert.Equal((70, 60), (await Case.StartAndWithdraw("input", new(30)), await Case.StartAndWithdraw("ignored", new(10))));
        Assert.Equal("\"input\"", (await Case.GetHistoryAsync())[0].Value?.GetRawText());
    }

    [Fact]
    public async Task Filter_AroundARequest_RunsOnceAndSeesTheAnswer()
    {
        ConfigureMore = mesh => mesh.AddFilter<NegateAnswers>();
        await StartCaseAsync(ServeAsync);

        Assert.Equal(-70, await Case.Withdraw(new(30)));
    }

    [Theory]
    [InlineData(FailAfterwards.Refuses, "forbidden")]
    [InlineData(FailAfterwards.Throws, nameof(IOException))]
    [InlineData(FailAfterwards.SetsInvalidResult, nameof(InvalidOperationException))]
    public async Task Filter_ThatFailsAfterARequestIsStored_GivesTheOutcomeUnknown(int cents, string cause)
    {
        ConfigureMore = mesh => mesh.AddFilter<FailAfterwards>();
        await StartCaseAsync(ServeAsync);

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await Case.Withdraw(new(cents)));

        Assert.Equal((Outcome.Unknown, Reason.HandlerThrew), (failure.Outcome, failure.Reason));
        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        Assert.True(IsLogged("Call failed after its request was stored", $"'{Key}'", cause));
        Assert.Equal(100 - cents - 10, await Case.Withdraw(new(10)));
    }

    [Fact]
    public async Task Filter_ThatTranslatesTheRefusalOfARequest_GivesItsOwnRefusal()
    {
        ConfigureMore = mesh => mesh.AddFilter<FailAfterwards>();
        await StartCaseAsync(ServeAsync);

        Assert.Equal("translated", await GetCodeAsync(async () => await Case.Withdraw(new(1_000))));
        Assert.Equal("translated", await GetCodeAsync(async () => await Cluster.Get<ICase>("missing").Withdraw(new(10))));
    }

    [Fact]
    public async Task Answers_OfAnEndlessInstance_Expire()
    {
        await StartCaseAsync(ServeAsync);
        await Case.Withdraw(new(1));
        await Cluster.Get<ICase>(Key, new() { RequestId = "second" }).Withdraw(new(1));
        Assert.Equal(3, CountAnswers()); // the request ID has its own entry

        Clock.Advance(2 * Day);
        await Case.Withdraw(new(1));

        Assert.Equal(1, CountAnswers());
    }

    [Fact]
    public async Task Answer_AfterAWaitOfDays_IsKeptForADay()
    {
        await StartCaseAsync(async run =>
        {
            await run.Context.SleepAsync("pause", 2 * Day);
            return await ServeAsync(run);
        });
        var repeated = Cluster.Get<ICase>(Key, new() { RequestId = "late" });
        var first = repeated.Withdraw(new(30)).AsTask();
        await WaitForUnreceivedAsync(1);
        Clock.Advance(Day);
        await Assert.ThrowsAsync<MeshException>(() => first);
        await RunAsync(seconds: Day.TotalSeconds);

        Assert.Equal(69, await Case.Withdraw(new(1))); // removes the expired answers

        Assert.Equal(70, await repeated.Withdraw(new(30)));
    }

    [Fact]
    public async Task Request_ThatAlsoHandlesEvents_IsRefusedAfterTheEnd()
    {
        ConfigureMore = mesh => mesh.AddWorkflow<IReceipt, EmptyWorkflow>();
        await StartClusterAsync(async run => await GetCodeAsync(
            () => run.Context.To<IReceipt>(Key).CallAsync("ask", receipt => receipt.OnShipped(new(1)))));
        var ended = Cluster.Get<IReceipt>(Key);
        await ended.StartAsync("input");
        await Job.StartAsync("caller");

        Assert.Equal("already-ended", await GetCodeAsync(async () => await ended.OnShipped(new(1))));
        Assert.Equal("already-ended", await Job.GetResultAsync().WaitAsync(Timeout));
    }

    [Theory]
    [InlineData("twice", "invalid-operation", "is answered twice")]
    [InlineData("as a signal", "invalid-operation", "Use ReceiveRequestAsync<Withdrawal, ")]
    [InlineData("in a step", "not-deterministic", "inside a step")]
    public async Task Answer_WithAMistake_Blocks(string mistake, string code, string text)
    {
        await StartCaseAsync(async run =>
        {
            if (mistake == "as a signal")
            {
                await run.Context.ReceiveAsync<Withdrawal>("withdrawal");
            }

            var request = await run.Context.ReceiveRequestAsync<Withdrawal, int>("withdrawal");
            await (mistake == "in a step" ? run.Context.StepAsync("answer", _ => request.Reply(1)) : Task.CompletedTask);
            request.Reply(1);
            request.Refuse("no", "No.");
            return "";
        });
        var answer = Case.Withdraw(new(1)).AsTask();

        await WaitUntilAsync(() => ReadStored() is { Phase: WorkflowPhase.Blocked, Requests.Count: 1 });

        AssertBlocked(await WaitUntilNotRunningAsync(), code, text);
        await Case.TerminateAsync();
        Assert.Equal(mistake == "in a step" ? "not-answered" : "already-ended", await GetCodeAsync(() => answer));
    }

    /// <summary>Refuses at once, and otherwise answers after a step.</summary>
    private static async Task<string> ServeAsync(Run run) =>
        $"{await run.Context.LoopAsync("serve", 100, left => left > 0, ServeOneAsync)}";

    private static async Task<int> ServeOneAsync(IWorkflowContext round, int left)
    {
        var request = await round.ReceiveRequestAsync<Withdrawal, int>("withdrawal");
        if (request.Value.Cents > left)
        {
            request.Refuse(MeshException.Refused("too-much", "Too much.", new Shortage(left)));
            return left;
        }

        await round.StepAsync("book", _ => { });
        request.Reply(left - request.Value.Cents);
        return left - request.Value.Cents;
    }

    private int CountAnswers() => Cluster.Database.Tables.Collections.GetEntries(new("case", Key), OpenRequest.Collection).Count;

    private sealed class NegateAnswers : IMeshFilter
    {
        public async ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            await next(call);
            if (call.Result is int cents)
            {
                call.Result = -cents;
            }
        }
    }

    /// <summary>Fails after a withdrawal of one of three amounts, and translates refusals.</summary>
    private sealed class FailAfterwards : IMeshFilter
    {
        public const int Refuses = 1;
        public const int Throws = 2;
        public const int SetsInvalidResult = 3;

        public async ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            try
            {
                await next(call);
            }
            catch (MeshException refusal)
            {
                throw MeshException.Refused("translated", refusal.Message);
            }

            call.Result = call.Arguments switch
            {
                [Withdrawal { Cents: Refuses }] => throw MeshException.Forbidden("The amount is too high."),
                [Withdrawal { Cents: Throws }] => throw new IOException("The audit log is full."),
                [Withdrawal { Cents: SetsInvalidResult }] => "not a number",
                _ => call.Result,
            };
        }
    }

    private sealed class EmptyWorkflow : IWorkflowDefinition<string>
    {
        public Task RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
