using System.Text.Json;
using Mesh.FailureDetection;
using Mesh.Storage;
using Mesh.Tests.Simulation.Bank;
using Mesh.TypedServices;

namespace Mesh.Tests.Simulation.Takeover;

/// <summary>Replicas with stored accounts in virtual time, whose faults a test causes step by step.</summary>
internal sealed class SlowReplicaRun
{
    private static readonly string[] Keys = [.. Enumerable.Range(0, 24).Select(number => $"account-{number}")];

    private readonly World _world;
    private readonly StoreServer _server;

    private SlowReplicaRun(ulong seed, int replicas, bool mayStandAside)
    {
        _world = new World(seed, new Trace(isOn: false));
        _server = new StoreServer(_world, Safeguards.All);
        Cluster = new Cluster(_world, Deployment.CreateReplicas(replicas, _server, mayStandAside), new History());
        Callers = new AccountCallers(_world, Cluster, Keys) { Except = Victim.Machine };
        Pass(seconds: 3 + _world.Random.NextDouble());
        Load(seconds: 2);
    }

    public Cluster Cluster { get; }

    public AccountCallers Callers { get; }

    /// <summary>The replica through which no call enters.</summary>
    public SimProcess Victim => Cluster.Processes[0];

    /// <summary>How many methods have run in vain, because another replica claimed their key before the commit.</summary>
    public long DiscardedRuns =>
        Cluster.Processes.SelectMany(process => process.Accounts!.Commits.All)
            .Where(commits => commits.Outcome == CommitOutcome.ClaimLost)
            .Sum(commits => commits.Count);

    /// <summary>Runs a scenario with several seeds, and checks that no answer was stale and that each deposit took effect once.</summary>
    public static Task CheckAsync(int replicas, Action<SlowReplicaRun> scenario, bool mayStandAside = true) => Task.Run(() =>
        Assert.All(new SeedRange(1, 5).All, seed =>
        {
            var run = new SlowReplicaRun(seed, replicas, mayStandAside);
            scenario(run);
            run.CheckState();
        }));

    public void Pass(double seconds) => _world.RunUntil(_world.Now + TimeSpan.FromSeconds(seconds));

    /// <summary>Holds the database's answers to a replica, whose check of the database is late meanwhile.</summary>
    public void SilenceStore(SimProcess process, double seconds)
    {
        var until = _world.Now + TimeSpan.FromSeconds(seconds);
        _server.HoldAnswers(process, TimeSpan.FromSeconds(seconds));
        process.Runtime.ManagedNode.GetStoreCheck = () => new(_world.Now < until ? StoreCheckState.Late : StoreCheckState.Prompt);
    }

    /// <summary>Delays the database's answers to a replica. Its checks begin within a second, and then follow each other without a pause.</summary>
    public void SlowDownStore(SimProcess process, double latencySeconds)
    {
        var latency = TimeSpan.FromSeconds(latencySeconds);
        var firstCheck = _world.Now + TimeSpan.FromSeconds(_world.Random.NextDouble());
        _server.DelayAnswers(process, latency);
        process.Runtime.ManagedNode.GetStoreCheck = () =>
        {
            if (_world.Now < firstCheck || latency == TimeSpan.Zero)
            {
                return new(StoreCheckState.Prompt);
            }

            var (answered, running) = Math.DivRem((_world.Now - firstCheck).Ticks, latency.Ticks);
            return new(new TimeSpan(running).TotalSeconds > 0.5 ? StoreCheckState.Late : StoreCheckState.Prompt)
            {
                Running = new(running),
                Last = answered >= 1 ? latency : TimeSpan.Zero,
                BeforeLast = answered >= 2 ? latency : TimeSpan.Zero,
            };
        };
    }

    /// <summary>Changes keys for some time that no replica has claimed yet.</summary>
    public void LoadNewKeys(double seconds) =>
        new AccountCallers(_world, Cluster, [.. Enumerable.Range(0, 10_000).Select(number => $"new-{number}")]) { OnlyDeposits = true }
            .Run(_world.Now + TimeSpan.FromSeconds(seconds), perSecond: 20);

    /// <summary>Calls random keys for some time, and checks meanwhile that some replicas never choose themselves as a stand-in.</summary>
    public void LoadWithoutStandIns(double seconds, params SimProcess[] processes)
    {
        var end = _world.Now + TimeSpan.FromSeconds(seconds);
        Callers.AskAll();
        Callers.Run(end, perSecond: 50);
        for (; _world.Now < end; Pass(seconds: 0.05))
        {
            foreach (var process in processes)
            {
                var routes = Keys.Select(key => process.Runtime.Router.Explain(BankNode.Service, key)!);
                Assert.DoesNotContain(routes, route => route.Chosen == process.Machine.Name && route.Owner != route.Chosen);
            }
        }
    }

    /// <summary>Starves the victim, and sends no call until it has noticed the delay. A call that began before would end on the victim.</summary>
    public void StarveVictim()
    {
        Victim.StarvePool();
        Pass(seconds: 0.8);
    }

    /// <summary>Calls every key now, and random keys for some time. Then allows a second for the last answers.</summary>
    public void Load(double seconds)
    {
        Callers.AskAll();
        Callers.Run(_world.Now + TimeSpan.FromSeconds(seconds), perSecond: 50);
        Pass(seconds + 1);
    }

    /// <summary>Explains the routes of the victim's keys, as the last replica sees them.</summary>
    public Mesh.Routing.RouteExplanation[] ExplainVictimsKeys() =>
    [
        .. Keys.Select(key => Cluster.Processes[^1].Runtime.Router.Explain(BankNode.Service, key)!).Where(route => route.Owner == Victim.Machine.Name),
    ];

    private void CheckState()
    {
        Assert.Empty(_world.Faults.Concat(Callers.Faults));
        Assert.NotEmpty(Callers.Acknowledged);
        foreach (var (key, number) in Callers.Acknowledged)
        {
            var json = _server.Tables.Read(new DurableKey(BankNode.Service, key))?.Stored.State;
            Assert.Single(JsonSerializer.Deserialize<Account>(json, ContractJson.Options)!.Received, number);
        }
    }
}
