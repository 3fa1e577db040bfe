using System.Collections.Frozen;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Storage;
using Mesh.Tests.Support;
using Mesh.TypedServices;

namespace Mesh.Tests.Keys;

/// <summary>What a key with a store keeps, whatever becomes of its requests, its owners and the database.</summary>
public sealed class DurableKeyTests : IAsyncLifetime
{
    private const double TimeForOneTry = 3; // in seconds, on a busy machine

    private DurableRig _rig = null!;
    private Owner<Total> _owner = null!;

    public async Task InitializeAsync()
    {
        _rig = await DurableRig.StartAsync();
        _owner = _rig.Activate<Total>();
    }

    public async Task DisposeAsync() => await _rig.DisposeAsync();

    [Theory]
    [InlineData("add", nameof(RequestKind.Call))]
    [InlineData("count", nameof(RequestKind.ReadOnlyCall))]
    [InlineData("$mail", nameof(RequestKind.MailboxNotification))] // a mailbox turn has the same payload, and a caller must not reach it
    [InlineData("$refresh", nameof(RequestKind.Refresh))]
    [InlineData("$changeReminders", nameof(RequestKind.ReminderChange))]
    [InlineData("$other", nameof(RequestKind.Call))]
    public void Classify_PayloadOfCaller_ReturnsKindThatCallersMayUse(string method, string kind) =>
        Assert.Equal(kind, _owner.Content.Classify(TypedCall.ToPayload(method, default)).ToString());

    [Fact]
    public async Task TheNextOwnerHasWhatTheLastOneHasAnswered()
    {
        await _owner.Ask("add");
        await _owner.Ask("add");

        Assert.Equal("2", await _rig.Activate<Total>().Ask("count"));
        Assert.Equal("3", await _rig.Activate<Total>().Ask("add"));
    }

    [Fact]
    public async Task ARequestThatChangesNothingIsNotStored()
    {
        await _owner.Ask("add");
        Assert.Equal("1", await _owner.Ask("look", id: "node1 1"));
        Assert.Equal("1", await _owner.Ask("count"));

        Assert.Equal(1, _rig.Database.Commits);
    }

    [Fact]
    public async Task AMethodThatFailsOrRefusesLeavesNoTrace()
    {
        await _owner.Ask("add");

        await Assert.ThrowsAsync<TimeoutException>(() => _owner.Ask("addAndFail"));
        Assert.Equal("Refused Unprocessable no: Not now.", await _owner.Ask("addAndRefuse"));

        Assert.Equal("1", await _owner.Ask("count"));
        Assert.Equal("1", await _rig.Activate<Total>().Ask("count"));
    }

    [Fact]
    public async Task ClearedStateIsGoneForTheNextOwnerToo()
    {
        await _owner.Ask("add");
        await _owner.Ask("clear");
        await _owner.Content.StopAsync(new(DeactivationReason.Idle, TimeSpan.FromMinutes(1), TimeProvider.System));

        Assert.Equal("0", await _rig.Activate<Total>().Ask("count"));
    }

    [Fact]
    public async Task AReaderSeesTheLastCommittedStateAndDoesNotWaitForACommit()
    {
        await _owner.Ask("add");
        var (committing, go) = (new TaskCompletionSource(), new TaskCompletionSource());
        _rig.Database.Before = () =>
        {
            _rig.Database.Mend(); // on a slow machine the commit counts as a long one, and the reader asks the store
            committing.SetResult();
            return go.Task;
        };
        var adding = Task.Run(() => _owner.Ask("add"));
        await committing.Task;

        Assert.Equal("1", await _owner.Ask("count"));
        Assert.False(adding.IsCompleted);
        go.SetResult();
        Assert.Equal("2", await adding);
        Assert.Equal("2", await _owner.Ask("count"));
    }

    [Fact]
    public async Task ACallerThatGoesAwayDoesNotStopACommit()
    {
        using var caller = new CancellationTokenSource();
        await _owner.Ask("look");
        _rig.Database.Before = caller.CancelAsync;

        Assert.Equal("1", await _owner.Ask("add", cancellation: caller.Token));
        Assert.Equal("1", await _rig.Activate<Total>().Ask("count"));
    }

