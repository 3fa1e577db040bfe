namespace Mesh.Tests.Simulation;

/// <summary>
/// Simulates a whole cluster under one seed: it forms, gets requests, suffers faults, and recovers. It must be healthy in the
/// end. The same seed gives the same run.
/// </summary>
internal sealed class SimulatedRun
{
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Suffered = TimeSpan.FromSeconds(18);
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Answered = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    private readonly World _world;
    private readonly Cluster _cluster;
    private readonly Load _load;
    private readonly FaultPlan _faults;
    private readonly OwnershipWatch _watch;
    private readonly History _history = new();
    private readonly List<string> _broken = [];

    private SimulatedRun(ulong seed, Safeguards safeguards, Trace trace, Deployment? deployment = null)
    {
        _world = new World(seed, trace);
        trace.World = _world;
        _cluster = new Cluster(_world, deployment ?? new Deployment(_world.Random.Fork(), safeguards), _history);
        _load = new Load(_world, _cluster, _history);
        _faults = new FaultPlan(_world, _cluster, _load);
        _watch = new OwnershipWatch(_world, _cluster);
    }

    /// <summary>Runs a seed, and returns the promises that were broken.</summary>
    public static Verdict Run(ulong seed, Safeguards? safeguards = null, bool traced = false)
    {
        var trace = new Trace(traced);
        Verdict? verdict = null;
        OnOwnThread(() => verdict = new SimulatedRun(seed, safeguards ?? Safeguards.All, trace).Run(seed));
        return verdict!;
    }

    /// <summary>Freezes one node for 10 s under load. Returns how many idempotent requests through other nodes got no reply.</summary>
    public static int FailedWhileFrozen(ulong seed, Safeguards safeguards)
    {
        var failed = 0;
        OnOwnThread(() => failed = new SimulatedRun(seed, safeguards, new Trace(isOn: false)).FailedWhileFrozen());
        return failed;
    }

    /// <summary>Runs an idle cluster for this time. Each suspicion is a false alarm.</summary>
    public static IReadOnlyList<string> FalseAlarms(ulong seed, TimeSpan idle)
    {
        IReadOnlyList<string> alarms = [];
        OnOwnThread(() => alarms = new SimulatedRun(seed, Safeguards.All, new Trace(isOn: false)).FalseAlarms(idle));
        return alarms;
    }

    /// <summary>Returns what each idle machine writes per second.</summary>
    public static IReadOnlyList<(double Writes, double Bytes)> IdleTraffic(int machines, int fullMesh)
    {
        IReadOnlyList<(double Writes, double Bytes)> traffic = [];
        OnOwnThread(() => traffic = new SimulatedRun(
            1, Safeguards.All, new Trace(isOn: false), Deployment.OfSize(machines, fullMesh)).IdleTraffic());
        return traffic;
    }

    /// <summary>A separate thread has no context on which continuations would run, and nothing else runs on it.</summary>
    private static void OnOwnThread(Action run)
    {
        var thread = new Thread(() => run());
        thread.Start();
        thread.Join();
    }

