using System.Text.Json;
using Mesh.Storage;
using Mesh.Tests.Simulation.Bank;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Takeover;

/// <summary>
/// Simulates a cluster whose nodes share a store, under one seed. Nodes and networks fail, and others answer for the keys of those that are silent.
/// No answer may be older than what anybody was told before, and each deposit takes effect once. The same seed gives the same run.
/// </summary>
internal sealed class TakeoverRun
{
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Suffered = TimeSpan.FromSeconds(18);
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Answered = TimeSpan.FromSeconds(11);
    private static readonly string[] Keys = ["anna", "ben", "carl", "dora"];

    private readonly World _world;
    private readonly StoreServer _server;
    private readonly Cluster _cluster;
    private readonly AccountCallers _callers;
    private readonly FaultPlan _faults;

    private TakeoverRun(ulong seed, TimeSpan? readDuration, Trace trace, Safeguards? safeguards = null)
    {
        _world = new World(seed, trace);
        trace.World = _world;
        _server = new StoreServer(_world, Safeguards.All);
        var history = new History();
        _cluster = new Cluster(
            _world, new Deployment(_world.Random.Fork(), safeguards ?? Safeguards.All) { Store = _server, ReadDuration = readDuration }, history);
        _callers = new AccountCallers(_world, _cluster, Keys);
        _faults = new FaultPlan(_world, _cluster, new Load(_world, _cluster, history));
    }

    /// <summary>Runs a seed, and returns the promises that were broken.</summary>
    /// <param name="seed">Decides everything that happens.</param>
    /// <param name="readDuration">
    /// How long nodes answer from memory when no voter answers them, and without asking the voters; null for the usual rules.
    /// </param>
    /// <param name="traced">Whether to keep a log.</param>
    public static Verdict Run(ulong seed, TimeSpan? readDuration = null, bool traced = false) =>
        OnOwnThread(() => new TakeoverRun(
            seed, readDuration, new Trace(traced), Safeguards.All.Without(readDuration is null ? [] : [Safeguard.ConfirmedReads]))
            .Run(seed));

    /// <summary>Runs a seed whose machines are paused, some at the same time, beside one other fault. Their monotonic clocks don't count that.</summary>
    /// <inheritdoc cref="Run(ulong, TimeSpan?, bool)"/>
    public static Verdict RunWithPauses(ulong seed, Safeguards safeguards, bool traced = false) => OnOwnThread(() =>
    {
        var run = new TakeoverRun(seed, null, new Trace(traced), safeguards);
        run.Pause();
        return run.Run(seed) with { Test = nameof(PausedMachineTests) };
    });

    /// <summary>Loses one node under load. Returns how long the slowest request was not answered that came afterwards, or was under way.</summary>
    public static TimeSpan LongestWait(ulong seed) => LongestWait(seed, Safeguards.All, (run, machine) => run.Lose(machine));

    /// <summary>The same for a node that restarts at once, so that the cluster removes it before its lease has ended.</summary>
    public static TimeSpan LongestWaitWithRestart(ulong seed, Safeguards safeguards) =>
        LongestWait(seed, safeguards, (run, machine) => run._cluster.Kill(machine, run._world.Random.Seconds(0.05, 0.5)));

    private static TimeSpan LongestWait(ulong seed, Safeguards safeguards, Action<TakeoverRun, Machine> lose) =>
        OnOwnThread(() => new TakeoverRun(seed, null, new Trace(isOn: false), safeguards).LoseOne(lose));

    private static T OnOwnThread<T>(Func<T> run)
    {
        var result = default(T);
        var thread = new Thread(() => result = run()); // nothing else runs there, and it has no context
        thread.Start();
        thread.Join();
        return result!;
    }

    private Verdict Run(ulong seed)
    {
        _world.RunUntil(Settled);
        _faults.Draw(Settled, Suffered);
        _callers.Run(_faults.HealedAt, perSecond: 40);
        _world.RunUntil(_faults.HealedAt + Calm);
        var requests = _callers.Requests;
        _callers.Restart();
        _callers.AskAll();
        _world.RunUntil(_faults.HealedAt + Calm + Answered);
        List<string> broken = [.. _callers.Faults, .. _callers.Acknowledged.Select(FaultOf).OfType<string>(), .. _world.Faults];
        if (_callers.Unanswered > 0)
        {
            broken.Add($"all was well for {Calm.TotalSeconds} s, and {_callers.Unanswered} requests got no reply");
        }

        return new Verdict(seed, broken, requests, _world.Trace.Lines) { Test = nameof(TakeoverTests) };
    }

    private TimeSpan LoseOne(Action<TakeoverRun, Machine> lose)
    {
        _world.RunUntil(Settled);
        _callers.AskAll();
        _world.RunUntil(Settled * 2);
        _callers.Restart();
        var lost = _callers.Except = _world.Random.Pick(_cluster.Machines);
        _callers.Run(Settled * 4, perSecond: 50);
        _world.After(_world.Random.Seconds(1, 2), () =>
        {
            lose(this, lost);
            _callers.AskAll();
        });
        _world.RunUntil((Settled * 4) + Answered);
        return _callers.Unanswered > 0 ? TimeSpan.MaxValue : _callers.Longest;
    }

    private void Pause()
    {
        for (var count = _world.Random.Next(2, 8); count > 0; count--)
        {
            var (machine, lasts) = (_world.Random.Pick(_cluster.Machines), _world.Random.Seconds(0.2, 10));
            _world.After(_world.Random.Between(Settled, Suffered), () =>
            {
                _world.Trace.Add($"{machine} is paused for {lasts.TotalSeconds:0.000} s");
                machine.Alive?.Pause(machine.Alive.Clock, lasts);
            });
        }
    }

    private void Lose(Machine machine)
    {
        switch (_world.Random.Next(3))
        {
            case 0:
                _cluster.Kill(machine, Calm);
                break;
            case 1:
                _cluster.Vanish(machine, Calm);
                break;
            default:
                machine.Process!.Freeze();
                break;
        }
    }

    /// <summary>Returns what is wrong with an acknowledged deposit.</summary>
    private string? FaultOf((string Key, int Number) deposit)
    {
        var json = _server.Tables.Read(new DurableKey(BankNode.Service, deposit.Key))?.Stored.State;
        var times = json is null ? 0 : JsonSerializer.Deserialize<Account>(json, ContractJson.Options)!.Received.Count(number => number == deposit.Number);
        return times == 1 ? null : $"deposit #{deposit.Number} to {deposit.Key} was acknowledged, and took effect {times} times";
    }
}
