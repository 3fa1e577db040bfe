using Mesh.Contracts;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Routing;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Coexistence.Tests.Routes;

/// <summary>A script replaces the results of a route's attempts, on a real node.</summary>
public sealed class RouteRetryTests
{
    private static readonly RouteRequest Append = new("a", TypedCall.ToPayload("append", """{"number":7}"""u8), default);
    private static readonly RequestResult Lost = new() { Outcome = Outcome.Unknown, Reason = Reason.ConnectionLost, RetryAfter = TimeSpan.Zero };
    private static readonly RequestResult Outage = Lost with { Outcome = Outcome.Rejected, Reason = Reason.StoreUnavailable };

    private readonly FakeTimeProvider _clock = new();

    [Theory]
    [InlineData(Outcome.Rejected, Reason.StoreUnavailable, false, true)]
    [InlineData(Outcome.Rejected, Reason.Expired, false, true)]
    [InlineData(Outcome.Unreachable, Reason.NoLease, false, true)]
    [InlineData(Outcome.Unknown, Reason.DeadlineExceeded, true, true)]
    [InlineData(Outcome.Unknown, Reason.DeadlineExceeded, false, false)]
    [InlineData(Outcome.Rejected, Reason.UnknownMethod, false, true)]
    [InlineData(Outcome.Rejected, Reason.ContextUnsupported, false, true)]
    [InlineData(Outcome.Unknown, Reason.UnknownMethod, false, false)]
    [InlineData(Outcome.Rejected, Reason.TooLarge, true, false)]
    [InlineData(Outcome.Rejected, Reason.Poisonous, true, false)]
    [InlineData(Outcome.HandlerFailed, Reason.HandlerThrew, true, false)]
    public void MayRepeat_Result_IsTrueOnlyForSafeFailuresOfMesh(Outcome outcome, Reason reason, bool isIdempotent, bool expected) =>
        Assert.Equal(expected, RouteRetryRules.MayRepeat(new() { Outcome = outcome, Reason = reason }, isIdempotent));

    [Fact]
    public void MayRepeat_RetryLaterOrTheResetOfATest_IsFalse()
    {
        Assert.False(RouteRetryRules.MayRepeat(Outage with { Reason = Reason.Overloaded, Detail = $"{RetryLaterRules.Code}: busy" }, true));
        Assert.False(RouteRetryRules.MayRepeat(RequestResults.Resetting, true));
    }

    [Theory]
    [InlineData(Reason.DeadlineExceeded, 0, false, true)]
    [InlineData(Reason.DeadlineExceeded, 0, true, false)]
    [InlineData(Reason.StoreUnavailable, 0, false, false)]
    [InlineData(Reason.ConnectionLost, 1, true, false)]
    [InlineData(Reason.ConnectionLost, 2, true, true)]
    public void IsCausedByMessage_Attempts_IsTrueForAWholeDeadlineOrTwoLosses(Reason reason, int losses, bool wasDelayed, bool expected)
    {
        var attempts = new RouteAttempts();
        attempts.OnRequestEnded(losses, wasDelayed);

        Assert.Equal(expected, RouteRetryRules.IsCausedByMessage(Lost with { Reason = reason }, attempts));
    }

    [Fact]
    public async Task Send_AllPlacesWaitForARetry_AnotherKeyRuns()
    {
        await using var cluster = await StartAsync();
        var (sender, queues) = CreateSender(cluster, (_, _) => new(Outage with { RetryAfter = TimeSpan.FromHours(1) }));
        var quiet = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        for (var key = 0; key < 2 * KeyQueues.MaxRunning; key++)
        {
            var request = Append with { Key = $"k{key}" };
            queues.Add(request.Key, new ScriptedCall(() => sender.SendAsync(request, default).AsTask()), BacklogLimit.None);
        }

        queues.Add("quiet", new ScriptedCall(() => Task.FromResult(quiet.TrySetResult())), BacklogLimit.None);

        await quiet.Task.WaitAsync(TimeSpan.FromMinutes(1));
        Assert.InRange(queues.Running, 2 * KeyQueues.MaxRunning, (2 * KeyQueues.MaxRunning) + 1);
        sender.Pause();
    }

    [Theory]
    [InlineData(1_000, true)]
    [InlineData(3_999, true)]
    [InlineData(4_000, false)]
    public async Task Add_FirstAttemptsHang_AnotherKeyRunsWithinTheBound(int hanging, bool runs)
    {
        await using var cluster = await StartAsync();
        var (_, queues) = CreateSender(cluster, (_, send) => send());
        var never = new TaskCompletionSource();
        for (var key = 0; key <= hanging; key++)
        {
            queues.Add($"k{key}", new ScriptedCall(() => never.Task), BacklogLimit.None);
        }

        Assert.Equal(KeyQueues.MaxRunning, queues.Running);
        for (var second = 0; second < 5; second++)
        {
            await PassASecondAsync();
        }

        Assert.Equal(runs ? hanging + 1 : hanging, queues.Running);
    }

