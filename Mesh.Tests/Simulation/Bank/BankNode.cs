using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Mesh.Telemetry;
using Mesh.Tests.Support;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>
/// One process of a simulated node. Real components run the requests, messages and reminders of durable keys, and this class does the work
/// of the node's actors.
/// </summary>
internal sealed class BankNode : WorldProcess
{
    public const string Service = "account";
    public const int MaxPayloadBytes = 100_000;

    private static readonly TimeSpan SweepInterval = TimeSpan.FromMilliseconds(50);
    private static readonly MeshOptions Options = TestOptions.Of();

    private readonly List<KeyHolders> _holders = [];
    private readonly ServiceHosts _services;
    private readonly HashSet<string> _keys = []; // the keys that are assigned to this node
    private readonly World _world;
    private long _epoch; // changes when another node may have served a key of this node

    /// <param name="world">The simulated world.</param>
    /// <param name="member">The node as a member of the cluster.</param>
    /// <param name="server">The database.</param>
    /// <param name="safeguards">The safeguards that are on.</param>
    /// <param name="view">Returns the members of the cluster.</param>
    /// <param name="notify">Notifies a key of its messages.</param>
    /// <param name="services">The services that the node offers; null for the account service.</param>
    /// <param name="isReplica">Whether only the store can confirm reads, as in replica mode.</param>
    public BankNode(
        World world,
        MeshMember member,
        StoreServer server,
        Safeguards safeguards,
        Func<MeshView> view,
        Func<BankNode, DurableKey, Task> notify,
        IReadOnlyList<StoredService>? services = null,
        bool isReplica = false)
        : base(world)
    {
        (_world, Member) = (world, member);
        var random = world.Random.Fork();
        Clock = new VirtualClock(
            world,
            this,
            random.Seconds(1, 1_000_000),
            (random.NextDouble() - 0.5) * 200e-6,
            WorldTime.Start + random.Between(TimeSpan.FromMilliseconds(-20), TimeSpan.FromMilliseconds(20)));

        // The simulated database has no standby, and no health checks for which a replica's reads could wait.
        var context = new NodeContext(member.Name, Clock, world.Trace, safeguards.Without(Safeguard.RequireWritableStore));
        CheckMailbox checkMailbox = key => notify(this, key);
        var settings = new KeySettings(MaxPayloadBytes) { TrustsLease = !isReplica };
        var store = new TestKeys(new PostgresStoreProvider(""), context, settings, view, checkMailbox);
        Store = store;
        Commits = store.Get<StoreHealth>().Commits;
        var options = new StoreOptions { Clock = Clock, Resumption = TaskCreationOptions.None, NewClaim = random.NextInt64 };
        store.Connection.Use(StateStore.OpenAsync(server.Connect(this), options, CancellationToken.None).GetAwaiter().GetResult()); // completes at once

        var running = new RunningRequests(Clock, TimeSpan.FromMinutes(1));
        var hosts = new List<KeyedHost>();
        foreach (var service in services ?? [Accounts])
        {
            var definition = Options.ServiceDefaults with
            {
                Name = service.Name,
                Type = service.Host,
                IsDurable = true,
                SharedCommits = service == Accounts ? SharedCommits.On : SharedCommits.Auto, // accounts have a live object
                Affinity = Affinity.Preferred, // the simulation assigns keys, and may assign a key to two nodes
            };
            var host = new KeyedHost(definition, MaxPayloadBytes, Clock, running) { Node = member.Name, Log = context.ThrottledLog };
            _holders.Add(new KeyHolders(
                host, key => new GuardedKey(service.Create(store, key, new LeasedKey(this, host, key, key.Key)), () => Serves(key.Key))));
            host.Owner = _holders[^1];
            hosts.Add(host);
        }

        _services = new ServiceHosts(hosts, running, new Deduplicator(Clock, Options.Dedup, running));
        Queries = store.Get<ServiceQueriesFactory>().Create(Service, typeof(Account));
        Schedule(TimeSpan.Zero, store.CreateSweep(context, member.Services, view, checkMailbox).Start);
        Schedule(SweepInterval, Sweep);
    }

    /// <summary>The accounts' service.</summary>
    public static StoredService Accounts { get; } = StoredService.Of<IAccount, AccountService, Account>();

    /// <summary>The node as a member of the cluster.</summary>
    public MeshMember Member { get; }

    public override string Name => Member.Name;

    public VirtualClock Clock { get; }

    public TestKeys Store { get; }

    public CommitCounts Commits { get; }

    /// <summary>The queries of the accounts. The first query of any node registers the index.</summary>
    public ServiceQueries Queries { get; }

    /// <summary>Creates a member that offers the given services, or the account service if they are null.</summary>
    public static MeshMember NewMember(string name, int incarnation, IReadOnlyList<StoredService>? services = null) =>
        Members.Of(name, incarnation) with
        {
            Services = [.. (services ?? [Accounts]).Select(service => service.Name)],
            Roles =
                [.. (services ?? [Accounts]).SelectMany(service => service.Roles)],
        };

    /// <summary>The time until which the node may serve its keys.</summary>
    public TimeSpan LeaseEnd { get; private set; }

    /// <summary>Extends the node's lease to the given time.</summary>
    public void Renew(TimeSpan leaseEnd)
    {
        _epoch += _world.Now < LeaseEnd ? 0 : 1;
        LeaseEnd = leaseEnd;
    }

    /// <summary>Lets the node serve a key.</summary>
    public void Gain(string key)
    {
        _keys.Add(key);
        _epoch++;
    }

    /// <summary>Takes a key away from the node. Completes when the key has stopped.</summary>
    public Task LoseAsync(string key) =>
        _keys.Remove(key) ? Task.WhenAll(_holders.Select(holders => holders.StopAsync(key))) : Task.CompletedTask;

    /// <summary>Stops the idle keys. The next request loads them again.</summary>
    public void StopIdle() => _holders.ForEach(holders => holders.StopIdle());

    /// <summary>Accepts a request from the network.</summary>
    /// <param name="letter">The request.</param>
    /// <param name="sink">Receives the answer.</param>
    public void Accept(Letter letter, IReplySink sink)
    {
        var request = new IncomingRequest(0, sink, letter.Service, letter.Key, letter.Payload, Clock.Monotonic() + letter.Deadline)
        {
            RequestId = letter.Id,
            MayHaveRun = letter.MayHaveRun,
        };
        if (Serves(letter.Key))
        {
            _services.Accept(request);
        }
        else
        {
            request.Answer(AttemptReply.Rejected(Reason.Moved, "another node serves it."));
        }
    }

    private bool Serves(string key) => _world.Now < LeaseEnd && _keys.Contains(key);

    private void Sweep()
    {
        Schedule(SweepInterval, Sweep);
        _services.Sweep(Clock.Monotonic());
    }

    private sealed class LeasedKey(BankNode node, KeyedHost host, Activation activation, string key) : ServedKey(host, activation)
    {
        public override bool IsHere => node.Serves(key);

        public override long? Epoch => node.Serves(key) ? node._epoch : null;

        public override ValueTask<bool> IsTakenAsync(CancellationToken giveUp) => new(node.Serves(key));
    }
}
