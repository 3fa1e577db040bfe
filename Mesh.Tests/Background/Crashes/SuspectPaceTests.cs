using Mesh.Background;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.Tests.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Background;

/// <summary>When the nodes of a cluster may run suspects. All rounds run on the test's thread, in virtual time.</summary>
public sealed class SuspectPaceTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(20);

    private readonly FakeTimeProvider _clock = new();
    private readonly ListLogger _log = new();
    private readonly Queue<IThreadPoolWorkItem> _work = new();
    private readonly SortedDictionary<string, SuspectPace> _running = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _members = new(StringComparer.Ordinal);
    private string? _unready;
    private int? _listed;
    private bool _hasFailedNode;
    private Action? _onAsked;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 40)];

    [Fact]
    public Task Suspect_OnASingleNode_RunsAtOnce() => RunAsync(() => Assert.True(Start("a").TryBegin(SuspectKind.LoneMail)));

    [Theory]
    [InlineData(2, 1, 0)]
    [InlineData(3, 1, 0)]
    [InlineData(3, 2, 120)]
    [InlineData(4, 2, 0)]
    [InlineData(5, 3, 30)]
    [InlineData(12, 1, 0)]
    public Task FirstSuspect_NodesAreLost_WaitsOnlyIfFewerThanHalfAreReady(int nodes, int lost, int seconds) => RunAsync(() =>
    {
        foreach (var kind in new[] { SuspectKind.Mail, SuspectKind.Step })
        {
            _running.Clear();
            _members.Clear();
            var survivor = Enumerable.Range(0, nodes).Select(number => Start($"n{number}")).ToList()[^1];
            Enumerable.Range(0, lost).ToList().ForEach(number => Crash($"n{number}"));

            Assert.Equal(seconds, WaitFor(survivor, kind, seconds: 200));
        }
    });

    [Fact]
    public Task FirstSuspect_NodeJoinsDuringARound_WaitsUntilThatNodeIsReady() => RunAsync(() =>
    {
        var (_, _, c) = (Start("a"), Start("b"), Start("c"));
        Crash("a");
        Crash("b");
        Start(_unready = "a");

        _onAsked = () => _members.Add("b");
        Assert.Null(WaitFor(c, SuspectKind.Mail, seconds: 10));

        Start("b");
        Assert.Equal(0, WaitFor(c, SuspectKind.Mail, seconds: 3));
    });

    [Fact]
    public Task LoneSuspect_LostNodeReturns_RunsWhenThatNodeIsReady() => RunAsync(() =>
    {
        var (_, b, _) = (Start("a"), Start("b"), Start("c"));
        _running.Remove("a");
        Assert.Null(WaitFor(b, SuspectKind.LoneMail, seconds: 3)); // the lost node is still a member

        _members.Remove("a");
        Assert.Null(WaitFor(b, SuspectKind.LoneMail, seconds: 10));

        Start(_unready = "d");
        Assert.Null(WaitFor(b, SuspectKind.LoneMail, seconds: 3));

        _unready = null;
        Assert.Equal(0, WaitFor(b, SuspectKind.LoneMail, seconds: 3));
    });

    [Fact]
    public Task LoneSuspect_LostNodeIsNeverReplaced_RunsAfterTheLimit() => RunAsync(() =>
    {
        var (_, b, _) = (Start("a"), Start("b"), Start("c"));
        Crash("a");

        Assert.Equal(120, WaitFor(b, SuspectKind.LoneStep, seconds: 200));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task LoneSuspect_OnTheLastSurvivor_WaitsForAnotherNodeWithoutALimit(bool isStep) => RunAsync(() =>
    {
        var (_, _, c) = (Start("a"), Start("b"), Start("c"));
        var kind = isStep ? SuspectKind.LoneStep : SuspectKind.LoneMail;
        Crash("a");
        Crash("b");
        Assert.Null(WaitFor(c, kind, seconds: 600));

        Start("d");

        Assert.Equal(0, WaitFor(c, kind, seconds: 3));
    });

    [Fact]
    public Task LoneSuspect_OtherNodeHasShutDown_RunsOnTheOnlyNodeAfterTheLimit() => RunAsync(() =>
    {
        var (_, b) = (Start("a"), Start("b"));
        Remove("a");

        Assert.Equal(120, WaitFor(b, SuspectKind.LoneMail, seconds: 200));
    });

    /// <summary>A model of culprits that one node has started together. Each further run crashes its node within a second.</summary>
    [Theory]
    [MemberData(nameof(Seeds))]
    public Task Culprits_NodesAreRestarted_LeaveANodeRunningUntilAllAreParked(int seed) => RunAsync(() =>
    {
        var random = new Random(seed);
        string[] names = [.. Enumerable.Range(0, random.Next(3, 6)).Select(number => $"n{number}")];
        Array.ForEach(names, name => Start(name));
        var crashes = Enumerable.Repeat(1, random.Next(1, 6)).ToArray(); // of each culprit
        var owners = crashes.Select(_ => names.OrderBy(_ => random.Next()).ToArray()).ToArray(); // in the order of the ring
        var runsOn = new string?[crashes.Length];
        var crashesAt = new Dictionary<string, int> { [names[0]] = 0 }; // in steps
        var returnsAt = new Dictionary<string, int>();
        for (var step = 0; Array.Exists(crashes, count => count < MailRules.CrashLimit); step++)
        {
            Assert.True(step * Step < TimeSpan.FromMinutes(10), "A culprit was not parked.");
            foreach (var name in names.Where(name => crashesAt.GetValueOrDefault(name, -1) == step))
            {
                Crash(name);
                returnsAt[name] = step + random.Next(100, 1_000);
                foreach (var culprit in Enumerable.Range(0, crashes.Length).Where(culprit => runsOn[culprit] == name))
                {
                    (crashes[culprit], runsOn[culprit]) = (crashes[culprit] + 1, null);
                }
            }

            Assert.NotEmpty(_running);
            foreach (var name in names.Where(name => returnsAt.GetValueOrDefault(name, -1) == step))
            {
                Start(name);
            }

            for (var culprit = 0; culprit < crashes.Length; culprit++)
            {
                var owner = owners[culprit].First(_running.ContainsKey);
                if (runsOn[culprit] is null && crashes[culprit] < MailRules.CrashLimit
                    && _running[owner].TryBegin(crashes[culprit] == 1 ? SuspectKind.Mail : SuspectKind.LoneMail))
                {
                    runsOn[culprit] = owner;
                    crashesAt[owner] = crashesAt.GetValueOrDefault(owner) > step ? crashesAt[owner] : step + random.Next(1, 50);
                }
            }

            Pass();
        }
    });

    [Fact]
    public Task Suspect_OnANewNode_WaitsForALossThatOnlyOthersHaveSeen() => RunAsync(() =>
    {
        Array.ForEach(["a", "b", "c"], name => Start(name));
        Remove("a");
        Remove("b");

        Assert.Equal(120, WaitFor(Start("a"), SuspectKind.LoneMail, seconds: 200));
    });

    [Fact]
    public Task FirstSuspect_OnANewNode_CountsTheNodesThatOnlyOthersHaveSeen() => RunAsync(() =>
    {
        Array.ForEach(["a", "b", "c", "d", "e"], name => Start(name));
        Array.ForEach(["a", "b", "c", "d"], Crash);

        Assert.Equal(30, WaitFor(Start("a"), SuspectKind.Mail, seconds: 60));
    });

    [Fact]
    public Task Suspect_AfterAllNodesHaveCrashed_WaitsForTheListedNodes() => RunAsync(() =>
    {
        _listed = 3;
        var a = Start("a");
        Assert.Null(WaitFor(a, SuspectKind.Mail, seconds: 10));

        Array.ForEach(["b", "c"], name => Start(name));

        Assert.Equal(0, WaitFor(a, SuspectKind.Mail, seconds: 10));
    });

    [Fact]
    public Task Suspects_OnSeveralNodes_RunOnOneNodeAtATime() => RunAsync(() =>
    {
        List<SuspectPace> waiting = [Start("a"), Start("b"), Start("c")];
        while (waiting.Count > 0)
        {
            var running = new List<SuspectPace>();
            for (var step = 0; step < 250; step++)
            {
                running.AddRange([.. waiting.Except(running).Where(node => node.TryBegin(SuspectKind.Mail))]);
                Pass();
            }

            Assert.Single(running).End(SuspectKind.Mail);
            waiting.Remove(running[0]);
        }
    });

    [Fact]
    public Task Suspect_AnotherNodeKeepsItsTurn_RunsAfterTheLimit() => RunAsync(() =>
    {
        var (a, b) = (Start("a"), Start("b"));
        a.Checked += () => a.TryBegin(SuspectKind.Mail);
        WaitFor(a, SuspectKind.Mail, seconds: 1);

        Assert.Equal(60, WaitFor(b, SuspectKind.Mail, seconds: 100));
    });

    [Fact]
    public Task LoneSuspect_BesideOtherKinds_ExcludesThemForALimitedTime() => RunAsync(() =>
    {
        var a = Start("a");
        Assert.True(a.TryBegin(SuspectKind.Mail) && a.TryBegin(SuspectKind.Step));

        Assert.Equal(10, WaitFor(a, SuspectKind.LoneStep, seconds: 60));
        Assert.Equal(30, WaitFor(a, SuspectKind.LoneMail, seconds: 60));
    });

    [Fact]
    public Task KeyWithASuspect_LostNodeReturns_GetsItsTurn() => RunAsync(() =>
    {
        var (_, b) = (Start("a"), Start("b"));
        Remove("a");
        var turns = 0;
        var gate = new SuspectGate(new(_clock, _log, b), () => Task.FromResult(++turns), _clock, TaskCreationOptions.None, default);
        Assert.False(gate.TryEnter(MailStep.RunAlone));
        PassSecond();
        Assert.Equal(0, turns);

        Start("a");
        PassSecond();

        Assert.Equal(1, turns);
    });

    [Fact]
    public Task KeyWithASuspect_WaitsLongForItsTurn_EntersInThatTurn() => RunAsync(() =>
    {
        var (_, b) = (Start("a"), Start("b"));
        var turn = new TaskCompletionSource();
        var gate = new SuspectGate(new(_clock, _log, b), () => turn.Task, _clock, TaskCreationOptions.None, default);
        Assert.False(gate.TryEnter(MailStep.RunAsSuspect));
        for (var second = 0; second < 5; second++)
        {
            PassSecond();
        }

        Assert.True(gate.TryEnter(MailStep.RunAsSuspect));

        gate.Exit();
        PassSecond();
        Assert.False(b.GetStatus(isReady: true).ClaimsTurn);
    });

    [Fact]
    public Task Suspect_HasWaitedLongForAPeerThatCrashes_WaitsForThatPeerAgain() => RunAsync(() =>
    {
        var (a, b, _) = (Start("a"), Start("b"), Start("c"));
        Crash("c");
        a.Checked += () => a.TryBegin(SuspectKind.Mail);
        WaitFor(a, SuspectKind.Mail, seconds: 1);
        Assert.Null(WaitFor(b, SuspectKind.Mail, seconds: 40));

        _running.Remove("a"); // the crashed node is still a member

        Assert.Equal(30, WaitFor(b, SuspectKind.Mail, seconds: 60));
    });

    private Task RunAsync(Action test) => Task.Run(() =>
    {
        WorkPool.Redirect(_work.Enqueue);
        try
        {
            test();
        }
        finally
        {
            WorkPool.Redirect(null);
        }
    });

    private SuspectPace Start(string name)
    {
        var pace = _running[name] = new(new NodeContext(name, _clock, _log), new(PaceRules.DefaultWait), new Cluster(this));
        _members.Add(name);
        Pass();
        return pace;
    }

    private void Remove(string name)
    {
        _running.Remove(name);
        _members.Remove(name);
        Pass();
    }

    private void Crash(string name)
    {
        _hasFailedNode = true;
        Remove(name);
        _hasFailedNode = false;
    }

    /// <summary>Begins a suspect as soon as it may run. Returns the wait in whole seconds; null if the suspect still waits.</summary>
    private int? WaitFor(SuspectPace node, SuspectKind kind, int seconds)
    {
        for (var waited = TimeSpan.Zero; waited.TotalSeconds < seconds; waited += Step)
        {
            if (node.TryBegin(kind))
            {
                return (int)Math.Round(waited.TotalSeconds);
            }

            Pass();
        }

        return null;
    }

    private void PassSecond()
    {
        for (var passed = TimeSpan.Zero; passed.TotalSeconds < 1; passed += Step)
        {
            Pass();
        }
    }

    private void Pass()
    {
        foreach (var node in _running.Values)
        {
            node.Observe();
        }

        while (_work.TryDequeue(out var item))
        {
            item.Execute();
        }

        _clock.Advance(Step);
    }

    private sealed class Cluster(SuspectPaceTests test) : ISuspectCluster
    {
        public IReadOnlyList<string> Nodes => [.. test._members];

        public bool HasFailedNode => test._hasFailedNode;

        public int? CountEarlierNodes() => test._listed;

        public Task<PaceStatus?> AskAsync(string peer)
        {
            test._onAsked?.Invoke();
            return Task.FromResult(test._running.GetValueOrDefault(peer)?.GetStatus(isReady: peer != test._unready));
        }
    }
}