    private int FailedWhileFrozen()
    {
        _load.IsCalm = true; // handlers behave, and callers wait for 5 s
        _world.RunUntil(Settled);
        var frozen = _faults.FreezeOne(Settled + TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));
        _load.Run(_faults.HealedAt, perSecond: 20);
        _world.RunUntil(_faults.HealedAt + Answered);
        return _history.Asked.Count(asked => asked.Idempotent && asked.Calls.Any(
            call => call.Through.Machine != frozen && call.Result is not { IsReplied: true }));
    }

    private (double, double)[] IdleTraffic()
    {
        _world.RunUntil(Settled * 4);
        var before = _cluster.Network.Written.ToArray();
        var from = _world.Now;
        _world.RunUntil(from + Watched);
        return
        [
            .. _cluster.Network.Written.Zip(before, (now, then) => (
                (now.Writes - then.Writes) / Watched.TotalSeconds,
                (now.Bytes - then.Bytes) / Watched.TotalSeconds)),
        ];
    }

    private List<string> FalseAlarms(TimeSpan idle)
    {
        var alarms = new List<string>();
        _world.RunUntil(Settled);
        for (var end = _world.Now + idle; _world.Now < end;)
        {
            _world.RunUntil(_world.Now + CheckInterval);
            alarms.AddRange(
                from process in _cluster.Live
                from link in process.Runtime.Links.Active
                where link.IsSuspect
                select $"{_world.Now}: {process.Identity} suspects {link.Identity}: {link.Suspicion}");
        }

        return alarms;
    }

    private Verdict Run(ulong seed)
    {
        _world.RunUntil(Settled);
        _faults.Draw(Settled, Suffered);
        _load.Run(Suffered, perSecond: 15);
        _world.RunUntil(Suffered);
        _load.Run(_faults.HealedAt, perSecond: 4);
        _world.RunUntil(_faults.HealedAt);
        _load.IsCalm = true;
        _load.Run(_faults.HealedAt + Calm, perSecond: 2);
        _world.RunUntil(_faults.HealedAt + Calm);
        var last = _load.AskAll();
        _world.RunUntil(_faults.HealedAt + Calm + Answered);
        Check(last);
        return new Verdict(seed, [.. _broken.Concat(_world.Faults)], _history.Asked.Count, _world.Trace.Lines);
    }

    private void Check(IReadOnlyList<SimulatedRequest> last)
    {
        foreach (var asked in _history.Asked)
        {
            _broken.AddRange(Invariants.BrokenTo(asked).Select(broken => $"{broken}: {asked.Timeline()}"));
        }

        foreach (var asked in last.Where(asked => asked.Calls.Any(call => call.Result is not { IsReplied: true })))
        {
            _broken.Add($"all was well for {Calm.TotalSeconds} s, and it got no reply: {asked.Timeline()}");
        }

        _broken.AddRange(_watch.Shared.Values);
        _broken.AddRange(_watch.Unserved.Select(key => $"nobody serves '{key}' in the end"));
        foreach (var process in _cluster.Live)
        {
            CheckRest(process);
        }

        if (_cluster.Live.Count() != _cluster.Machines.Count)
        {
            _broken.Add($"only {string.Join(", ", _cluster.Live.Select(process => process.Identity))} live in the end");
        }

        var digests = _cluster.Live.Select(process => process.Runtime.View.Services.GetValueOrDefault(Deployment.Echo)?.Ring.Digest);
        if (digests.Distinct().Count() > 1)
        {
            _broken.Add("the nodes have not one ring in the end");
        }
    }

    /// <summary>Checks that nothing is counted as in flight when all requests have ended.</summary>
    private void CheckRest(SimProcess process)
    {
        if (process.Runtime.Router.InFlight != 0 || process.Runtime.Self.InFlight != 0)
        {
            _broken.Add($"{process.Identity} counts {process.Runtime.Router.InFlight} requests in flight, "
                + $"{process.Runtime.Self.InFlight} of them at itself, and there are none");
        }

        foreach (var link in process.Runtime.Links.Active.Where(link => link.InFlight != 0 || link.IsSuspect))
        {
            _broken.Add($"{process.Identity} counts {link.InFlight} requests in flight to {link.Identity}, "
                + $"and thinks of it: {link.Suspicion}");
        }
    }
}

/// <summary>The result of one run.</summary>
/// <param name="Seed">The seed, with which it can be repeated.</param>
/// <param name="Broken">Each broken promise, with the events of its request.</param>
/// <param name="Requests">The number of requests.</param>
/// <param name="Log">The log, if the run was traced.</param>
internal sealed record Verdict(ulong Seed, IReadOnlyList<string> Broken, int Requests, IReadOnlyList<string> Log)
{
    /// <summary>The class of the test that repeats it.</summary>
    public string Test { get; init; } = nameof(SimulationTests);

    /// <summary>A text that shows what broke, and how to repeat the run.</summary>
    public override string ToString() => string.Join(
        Environment.NewLine,
        [
            $"Seed {Seed} broke {Broken.Count} promises in {Requests} requests. Replay it with its log:",
            $"  MESH_SIMULATION_SEED={Seed} dotnet test Mesh.Tests --filter FullyQualifiedName~{Test}.OneSeed",
            .. Broken.Take(5),
        ]);
}