    [Fact]
    public async Task Add_CallsEndSlowly_StaysPaced()
    {
        await using var cluster = await StartAsync();
        var (_, queues) = CreateSender(cluster, (_, send) => send());
        using var commits = new SemaphoreSlim(0);
        for (var key = 0; key < 3_000; key++)
        {
            queues.Add($"k{key}", new ScriptedCall(() => commits.WaitAsync()), BacklogLimit.None);
        }

        for (var second = 1; second <= 5; second++)
        {
            commits.Release();
            await Eventually.Async(() => queues.Count == 3_000 - second, () => "no call has ended", TimeSpan.FromMinutes(1));
            await PassASecondAsync();
            Assert.Equal(KeyQueues.MaxRunning, queues.Running);
        }
    }

    [Fact]
    public async Task Send_RepliesAreLost_TakesEffectOnce()
    {
        await using var cluster = await StartAsync();
        var (sender, _) = CreateSender(cluster, async (attempt, send) => await send() is var result && attempt < 3 ? Lost : result);

        Assert.True((await sender.SendAsync(Append, default))!.Value.IsReplied);

        Assert.Equal([7], await cluster.Get<ILedger>("a").Read());
        Assert.Equal(2, sender.Repeated);
    }

    [Fact]
    public async Task Send_StoreRejectsForAnHour_StillTakesEffect()
    {
        await using var cluster = await StartAsync();
        var (sender, _) = CreateSender(cluster, async (attempt, send) => attempt <= 60 ? AfterAMinute(Outage) : await send());

        Assert.True((await sender.SendAsync(Append, default))!.Value.IsReplied);
    }

    [Fact]
    public async Task Send_OutcomeStaysUnknown_EndsBeforeTheStoreForgetsTheRequestId()
    {
        await using var cluster = await StartAsync();
        var (sender, _) = CreateSender(cluster, (attempt, _) => new(AfterAMinute(attempt == 1 ? Lost : Outage)));

        var result = await sender.SendAsync(Append, default);

        Assert.Equal((Outcome.Unknown, 4), (result!.Value.Outcome, sender.Repeated));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Send_NodeStops_GivesBackOnlyACallThatHasCertainlyNotRun(bool mayHaveRun)
    {
        await using var cluster = await StartAsync();
        KeyQueues? queues = null;
        (var sender, queues) = CreateSender(cluster, async (attempt, send) =>
        {
            queues!.Pause();
            return attempt > 1 ? await send() : mayHaveRun ? Lost : Outage;
        });

        var result = await sender.SendAsync(Append, default);

        Assert.Equal(mayHaveRun ? Outcome.Replied : null, result?.Outcome);
    }

    private static Task<MeshTestCluster> StartAsync() =>
        MeshTestCluster.StartAsync(1, new FakeTimeProvider(), mesh => Ledgers.AddTo(mesh), new() { Services = all => all.AddSingleton<Gate>() });

    /// <summary>Without a synchronization context, the code that waits for the clock runs before this method returns.</summary>
    private Task PassASecondAsync() => Task.Run(() => _clock.Advance(TimeSpan.FromSeconds(1)));

    private RequestResult AfterAMinute(RequestResult result)
    {
        _clock.Advance(TimeSpan.FromMinutes(1));
        return result;
    }

    private (RouteSender Sender, KeyQueues Queues) CreateSender(MeshTestCluster cluster, Script script)
    {
        var services = cluster.Nodes[0].Services;
        var runtime = services.GetRequiredService<MeshRuntime>();
        var queues = new KeyQueues(runtime.Options.DefinitionOf("ledger"), _clock, tracker: null);
        var node = new Telemetry.NodeContext("test", _clock, runtime.Node.Log, runtime.Node.Safeguards) { RequestClock = _clock };
        return (new(new ScriptedMesh(services.GetRequiredService<TypedClient>(), script), queues, runtime.Router, node), queues);
    }

    private delegate ValueTask<RequestResult> Script(int attempt, Func<ValueTask<RequestResult>> send);

    private sealed class ScriptedCall(Func<Task> run) : IOrderedCall
    {
        public ValueTask RunAsync() => new(run());

        public void Reject(in RequestResult rejection) => Assert.Fail(rejection.Detail ?? "rejected");
    }

    private sealed class ScriptedMesh(ProxyMesh inner, Script script) : DelegatingMesh(inner)
    {
        private int _attempts;

        public override ValueTask<RequestResult> SendAsync(
            string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken) =>
            script(++_attempts, () => Inner.SendAsync(service, key, payload, options, cancellationToken));
    }
}
