using System.Collections.Frozen;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Routing;
using Mesh.Tests.Support;
using Mesh.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Routing;

/// <summary>A router with fake peers, and a clock that the test moves. Its only service is <c>s</c>.</summary>
internal sealed class RoutingRig
{
    public const string Key = "a key";

    /// <summary>How much of its outbox a connection had taken when it was lost.</summary>
    public const long Taken = 1_000;

    private static MeshMember Member(params string[] prefixes) =>
        Members.Of("node1") with { Roles = [.. prefixes.Select(prefix => prefix + "s")], Services = ["s"], Voter = true };

    public RoutingRig(
        int peers = 3, string hocon = "", bool keyed = false, bool strict = false, bool durable = false)
    {
        Options = TestOptions.Of(hocon);
        Router = new RequestRouter(Options.Node.Name, Options.Requests, Options.Decisions, Clock, new Random(1)) { GetDoubt = () => Doubt };
        Peers = [.. Enumerable.Range(1, peers).Select(i => new FakePeer($"node{i}"))];
        Routes = RoutesOver(Peers, Options.DefinitionOf("s"), keyed, strict, durable);
        TakeRoutes();
    }

    public FakeTimeProvider Clock { get; } = new();

    public MeshOptions Options { get; }

    public RequestRouter Router { get; }

    public TimeSpan Deadline { get; set; } = TimeSpan.FromSeconds(1);

    public int Doubt { get; set; } = 1;

    public FakePeer[] Peers { get; }

    public ServiceRoutes Routes { get; }

    /// <summary>The preference list of <see cref="Key"/>, the owner first.</summary>
    public FakePeer[] Preferred => PreferredFor(Ring.PositionOf(Key));

    public static ServiceRoutes RoutesOver(
        IPeer[] peers, ServiceDefinition definition, bool keyed = false, bool strict = false, bool durable = false)
    {
        var ring = Ring.Build(peers.Select(peer => new RingMember(peer.Name, 1)), 256);
        MeshMember[] members = durable ? [Member(NodeRoles.KeyedPrefix, NodeRoles.StrictPrefix, NodeRoles.DurablePrefix)]
            : strict ? [Member(NodeRoles.KeyedPrefix, NodeRoles.StrictPrefix)]
            : keyed ? [Member(NodeRoles.KeyedPrefix)]
            : [];
        return new ServiceRoutes(new ServiceView("s", ring, 1, [.. members]), peers, definition);
    }

    /// <summary>Gives the router its routes, as after each change of the node's view.</summary>
    public void TakeRoutes() => TakeRoutes(Routes);

    public void TakeRoutes(ServiceRoutes routes) =>
        Router.Routes = new RouteTable(new Dictionary<string, ServiceRoutes> { ["s"] = routes }.ToFrozenDictionary(), IsInCluster: true);

    public FakePeer[] PreferredFor(ulong position)
    {
        var list = new int[Peers.Length];
        Routes.Ring.PreferenceListAt(position, list);
        return Array.ConvertAll(list, member => Peers[member]);
    }

    public Task<RequestResult> Send(
        bool idempotent = false, string? key = Key, string? id = null, CancellationToken cancellation = default) => Router
        .SendAsync(
            "s",
            key,
            "hello"u8.ToArray(),
            new() { Deadline = Deadline, Idempotent = idempotent, RequestId = id },
            cancellation)
        .AsTask();

    public void Reply(FakePeer peer, in AttemptReply answer) => Router.Reply(peer.LastId, answer);

    /// <summary>Makes a peer suspect, and notifies the router.</summary>
    public void Suspect(FakePeer peer)
    {
        peer.IsSuspect = true;
        Router.RerouteFrom(peer);
    }

    /// <summary>Moves the clock, and lets the router check its requests.</summary>
    public void Pass(int milliseconds)
    {
        Clock.Advance(TimeSpan.FromMilliseconds(milliseconds));
        Router.EndOverdue();
    }

    /// <summary>Moves the clock past the deadline, and lets the router check its requests.</summary>
    public void PassDeadline()
    {
        Clock.Advance(Deadline);
        Router.EndOverdue();
    }
}
