using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Storage.Postgres;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Keys;

/// <summary>A stored key in replica mode, which any other node may change at any time.</summary>
/// <remarks>A test with a safeguard as its parameter also shows what happens when that safeguard is switched off.</remarks>
public sealed class ReplicaKeyTests
{
    private const string Unavailable = "Rejected StoreUnavailable";

    private readonly FakeTimeProvider _clock = new();

    [Theory]
    [InlineData(true, "2")]
    [InlineData(false, "1")]
    public async Task Read_AnotherNodeHasChangedTheKey_IsCurrentOnlyWithComparisons(bool compares, string expected)
    {
        await using var rig = await DurableRig.StartAsync(Configure(Safeguard.CompareWithStore, compares));
        var owner = rig.Activate<Total>();
        await owner.Ask("add");
        await rig.Activate<Total>().Ask("add");

        Assert.Equal(expected, await owner.Ask("count"));
    }

    [Theory]
    [InlineData(true, "2")]
    [InlineData(false, "1")]
    public async Task Read_ArrivesDuringAComparison_IsCurrentOnlyWithItsOwnComparison(bool comparesAfterArrival, string expected)
    {
        await using var rig = await DurableRig.StartAsync(Configure(Safeguard.CompareAfterArrival, comparesAfterArrival));
        var owner = rig.Activate<Total>();
        await owner.Ask("add");
        var (hasRead, mayAnswer) = (new TaskCompletionSource(), new TaskCompletionSource());
        rig.Database.AfterRead = () => hasRead.TrySetResult() ? mayAnswer.Task : Task.CompletedTask;

        var early = owner.Ask("count");
        await hasRead.Task;
        await rig.Activate<Total>().Ask("add");
        var late = owner.Ask("count");
        mayAnswer.SetResult();

        Assert.Equal(("1", expected), (await early, await late));
    }

    [Fact]
    public async Task Read_ManyArriveDuringAComparison_ShareTheNextOne()
    {
        await using var rig = await DurableRig.StartAsync(Safeguards.All);
        var owner = rig.Activate<Total>();
        await owner.Ask("add");
        var (comparisons, mayAnswer) = (0, new TaskCompletionSource());
        rig.Database.AfterRead = () => Interlocked.Increment(ref comparisons) == 1 ? mayAnswer.Task : Task.CompletedTask;

        var reads = Enumerable.Range(0, 50).Select(_ => owner.Ask("count")).ToArray();
        mayAnswer.SetResult();

        Assert.All(await Task.WhenAll(reads), count => Assert.Equal("1", count));
        Assert.Equal(2, comparisons);
    }

