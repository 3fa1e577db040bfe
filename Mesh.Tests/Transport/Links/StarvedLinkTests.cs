using System.IO.Pipelines;
using Mesh.FailureDetection;
using Mesh.Hosting;
using Mesh.Identity;
using Mesh.Membership;
using Mesh.Routing;
using Mesh.Services;
using Mesh.Tests.Support;
using Mesh.Transport;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Transport;

/// <summary>By default, a node pings an idle peer every 500 ms, and waits 2 s for a handshake.</summary>
public sealed class StarvedLinkTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    private readonly FakeTimeProvider _clock = new();
    private readonly ListLogger _log = new();

    [Theory]
    [InlineData(true, 3, 500)]
    [InlineData(true, 4, 1_000)]
    [InlineData(true, 8, 1_000)]
    [InlineData(false, 8, 500)]
    public void IdlePace_NodeIsStarved_DoublesOnlyOnAnOverloadedReplica(bool isReplica, int doubt, int milliseconds)
    {
        using var link = CreateLink(CreatePlane(isReplica, doubt));

        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), link.IdlePace);
    }

    [Theory]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    [InlineData(false, false, true)]
    public void IdlePace_EitherReplicaStandsAside_IsNotDoubled(bool standsAside, bool hasJustReturned, bool peerStandsAside)
    {
        var plane = CreatePlane(isReplica: true, doubt: 8);
        using var link = CreateLink(plane);
        var channel = new StatusChannel(link.Identity, new(new Pipe().Writer, _clock, 1_000, _ => { }), isInbound: true);
        var status = new ReplicaStatus { Number = 1, AsideBecause = peerStandsAside ? ReplicaProblem.Draining : ReplicaProblem.None };

        if (standsAside)
        {
            plane.StandAside.GiveUp(ReplicaProblem.ThreadPoolStarved, new HashSet<string> { "cart" });
        }

        plane.StandAside.HasJustReturned = hasJustReturned;
        plane.Statuses.Open(channel);
        plane.Statuses.OnEntry(channel, new(status, Seen: 0, Reach.Reached));
        link.Activate(isSuspectAtFirst: true);
        link.ApplyPeerStatus();

        Assert.Equal(TimeSpan.FromMilliseconds(500), link.IdlePace);
    }

    [Theory]
    [InlineData(true, 1, 20, 2)]
    [InlineData(true, 1, 19, 16)]
    [InlineData(true, 8, 20, 16)]
    [InlineData(false, 8, 0, 2)]
    public async Task Dial_PeerIsSilent_WaitsLongerOnlyIfAReplicaIsStarvedOrNew(bool isReplica, int doubt, int secondsSinceJoin, int seconds)
    {
        var plane = CreatePlane(isReplica, doubt);
        using var link = CreateLink(plane);
        _clock.Advance(TimeSpan.FromSeconds(secondsSinceJoin));
        var timeout = CancellationToken.None;
        var dialler = new Dialler(plane, (_, cancellationToken) =>
        {
            timeout = cancellationToken;
            return new TaskCompletionSource<ConnectionContext>().Task.WaitAsync(cancellationToken);
        });
        var dial = dialler.DialAsync(link, CancellationToken.None);

        _clock.Advance(TimeSpan.FromSeconds(seconds) - Moment);
        Assert.False(timeout.IsCancellationRequested);

        _clock.Advance(Moment);
        Assert.True(timeout.IsCancellationRequested);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => dial);
    }

    [Theory]
    [InlineData(true, 19, 8)]
    [InlineData(true, 20, 1)]
    [InlineData(false, 0, 1)]
    public void InboundDoubt_AReplicaHasJoined_IsRaisedForTwentySeconds(bool isReplica, int secondsSinceJoin, int doubt)
    {
        var plane = CreatePlane(isReplica, doubt: 1);
        plane.JoinGrace.OnMemberAdded();

        _clock.Advance(TimeSpan.FromSeconds(secondsSinceJoin));

        Assert.Equal(doubt, plane.InboundDoubt);
    }

    [Fact]
    public async Task InboundLink_StarvedReplicaGetsNoHello_ReportsTheLongerTimeout()
    {
        await using var connection = new MemoryConnection(new Pipe().Reader, new Pipe().Writer);
        var ended = new InboundLink(connection, CreatePlane(isReplica: true, doubt: 8)).RunAsync();

        _clock.Advance(TimeSpan.FromSeconds(16));
        await ended.WaitAsync(Patience);

        Assert.Contains("00:00:16", Assert.Single(_log.Lines).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task TlsHandshake_StarvedReplicaGetsNoData_ReportsTheLongerTimeout()
    {
        var identity = ReplicaHosting.CreateIdentity(TestOptions.Of().Node, new NodeDirectory(_clock, Safeguards.All));
        var handshake = new Handshake(identity, [Roles.Node], Moment) { GetDoubt = () => 8 };
        await using var connection = new MemoryConnection(new Pipe().Reader, new Pipe().Writer);

        var (secured, reason) = await handshake.AcceptAsync(connection).WaitAsync(Patience);

        Assert.Null(secured);
        Assert.Contains("00:00:00.008", reason, StringComparison.Ordinal);
    }

    private DataPlane CreatePlane(bool isReplica, int doubt)
    {
        var options = TestOptions.Of();
        options = options with { Node = options.Node with { IsReplica = isReplica } };
        var plane = TestPlane.Of(options, _clock, new ServiceHosts([], null), _log);
        plane.Node.LastingDoubt = doubt;
        return plane;
    }

    private Link CreateLink(DataPlane plane) =>
        new(Members.Of("peer"), plane, new RequestRouter("node1", TestOptions.Of().Requests, 0, _clock, new Random(1)));
}