    [Fact]
    public async Task ARepeatedRequestGetsItsFirstAnswerFromWhoeverHasTheKey()
    {
        Assert.Equal("1", await _owner.Ask("add", id: "mine", again: true));
        Assert.Equal("2", await _owner.Ask("add"));

        Assert.Equal("1", await _owner.Ask("add", id: "mine", again: true));
        Assert.Equal("1", await _rig.Activate<Total>().Ask("add", id: "mine", again: true));
        Assert.Equal("2", await _owner.Ask("count"));
    }

    [Theory]
    [InlineData("look", "0")]
    [InlineData("addAndRefuse", "Refused Unprocessable no: Not now.")]
    public async Task RepeatedRequest_ThatChangedNothing_GetsItsFirstAnswer(string method, string answer)
    {
        Assert.Equal(answer, await _owner.Ask(method, id: "mine", again: true));
        await _owner.Ask("add");

        Assert.Equal(answer, await _owner.Ask(method, id: "mine", again: true));
    }

    [Fact]
    public async Task AKeyThatIsReadOnceStaysWithItsOwner()
    {
        await _owner.Ask("add");
        var reader = _rig.Activate<Total>();
        Assert.Equal("1", await reader.Ask("count"));
        Assert.Equal("2", await _owner.Ask("add"));

        Assert.Equal("2", await reader.Ask("count"));
        Assert.StartsWith("Unknown StoreUnavailable", await _owner.Ask("add"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task WhatSomebodyElseHasStoredIsSeenAfterARefresh()
    {
        await _owner.Ask("add");
        await _rig.Activate<Total>().Ask("add");
        Assert.Equal("1", await _owner.Ask("count"));

        Assert.Equal("", await _owner.Ask("$refresh"));
        Assert.Equal("2", await _owner.Ask("count"));
    }

    [Fact]
    public async Task ACallThatAServiceRepeatsIsAnsweredAgainIfItChangedSomethingAndRunsAgainIfNot()
    {
        await _owner.Ask("add", id: "~call-0 run1", again: true);
        await _owner.Ask("look", id: "~call-1 run1", again: true);
        await _owner.Ask("add");

        Assert.Equal("1", await _owner.Ask("add", id: "~call-0 run2", again: true));
        Assert.Equal("1", await _owner.Ask("look", id: "~call-1 run1", again: true));
        Assert.Equal("2", await _owner.Ask("look", id: "~call-1 run2", again: true));
    }

    [Fact]
    public async Task AnIdThatWasUsedForAnotherRequestIsRefused()
    {
        await _owner.Ask("add", id: "mine", again: true);

        Assert.StartsWith("Rejected RequestIdReused", await _owner.Ask("clear", id: "mine", again: true), StringComparison.Ordinal);
        Assert.Equal("1", await _owner.Ask("count"));
    }

    [Fact]
    public async Task WhileTheStoreIsOutOfReachNothingChangesAndTheCallerHearsOfItBeforeItsDeadline()
    {
        await _owner.Ask("add");
        _rig.Database.Cut();

        var answer = await _owner.Ask("add", seconds: TimeForOneTry);

        Assert.StartsWith("Rejected StoreUnavailable", answer, StringComparison.Ordinal);
        Assert.Contains("the cable is cut", answer, StringComparison.Ordinal);
        Assert.Equal("1", await _owner.Ask("count"));
        _rig.Database.Mend();
        Assert.Equal("2", await _owner.Ask("add"));
    }

    [Fact]
    public async Task AKeyThatCantBeLoadedIsRejectedAndLoadedLater()
    {
        _rig.Database.Cut();
        Assert.StartsWith("Rejected StoreUnavailable", await _owner.Ask("count", seconds: 0.3), StringComparison.Ordinal);

        _rig.Database.Mend();
        Assert.Equal("0", await _owner.Ask("count"));
    }

    [Fact]
    public async Task ACommitInDoubtIsSettledByTheNextAttempt()
    {
        await _owner.Ask("add");
        _rig.Database.AfterCommit = () =>
        {
            _rig.Database.Cut();
            throw new DatabaseException(DatabaseFault.InDoubt, "the cable was cut");
        };
        var answer = await _owner.Ask("add", id: "node1 7", seconds: TimeForOneTry);
        Assert.StartsWith("Unknown StoreUnavailable", answer, StringComparison.Ordinal);

        _rig.Database.Mend();
        Assert.Equal("2", await _owner.Ask("add", id: "node1 7", again: true));
        Assert.Equal("2", await _owner.Ask("count"));
    }

    [Fact]
    public async Task AnOwnerThatAnotherOneFollowedStoresNothing()
    {
        await _owner.Ask("add");
        Assert.Equal("1", await _rig.Activate<Total>().Ask("look"));

        // Its method has run: a request that must not run twice ends here.
        Assert.StartsWith("Unknown StoreUnavailable", await _owner.Ask("add"), StringComparison.Ordinal);
        Assert.Equal("1", await _rig.Activate<Total>().Ask("count"));
    }

    [Fact]
    public async Task ARequestWhoseMethodHasRunIsNotRejectedAsMoved()
    {
        using var stop = new CancellationTokenSource();
        var leaving = _rig.Activate<Total>(stopping: stop.Token);
        await leaving.Ask("look"); // so that loading takes nothing of the short deadline
        _rig.Inside = () =>
        {
            _rig.Database.LostConnections++; // so that what the method has read is checked
            _rig.Database.Cut();
            return stop.CancelAsync();
        };

        Assert.StartsWith("Unknown StoreUnavailable", await leaving.Ask("lookAndWait", seconds: TimeForOneTry), StringComparison.Ordinal);
    }

    [Fact]
    public async Task AfterALostConnectionAKeyIsCheckedBeforeItAnswers()
    {
        await _owner.Ask("add");
        await _rig.Activate<Total>().Ask("add");
        Assert.Equal("1", await _owner.Ask("count")); // it has no way to know of the other claim

        _rig.Database.LostConnections++;
        Assert.Equal("2", await _owner.Ask("count"));
    }

    [Fact]
    public async Task StateThatIsTooLargeIsRefusedWithItsSize()
    {
        await _owner.Ask("add");

        var answer = await _owner.Ask("fill", """{"bytes":20000}""");

        Assert.Matches(@"^Refused Unprocessable state-refused: .* 200\d\d bytes; the maximum is 10000", answer);
        Assert.Equal("2", await _owner.Ask("add"));
    }

    [Fact]
    public async Task MembersThatThisVersionDoesNotKnowAreKept()
    {
        await _owner.Ask("fill", """{"bytes":3}""");
        var later = _rig.Activate<LaterTotal>();
        await later.Ask("add");
        await later.Ask("fill", """{"bytes":2}""");
        await _rig.Activate<Total>().Ask("add");

        var row = await _rig.Database.ReadAsync(new DurableKey("counter", "a"));
        Assert.Equal("""{"count":2,"text":"xxx","steps":[0,0]}""", System.Text.Encoding.UTF8.GetString(row!.Stored.State!));
    }

    [Fact]
    public async Task ANodeThatLosesItsLeaseWhileItLoadsAKeyDoesNotServeIt()
    {
        _rig.Database.Before = () =>
        {
            _owner.Host.Strict = WithoutLease();
            return Task.CompletedTask;
        };

        Assert.StartsWith("Rejected Moved", await _owner.Ask("add"), StringComparison.Ordinal);
        Assert.Equal(0, _rig.Database.Commits);
    }

    [Fact]
    public async Task KeysAreRefusedOnceANodeWithAnotherFileOffersTheService()
    {
        await _owner.Ask("add");
        _rig.View = ViewOf("store:here");
        Assert.Equal("2", await _rig.Activate<Total>().Ask("add"));

        _rig.View = ViewOf("store:elsewhere");

        Assert.Matches("^Rejected StoreUnavailable .*that node2 does not use", await _rig.Activate<Total>().Ask("add"));
    }

    private static MeshView ViewOf(string roleOfTheOther)
    {
        MeshMember[] members = [Members.Of("node1") with { Roles = ["store:here"] }, Members.Of("node2") with { Roles = [roleOfTheOther] }];
        var ring = Ring.Build(members.Select(member => new RingMember(member.Name, 1)), 16);
        return MeshView.Empty with
        {
            Services = new Dictionary<string, ServiceView> { ["counter"] = new("counter", ring, 1, [.. members]) }.ToFrozenDictionary(),
        };
    }

    private static KeyOwnershipGuard WithoutLease() => new(
        "counter",
        new("node1", 1),
        new(TimeProvider.System),
        _ => false,
        (_, _) => false,
        TimeProvider.System,
        Safeguards.All);
}