    [Theory]
    [InlineData(true, Unavailable)]
    [InlineData(false, "1")]
    public async Task Read_StoreAnswersButAcceptsNoWrites_FailsOnlyIfWritesAreRequired(bool requiresWrites, string expected)
    {
        var withHealthChecks = new PostgresStoreProvider("Host=unused");
        await using var rig = await DurableRig.StartAsync(
            Configure(Safeguard.RequireWritableStore, requiresWrites), withHealthChecks, _clock);
        var owner = rig.Activate<Total>();
        await rig.Health.CheckAsync(default);
        await owner.Ask("add");
        Assert.Equal("1", await owner.Ask("count"));

        _clock.Advance(DatabaseAuthority.CheckValidFor);
        var read = owner.Ask("count", seconds: 1);
        _clock.Advance(requiresWrites ? TimeSpan.FromSeconds(1) : TimeSpan.Zero);

        Assert.StartsWith(expected, await read, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Read_HealthCheckExpiresWhileTheStoreAnswers_IsAnswered()
    {
        await using var rig = await DurableRig.StartAsync(Safeguards.All, new PostgresStoreProvider("Host=unused"), _clock);
        var owner = rig.Activate<Total>();
        await rig.Health.CheckAsync(default);
        await owner.Ask("add");
        rig.Database.AfterRead = () =>
        {
            _clock.Advance(DatabaseAuthority.CheckValidFor);
            return Task.CompletedTask;
        };

        Assert.Equal("1", await owner.Ask("count", seconds: 20).WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task Read_StoreIsSlow_DelaysNoCommitAndIsCurrent()
    {
        await using var rig = await DurableRig.StartAsync(Safeguards.All, new PostgresStoreProvider("Host=unused"), _clock);
        _clock.AutoAdvanceAmount = ReadRules.LongCommit;
        await rig.Health.CheckAsync(default);
        await rig.Health.CheckAsync(default);
        _clock.AutoAdvanceAmount = TimeSpan.Zero;
        var owner = rig.Activate<Total>();
        await owner.Ask("add");
        var (hasBegun, mayCompare, statements) = (new TaskCompletionSource(), new TaskCompletionSource(), 0);
        rig.Database.Before = () => ++statements == 1 && hasBegun.TrySetResult() ? mayCompare.Task : Task.CompletedTask;

        var read = owner.Ask("count");
        await hasBegun.Task;
        _clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal("2", await owner.Ask("add").WaitAsync(TimeSpan.FromMinutes(1)));
        mayCompare.SetResult();
        Assert.Equal(("2", 2), (await read, statements));

        await rig.Activate<Total>().Ask("add");
        Assert.Equal("3", await owner.Ask("count"));
    }

    [Fact]
    public async Task Read_HealthCheckIsLate_WaitsForIt()
    {
        await using var rig = await DurableRig.StartAsync(Safeguards.All, new PostgresStoreProvider("Host=unused"), _clock);
        var owner = rig.Activate<Total>();
        await owner.Ask("add");

        var read = owner.Ask("count");
        Assert.False(read.IsCompleted);
        await rig.Health.CheckAsync(default);

        Assert.Equal("1", await read);
    }

    [Theory]
    [InlineData(true, "2")]
    [InlineData(false, "Unknown StoreUnavailable")]
    public async Task Read_OtherClusterRunsASlowMethod_LetsItCommitOnlyWithoutAClaim(bool readsWithoutClaim, string expected)
    {
        await using var rig = await DurableRig.StartAsync(Configure(Safeguard.ReadWithoutClaim, readsWithoutClaim));
        var (reader, writer) = (rig.Activate<Total>(), rig.Activate<Total>());
        await reader.Ask("add");
        rig.Sharing.Update(new() { MustCompare = true });
        rig.Inside = () => reader.Ask("count");

        Assert.StartsWith(expected, await writer.Ask("addAndWait"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Change_KeyIsInMemory_NeedsNoComparison()
    {
        await using var rig = await DurableRig.StartAsync(Safeguards.All);
        var owner = rig.Activate<Total>();
        await owner.Ask("add");
        var statements = 0;
        rig.Database.Before = () => Task.FromResult(++statements);

        Assert.Equal(("2", 1), (await owner.Ask("add"), statements));
    }

    [Theory]
    [InlineData("add", "3")]
    [InlineData("look", "2")]
    [InlineData("addAndRefuse", "Refused")]
    public async Task Call_RanOnStaleState_IsUnknownAndItsRetryUsesTheStoredState(string method, string retried)
    {
        await using var rig = await DurableRig.StartAsync(Safeguards.All);
        var owner = rig.Activate<Total>();
        await owner.Ask("add");
        await rig.Activate<Total>().Ask("add");

        Assert.StartsWith("Unknown StoreUnavailable", await owner.Ask(method), StringComparison.Ordinal);
        Assert.StartsWith(retried, await owner.Ask(method), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Call_ThrowsOnStaleState_IsUnknownAndOnlyItsRetryFails()
    {
        await using var rig = await DurableRig.StartAsync(Safeguards.All);
        var owner = rig.Activate<Total>();
        await owner.Ask("add");
        await rig.Activate<Total>().Ask("add");

        Assert.StartsWith("Unknown StoreUnavailable", await owner.Ask("addAndFail"), StringComparison.Ordinal);
        await Assert.ThrowsAsync<TimeoutException>(() => owner.Ask("addAndFail"));
    }

    [Fact]
    public async Task Read_StaleReadsAlways_MissesChangesForTheMaximumStalenessOnly()
    {
        await using var rig = await DurableRig.StartAsync(Safeguards.All, clock: _clock);
        rig.Settings = rig.Settings with { StaleReads = StaleReads.Always, MaxStaleness = TimeSpan.FromSeconds(5) };
        var owner = rig.Activate<Total>();
        await owner.Ask("add");
        await rig.Activate<Total>().Ask("add");

        _clock.Advance(TimeSpan.FromSeconds(4.9));
        Assert.Equal("1", await owner.Ask("count"));
        _clock.Advance(TimeSpan.FromSeconds(0.1));
        Assert.Equal("2", await owner.Ask("count"));
    }

    [Theory]
    [InlineData(StaleReads.Never, 60_000, Unavailable)]
    [InlineData(StaleReads.DuringOutage, 60_000, "2")]
    [InlineData(StaleReads.DuringOutage, 1, Unavailable)]
    public async Task Read_StoreIsUnavailable_AnswersOnlyIfStaleReadsAllowIt(StaleReads staleReads, int maxStalenessMs, string expected)
    {
        await using var rig = await DurableRig.StartAsync(Safeguards.All);
        rig.Settings = rig.Settings with { StaleReads = staleReads, MaxStaleness = TimeSpan.FromMilliseconds(maxStalenessMs) };
        var owner = rig.Activate<Total>();
        await owner.Ask("add");
        await rig.Activate<Total>().Ask("add");
        Assert.Equal("2", await owner.Ask("count"));

        rig.Database.Cut();

        Assert.StartsWith(expected, await owner.Ask("count", seconds: 0.5), StringComparison.Ordinal);
    }

    private static Safeguards Configure(Safeguard safeguard, bool isOn) => isOn ? Safeguards.All : Safeguards.All.Without(safeguard);
}
