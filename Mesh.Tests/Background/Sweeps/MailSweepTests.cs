using System.Collections.Concurrent;
using System.Collections.Frozen;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Background;

/// <summary>Tests how keys are notified of their messages and reminders.</summary>
public sealed class MailSweepTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<string> _woken = new();
    private MailRig _rig = null!;

    public async Task InitializeAsync() => _rig = await MailRig.StartAsync();

    public async Task DisposeAsync() => await _rig.DisposeAsync();

    [Fact]
    public async Task Notification_MoreMessagesArriveWhileItIsPending_IsRepeatedOnceAfterward()
    {
        var (pending, notified) = (new ConcurrentQueue<TaskCompletionSource>(), new SemaphoreSlim(0));
        _rig.OnNotice = key =>
        {
            _woken.Enqueue(key.Key);
            pending.Enqueue(new());
            notified.Release();
            return pending.Last().Task;
        };
        var a = _rig.Activate("a");
        foreach (var cents in new[] { 1, 2, 3 })
        {
            await a.Ask("transfer", $$"""{"to":"b","cents":{{cents}}}""");
            await (cents == 1 ? notified.WaitAsync() : Task.CompletedTask);
        }

        Assert.Equal(["b"], _woken);
        pending.First().SetResult();
        await notified.WaitAsync();
        pending.Last().SetResult();
        Assert.Equal(["b", "b"], _woken);
    }

    [Fact]
    public async Task Sweep_DueRemindersAndStrandedMessages_WakesTheirKeys()
    {
        var a = _rig.Activate("a");
        await a.Ask("transfer", """{"to":"left","cents":1}""");
        await a.Ask("save", """{"cents":1,"inSeconds":600}"""); // later than one PassUntilAsync advances the clock

        using var sweep = Start("node1", Member("node1"));

        await PassUntilAsync("left");
        Assert.DoesNotContain("a", _woken);
        _rig.Clock.Advance(TimeSpan.FromSeconds(600));
        await PassUntilAsync("a");
    }

    [Fact]
    public async Task Sweep_AfterAStart_WakesKeysWithMessagesInItsFirstSearch()
    {
        await _rig.Activate("a").Ask("transfer", """{"to":"left","cents":1}""");
        var (clock, woken) = (new TimerSignalingClock(), new TaskCompletionSource<string>());
        var view = CreateView(Member("node1"));
        using var sweep = _rig.Store.CreateSweep(
            new("node1", clock, _rig.Node.Log), ["account"], () => view, key => Task.FromResult(woken.TrySetResult(key.Key)));
        sweep.Start();
        await clock.HasTimer.Task;

        clock.Advance(MailRules.SweepInterval);

        Assert.Equal("left", await woken.Task.WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task Sweep_OlderAndUnreachableNodesComeFirst_RunsOnTheFirstEligibleNode()
    {
        var old = Member("node0") with { Roles = [NodeRoles.DurablePrefix + "account"] };
        MeshMember[] members = [old, Member("node1") with { Reachable = false }, .. Enumerable.Range(2, 8).Select(number => Member($"node{number}"))];
        await _rig.Activate("a").Ask("save", """{"cents":1,"inSeconds":0}""");
        var others = new ConcurrentQueue<string>();

        using var idle = Start("node9", members, others);
        using var sweep = Start("node2", members);
        await PassUntilAsync("a");

        Assert.Empty(others);
    }

    [Theory]
    [InlineData("node1", 0)]
    [InlineData("node2", 5)]
    [InlineData("node3", 10)]
    [InlineData("node9", null)] // not a member
    public void GetMinOverdue_LaterPositionOfTheNode_ReturnsALongerDelay(string node, int? seconds) =>
        Assert.Equal(
            seconds,
            SweepRules.GetMinOverdue("account", node, CreateView(Member("node3"), Member("node1"), Member("node2")), _ => false)?.TotalSeconds);

    [Theory]
    [InlineData("node1", "node2")] // the node that sweeps is lost
    [InlineData("node2", "node1")]
    public async Task Sweep_LinkFindsANodeLost_WakesKeysWithMessagesInItsNextSearch(string lost, string survivor)
    {
        var (clock, view) = (new TimerSignalingClock(), CreateView(Member("node1"), Member("node2")));
        using var sweep = _rig.Store.CreateSweep(new(survivor, clock, _rig.Node.Log), ["account"], () => view, Wake);
        sweep.Start();
        await clock.HasTimer.Task;
        sweep.SweepNow(wakesAllMail: false); // notes the owners
        await _rig.Activate("a").Ask("transfer", """{"to":"left","cents":1}""");

        sweep.IsLost = member => member.Name == lost;

        // The clock stands still, so no periodic search can find the message.
        await Eventually.Async(
            () =>
            {
                sweep.SweepNow(wakesAllMail: false);
                return _woken.Contains("left");
            },
            () => "the key was not woken",
            TimeSpan.FromSeconds(20));

        Task Wake(DurableKey key)
        {
            _woken.Enqueue(key.Key);
            return Task.CompletedTask;
        }
    }

    /// <summary>The first node may have lost its connection to the store, for example.</summary>
    [Fact]
    public async Task Sweep_FirstNodeDoesNotSweep_AnotherNodeTakesOver()
    {
        var a = _rig.Activate("a");
        await a.Ask("save", """{"cents":1,"inSeconds":0}""");
        await a.Ask("transfer", """{"to":"left","cents":1}""");

        using var sweep = Start("node2", Member("node1"), Member("node2"));

        await PassUntilAsync("a");
        await PassUntilAsync("left");
        await PassUntilAsync(() => _rig.Store.Get<SweepTakeovers>().IsActive("account"));
    }

    [Fact]
    public async Task Start_ManyIdleServices_SendsNoStatementForEachService()
    {
        string[] services = ["account", .. Enumerable.Range(0, 100).Select(number => $"idle{number}")];
        var member = Members.Of("node1") with { Roles = [.. services.Select(service => NodeRoles.MailPrefix + service)] };
        var offered = CreateView(member).Services["account"];
        var view = MeshView.Empty with { Services = services.ToFrozenDictionary(service => service, _ => offered) };
        await _rig.Activate("a").Ask("save", """{"cents":1,"inSeconds":3}""");
        var (began, statements) = (_rig.Clock.GetUtcNow(), 0);
        _rig.Database.Before = () => Task.FromResult(Interlocked.Increment(ref statements));

        // After a long round, each service searches again with its own statements. A delayed thread must not cause such a round.
        var node = new NodeContext("node1", new FixedTimestampClock(_rig.Clock), _rig.Node.Log);
        using var sweep = _rig.Store.CreateSweep(node, services, () => view, key =>
        {
            _woken.Enqueue(key.Key);
            return Task.CompletedTask;
        });
        sweep.Start();
        await PassUntilAsync("a");

        // A round checks all services for due work and for messages, and then searches the one service that has work.
        var rounds = (int)((_rig.Clock.GetUtcNow() - began) / MailRules.SweepInterval);
        Assert.InRange(Volatile.Read(ref statements), 2, 3 * rounds);
    }

    [Fact]
    public async Task Start_EachStatementTakesManyRounds_StillFindsStrandedMessages()
    {
        await _rig.Activate("a").Ask("transfer", """{"to":"left","cents":1}""");
        var testEnded = new TaskCompletionSource();
        _rig.Database.Before = () => Task.WhenAny(testEnded.Task.WaitAsync(10 * MailRules.SweepInterval, _rig.Clock));

        using var sweep = Start("node1", Member("node1"));

        try
        {
            await PassUntilAsync("left");
        }
        finally
        {
            testEnded.SetResult(); // closing the store waits for its statements
        }
    }

    [Fact]
    public async Task Sweep_PacedWorkflowWithABacklog_WakesTimersAndTheNewestMessagesBesideIt()
    {
        var a = _rig.Activate("a");
        foreach (var receiver in Enumerable.Range(0, 5).Select(number => $"big{number}"))
        {
            await a.Ask("transfer", $$"""{"to":"{{receiver}}","cents":1}""");
        }

        var view = CreateView(Member("node1") with { Roles = Member("node1").Roles.Add($"{NodeRoles.ConcurrentStartsPrefix}account:1") });
        var never = new TaskCompletionSource();
        var isFirst = true;
        using var sweep = _rig.Store.CreateSweep(_rig.Node, ["account"], () => view, key =>
        {
            _woken.Enqueue(key.Key);
            return Interlocked.Exchange(ref isFirst, false) ? never.Task : Task.CompletedTask; // the backlog makes no progress
        });
        sweep.Start();
        await PassUntilAsync("big0");

        await a.Ask("transfer", """{"to":"quiet","cents":1}""");
        await a.Ask("save", """{"cents":1,"inSeconds":1}""");

        await PassUntilAsync("quiet");
        await PassUntilAsync("a");
    }

    [Fact]
    public async Task Sweep_RingChangesDuringAPacedBacklog_WakesTheNewestMessagesAgain()
    {
        var a = _rig.Activate("a");
        foreach (var receiver in "big0 big1 holder".Split(' '))
        {
            await a.Ask("transfer", $$"""{"to":"{{receiver}}","cents":1}""");
        }

        var view = CreateView(CreatePacedMember("node1"));
        var never = new TaskCompletionSource();
        var isFirst = true;
        using var sweep = _rig.Store.CreateSweep(_rig.Node, ["account"], () => Volatile.Read(ref view), key =>
        {
            _woken.Enqueue(key.Key);
            return Interlocked.Exchange(ref isFirst, false) ? never.Task : Task.CompletedTask; // the backlog makes no progress
        });
        sweep.Start();
        await PassUntilAsync("holder");

        var changed = view.Services["account"] with { RingVersion = 2 };
        Volatile.Write(ref view, view with { Services = view.Services.Keys.ToFrozenDictionary(service => service, _ => changed) });

        await PassUntilAsync(() => _woken.Count(key => key == "holder") == 2);
    }

    [Fact]
    public void BacklogWatch_BacklogMovesAndThenStops_IsStuckOnlyThen()
    {
        var watch = new BacklogWatch();
        long[][] searches = [[1, 2, 3, 4], [2, 3, 4], [3, 4], [4, 5], [4, 6]]; // 5 and 6 are handled before they count as stranded

        Assert.Equal([false, false, false, false, true], searches.Select(watch.IsStuck).ToArray());
    }

    [Fact]
    public async Task Sweep_PacedBacklogDoesNotMove_AnotherNodeTakesOver()
    {
        await _rig.Activate("a").Ask("transfer", """{"to":"left","cents":1}""");

        using var sweep = Start("node2", CreatePacedMember("node1"), CreatePacedMember("node2"));

        await PassUntilAsync("left");
    }

    private static MeshMember CreatePacedMember(string name) =>
        Member(name) with { Roles = Member(name).Roles.Add($"{NodeRoles.ConcurrentStartsPrefix}account:1") };

    private static MeshMember Member(string name) => Members.Of(name) with { Roles = [NodeRoles.DurablePrefix + "account", NodeRoles.MailPrefix + "account"] };

    private MailSweep Start(string node, params MeshMember[] members) => Start(node, members, _woken);

    private MailSweep Start(string node, MeshMember[] members, ConcurrentQueue<string> woken)
    {
        var view = CreateView(members);
        var sweep = _rig.Store.CreateSweep(new(node, _rig.Clock, _rig.Node.Log), ["account"], () => view, Wake);
        sweep.Start();
        return sweep;

        Task Wake(DurableKey key)
        {
            woken.Enqueue(key.Key);
            return Task.CompletedTask;
        }
    }

    private static MeshView CreateView(params MeshMember[] members)
    {
        var ring = Ring.Build(members.Select(member => new RingMember(member.Name, 1)), 16);
        return MeshView.Empty with
        {
            Services = new Dictionary<string, ServiceView> { ["account"] = new("account", ring, 1, [.. members]) }.ToFrozenDictionary(),
        };
    }

    /// <summary>Advances the clock until a key has been woken.</summary>
    private Task PassUntilAsync(string key) => PassUntilAsync(() => _woken.Contains(key));

    private Task PassUntilAsync(Func<bool> condition) => Eventually.Async(
        () =>
        {
            _rig.Clock.Advance(MailRules.SweepInterval);
            return condition();
        },
        () => $"woken were {string.Join(", ", _woken)}",
        TimeSpan.FromSeconds(20));

    /// <summary>A clock that has the date and the timers of another clock, but measures every duration as zero.</summary>
    private sealed class FixedTimestampClock(TimeProvider clock) : TimeProvider
    {
        public override long GetTimestamp() => 0;

        public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            clock.CreateTimer(callback, state, dueTime, period);
    }

    private sealed class TimerSignalingClock : FakeTimeProvider
    {
        public TaskCompletionSource HasTimer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            HasTimer.TrySetResult();
            return timer;
        }
    }
}
