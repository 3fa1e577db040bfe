using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Tests.Simulation.Bank;
using Mesh.Tests.Support;

namespace Mesh.Tests.Simulation;

/// <summary>The machines of one run, and the configuration of their nodes.</summary>
internal sealed class Deployment
{
    /// <summary>A service with handlers and preferred affinity.</summary>
    public const string Echo = "echo";

    /// <summary>A service with keyed actors and strict affinity.</summary>
    public const string Counter = "counter";

    // Read once, because parsing takes longer than a run.
    private static readonly MeshOptions Defaults = TestOptions.Of(
        """
        mesh.ring.points-per-weight = 16
        mesh.service-defaults { concurrency = 8, queue-limit = 16, max-queue-wait = off }
        """);

    private static readonly ServiceDefinition Accounts = Defaults.ServiceDefaults with
    {
        Name = BankNode.Service,
        Type = typeof(StatefulService<IAccount, AccountService, Account>),
        IsDurable = true,
        QueueLimit = 1_000,
    };

    private static readonly int[] Sizes = [3, 3, 3, 4, 5];
    private static readonly int[] SparseSizes = [4, 5, 6, 8];

    /// <summary>The share of runs in which some pairs of nodes have no link.</summary>
    private const double SparseShare = 0.3;

    private readonly bool _isSparse;
    private readonly int _fullMesh = Defaults.Links.FullMesh;

    public Deployment(SeededRandom random, Safeguards safeguards)
    {
        Safeguards = safeguards;
        var machines = random.Pick(Sizes);
        var voters = machines == 5 && random.Chance(0.5) ? 5 : 3;
        _isSparse = random.Chance(SparseShare);
        if (_isSparse)
        {
            _fullMesh = random.Next(1, 3);
            (machines, voters) = (random.Pick(SparseSizes), 3);
        }

        Machines = [.. Enumerable.Range(0, machines).Select(index => new Machine(index, index < voters))];
        Voters = voters;
    }

    private Deployment(int machines, int fullMesh)
    {
        (Safeguards, Voters, _fullMesh) = (Safeguards.All, 3, fullMesh);
        Machines = [.. Enumerable.Range(0, machines).Select(index => new Machine(index, index < Voters))];
    }

    public Safeguards Safeguards { get; private init; }

    /// <summary>The database of a service whose state is stored; null for none.</summary>
    public StoreServer? Store { get; init; }

    /// <summary>
    /// How long nodes answer from memory when no voter answers them; null for the default. A node's roles always announce the default.
    /// </summary>
    public TimeSpan? ReadDuration { get; init; }

    public ImmutableArray<Machine> Machines { get; }

    public int Voters { get; }

    private bool HasReplicas { get; init; }

    private bool MayStandAside { get; init; }

    /// <summary>Creates nodes whose links and keys follow the rules of replica mode. The model of the membership still has voters.</summary>
    public static Deployment CreateReplicas(int machines, StoreServer store, bool mayStandAside) =>
        new(machines, Defaults.Links.FullMesh)
        {
            Store = store,
            HasReplicas = true,
            MayStandAside = mayStandAside,
            Safeguards = Safeguards.All.Without(Safeguard.RequireWritableStore), // the simulated store has no health check
        };

    /// <summary>Creates a deployment of this size with three voters.</summary>
    public static Deployment OfSize(int machines, int fullMesh) => new(machines, fullMesh);

    public Machine MachineNamed(string name) => Machines.First(machine => machine.Name == name);

    public MeshOptions CreateOptions(Machine machine) => Defaults with
    {
        Node = Defaults.Node with
        {
            Name = machine.Name,
            Hostname = machine.Name,
            Port = 4053,
            DataPort = 4054,
            Seeds = [.. Machines.Where(other => other.IsVoter && !HasReplicas).Select(other => new HostPort(other.Name, 4053))],
            IsReplica = HasReplicas,
        },
        StandAside = new(MayStandAside),
        Links = Defaults.Links with
        {
            FullMesh = _fullMesh,
            IdleAfter = _isSparse ? TimeSpan.FromSeconds(2) : Defaults.Links.IdleAfter, // so that links come and go
        },
        Lease = Defaults.Lease with { ReadDuration = ReadDuration ?? Defaults.Lease.ReadDuration },
        Services = [Defaults.ServiceDefaults with { Name = Echo, Type = typeof(SimHandler) }, .. Store is null ? [] : new[] { Accounts }],
    };

    /// <summary>Returns the roles of a node.</summary>
    public ImmutableArray<string> GetRoles(NodeOptions node)
    {
        string[] keyed = Store is null ? [Counter] : [Counter, BankNode.Service];
        return
        [
            .. NodeRoles.Of(node, [Echo, .. keyed], keyed, keyed, node.DataPort),
            NodeRoles.NamePrefix + node.Name,
            .. Store is null ? [] : new[]
            {
                NodeRoles.DurablePrefix + BankNode.Service,
                $"{NodeRoles.ReadLeasePrefix}{Defaults.Lease.ReadDuration.TotalMilliseconds}",
            },
            .. Store is not null && Safeguards.IsOn(Safeguard.ConfirmedReads) ? [NodeRoles.ConfirmsReads] : Array.Empty<string>(),
        ];
    }
}
