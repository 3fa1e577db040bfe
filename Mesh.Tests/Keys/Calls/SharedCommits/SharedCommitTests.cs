using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Xunit.Sdk;

namespace Mesh.Tests.Keys;

/// <summary>Calls that wait for a wallet with 100 cents. The first call of each batch adds one cent.</summary>
public sealed class SharedCommitTests
{
    private const string Lost = "Unknown StoreUnavailable";
    private const string Refused = "Refused Unprocessable";
    private const string Threw = "HandlerFailed HandlerThrew";

    /// <summary>Each scenario passes with all safeguards, and fails without its own.</summary>
    private static readonly Dictionary<string, (Func<BatchRig, Task> Run, Safeguards Weakened)> Scenarios = new()
    {
        ["answers wait for a commit that fails"] = (AnswersWaitForACommitThatFailsAsync, Without(Safeguard.RepliesAwaitBatch)),
        ["an oversized call fails alone"] = (OversizedCallFailsAloneAsync, Without(Safeguard.SplitRefusedBatch)),
        ["a full mailbox fails its sender alone"] = (FullMailboxFailsItsSenderAloneAsync, Without(Safeguard.SplitRefusedBatch)),
        ["two attempts take effect once"] = (TwoAttemptsTakeEffectOnceAsync, Without(Safeguard.OneAttemptPerBatch)),
        ["a nested call waits for the commit"] = (NestedCallWaitsForTheCommitAsync, Without(Safeguard.CommitBeforeCalls)),
        ["a slow method delays nobody"] = (SlowMethodDelaysNobodyAsync, Without(Safeguard.BatchTimeLimit)),
        ["an urgent call commits alone"] = (UrgentCallCommitsAloneAsync, Without(Safeguard.SimilarDeadlines)),
        ["live objects are dropped"] = (LiveObjectsAreDroppedAsync, Safeguards.All.Without(Safeguard.DropStaleLiveObjects)),
    };

    public static TheoryData<string> ScenarioNames => [.. Scenarios.Keys];

    [Theory]
    [MemberData(nameof(ScenarioNames))]
    public async Task Scenario_AllSafeguards_Passes(string name)
    {
        await using var rig = await BatchRig.StartAsync();
        await Scenarios[name].Run(rig);
    }

    [Theory]
    [MemberData(nameof(ScenarioNames))]
    public async Task Scenario_WithoutItsSafeguard_Fails(string name)
    {
        await using var rig = await BatchRig.StartAsync(Scenarios[name].Weakened);
        await Assert.ThrowsAnyAsync<XunitException>(() => Scenarios[name].Run(rig));
    }

    [Fact]
    public async Task Batch_ChangesRefusalsAndExceptions_HasOneCommitInWhichEachCallIsAllOrNothing()
    {
        await using var rig = await BatchRig.StartAsync();

        var answers = await rig.RunAsync("add 9", "send 1", "take 500", "fail", "look", "enter 3", "enter 4", "send 2", "tally", "tally");

        Assert.Equal(["101", "110", "110", Refused, Threw, "110", "3", "7", "110", "1", "2"], answers);
        Assert.Equal((1, "112"), (rig.Commits, await rig.Call("show")));
        Assert.Equal(["""{"number":1}""", """{"number":2}"""], await rig.ReadMailboxAsync("b"));
        Assert.Equal(("12", "3"), (await rig.Call("enter 5"), await rig.Call("tally")));
    }

    [Theory]
    [InlineData(SharedCommits.On, 1, 0)]
    [InlineData(SharedCommits.Off, 3, 0)]
    [InlineData(SharedCommits.Auto, 3, 2)] // the service takes a live object and a class of the test
    public async Task Setting_ServiceThatMayActOutsideMesh_SharesOnlyIfOn(SharedCommits setting, int commits, int reportedWaits)
    {
        await using var rig = await BatchRig.StartAsync(setting: setting);

        Assert.Equal(["101", "102", "103"], await rig.RunAsync("add 1", "add 1"));
        Assert.Equal((commits, reportedWaits), (rig.Commits, (int)rig.Host.Traffic.Top(1).CommitWaits.Sum(key => key.Count)));
    }

    [Theory]
    [InlineData(typeof(IState<Wallet>), true)]
    [InlineData(typeof(IStateMap<int, int>), true)]
    [InlineData(typeof(IMessages), true)]
    [InlineData(typeof(IMesh), true)]
    [InlineData(typeof(TimeProvider), true)]
    [InlineData(typeof(ILogger<Wallet>), true)]
    [InlineData(typeof(IOptions<Wallet>), true)]
    [InlineData(typeof(ILocal<Wallet>), false)]
    [InlineData(typeof(HttpClient), false)]
    [InlineData(typeof(IServiceProvider), false)]
    public void Auto_ConstructorParameter_AllowsSharingOnlyIfItCannotActOutsideMesh(Type parameter, bool expected) =>
        Assert.Equal(expected, HarmlessParameters.Contains(parameter, BuiltInFeatures.All));

