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
        process.Runtime.ManagedNode.GetStoreCheck = () => _world.Now < until ? StoreCheckState.Late : StoreCheckState.Prompt;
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