    [Fact]
    public async Task Batch_CommitInProgress_AnswersNobodyAndReadersSeeCommittedState()
    {
        await using var rig = await BatchRig.StartAsync();
        var answers = await rig.QueueAsync("add 1", "look");
        var database = rig.StopDatabase();
        rig.First.Release();
        await database.Reached;

        var shown = await rig.Call("show");
        var isAnyAnswered = answers.Any(answer => answer.IsCompleted);
        database.Release();

        Assert.Equal(("100", false), (shown, isAnyAnswered));
        Assert.Equal(["101", "102", "102"], await Task.WhenAll(answers));
    }

    [Fact]
    public async Task Batch_CommitInDoubt_EachRetryFindsItsOwnReply()
    {
        await using var rig = await BatchRig.StartAsync();
        rig.Database.AfterCommit = async () =>
        {
            rig.Database.Mend();
            await rig.StealAsync();
            throw new DatabaseException(DatabaseFault.InDoubt, "the connection was lost");
        };

        Assert.Equal([Lost, Lost, Lost], await rig.RunAsync("add 2 #a", "add 3 #b"));
        Assert.Equal(["107", "106", "111", "103"], await rig.RunAsync("add 3 #b", "add 4 #c", "add 2 #a"));
    }

    [Fact]
    public async Task Batch_MoreCallsThanTheLimit_UsesASecondCommit()
    {
        await using var rig = await BatchRig.StartAsync();

        var answers = await rig.RunAsync([.. Enumerable.Repeat("add 1", BatchRules.MaxCalls + 5)]);

        Assert.Equal(Enumerable.Range(101, BatchRules.MaxCalls + 6).Select(cents => $"{cents}"), answers);
        Assert.Equal(2, rig.Commits);
    }

    [Fact]
    public async Task Batch_CallThatIsNotIdempotent_NeverRunsOnUncommittedState()
    {
        await using var rig = await BatchRig.StartAsync();
        var answers = await rig.QueueAsync("add 1", "look !");
        await rig.StealAsync();
        rig.First.Release();

        Assert.Equal([Lost, Lost, "100"], await Task.WhenAll(answers));
    }

    [Fact]
    public async Task Batch_WaitingCallHasExpired_CommitsTheOthers()
    {
        await using var rig = await BatchRig.StartAsync();
        var answers = await rig.QueueAsync("add 1", "add 50 @1000", "add 1");
        rig.Clock.Advance(TimeSpan.FromSeconds(2));
        rig.First.Release();

        Assert.Equal(["101", "102", "Rejected Expired", "103"], await Task.WhenAll(answers));
    }

    [Fact]
    public async Task NestedCall_EarlierCallIsRefused_LeavesOnceWithCommittedState()
    {
        await using var rig = await BatchRig.StartAsync();

        Assert.Equal(["101", Refused, "101"], await rig.RunAsync($"note {BatchRig.MaxStateBytes}", "export"));
        Assert.Equal([101], rig.Exported);
    }

    [Fact]
    public async Task Key_EarlierCallsAreAnsweredWhileAMethodRuns_StaysBusy()
    {
        await using var rig = await BatchRig.StartAsync();
        var answers = await rig.QueueAsync("slow", "look");
        rig.First.Release();
        await rig.Slow.Reached;
        rig.Clock.Advance(BatchRules.MaxTime);
        await answers[0];

        var (isClosed, waiting) = (rig.Activation.TryClose(), rig.Activation.WaitingCount);
        rig.Slow.Release();

        Assert.Equal((false, 1, "102"), (isClosed, waiting, await answers[2]));
    }

    [Theory]
    [InlineData(1, 0, 4_000, null)] // a call that is alone never waits
    [InlineData(3, 60, 4_000, null)]
    [InlineData(32, 32, 2_000, "64 calls within 500 µs")]
    [InlineData(8, 0, 80_000, "8 calls within 1000 µs")]
    public void ExpectedCalls_AfterACommit_AreAwaitedForAFractionOfIt(int answered, int waiting, int commitMicroseconds, string? expected)
    {
        var calls = ExpectedCalls.After(answered, waiting, TimeSpan.FromMicroseconds(commitMicroseconds), now: TimeSpan.Zero);

        Assert.Equal(expected, calls is null ? null : $"{calls.Count} calls within {calls.Until.TotalMicroseconds} µs");
    }

    [Theory]
    [InlineData(BatchRules.MaxCalls - 1, BatchRules.MaxBytes - 1, false)]
    [InlineData(BatchRules.MaxCalls, 0, true)]
    [InlineData(1, BatchRules.MaxBytes, true)]
    public void IsFull_EitherLimit_EndsTheBatch(int calls, long bytes, bool expected) =>
        Assert.Equal(expected, BatchRules.IsFull(calls, bytes));

    [Theory]
    [InlineData(16, 16, false, 32)]
    [InlineData(128, 128, false, 128)]
    [InlineData(128, 40, true, 41)]
    [InlineData(128, 1, false, 16)]
    [InlineData(16, 1, true, 2)]
    [InlineData(2, 2, false, 16)]
    public void MailboxLimit_AfterACommit_GrowsOnlyWhileWholeBatchesAreConsumed(int limit, int consumed, bool isSlow, int expected) =>
        Assert.Equal(expected, MailboxBatch.GetNextLimit(limit, consumed, isSlow));

    private static Safeguards Without(Safeguard safeguard) => Safeguards.All.Without(safeguard);

    /// <summary>The second withdrawal is refused only because of the first one, which is never stored.</summary>
    private static async Task AnswersWaitForACommitThatFailsAsync(BatchRig rig)
    {
        var answers = await rig.QueueAsync("take 101", "take 50", "look", "fail");
        await rig.StealAsync();
        rig.First.Release();

        Assert.Equal([Lost, Lost, Lost, Lost, Lost], await Task.WhenAll(answers));
        Assert.Equal("50", await rig.Call("take 50"));
    }

    private static async Task OversizedCallFailsAloneAsync(BatchRig rig)
    {
        var answers = await rig.RunAsync("send 1", "take 500", "enter 3", $"note {BatchRig.MaxStateBytes}", "add 10", "send 2", "look");

        Assert.Equal(["101", "101", Refused, "3", Refused, "111", "111", "111"], answers);
        Assert.Equal(["""{"number":1}""", """{"number":2}"""], await rig.ReadMailboxAsync("b"));
    }

    private static async Task FullMailboxFailsItsSenderAloneAsync(BatchRig rig)
    {
        // Only a sample of the messages is checked against the limit, until a mailbox is known to be full.
        rig.Database.WaitingMail = MailboxLimits.ForCalls;
        for (var sent = 0; await rig.Call("send 0") == "100"; sent++)
        {
            Assert.InRange(sent, 0, 200);
        }

        Assert.Equal(["101", "102", "Rejected Overloaded", "103"], await rig.RunAsync("add 1", "send 1", "add 1"));
    }

    private static async Task TwoAttemptsTakeEffectOnceAsync(BatchRig rig)
    {
        Assert.Equal(["101", "106", "106"], await rig.RunAsync("add 5 #a", "add 5 #a"));
        Assert.Equal("106", await rig.Call("show"));
    }

    private static async Task NestedCallWaitsForTheCommitAsync(BatchRig rig)
    {
        Assert.Equal(["101", "102", "102", "103"], await rig.RunAsync("add 1", "export", "add 1"));

        var answers = await rig.QueueAsync("add 50", "export");
        await rig.StealAsync();
        rig.First.Release();

        Assert.Equal([Lost, Lost, Lost], await Task.WhenAll(answers));
        Assert.Equal([102], rig.Exported);
    }

    private static async Task SlowMethodDelaysNobodyAsync(BatchRig rig)
    {
        var answers = await rig.QueueAsync("enter 3", "slow");
        var database = rig.StopDatabase();
        rig.First.Release();
        await rig.Slow.Reached;

        rig.Clock.Advance(BatchRules.MaxTime);
        var isCommitting = rig.Activation.Handler.AwaitsStore;
        database.Release();
        string[] early = isCommitting ? await Task.WhenAll(answers[..2]) : [];
        rig.Slow.Release(); // it reads the collection after the key's version has changed

        Assert.Equal(("3", "102"), (await answers[2], await rig.Call("show")));
        Assert.Equal(["101", "3"], early);
    }

    private static async Task UrgentCallCommitsAloneAsync(BatchRig rig)
    {
        Assert.Equal(["101", "102", "103", "104"], await rig.RunAsync("add 1", "add 1 @150", "add 1 @200"));
        Assert.Equal(2, rig.Commits);
    }

    /// <summary>The second use of the object has seen a change that the store refuses, so it runs again with a new object.</summary>
    private static async Task LiveObjectsAreDroppedAsync(BatchRig rig) =>
        Assert.Equal(["101", "1", Refused, "1"], await rig.RunAsync("tally", $"note {BatchRig.MaxStateBytes}", "tally"));
}
