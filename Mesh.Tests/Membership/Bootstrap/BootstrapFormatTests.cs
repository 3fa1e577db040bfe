using System.Runtime.Serialization;
using Akka.Actor;
using Mesh.Membership;
using Mesh.Serialization;
using static Mesh.Tests.Membership.BootstrapRig;

namespace Mesh.Tests.Membership;

public sealed class BootstrapFormatTests : IAsyncLifetime
{
    private readonly ActorSystem _system = ActorSystem.Create("formats");
    private readonly MeshSerializer _serializer;

    public BootstrapFormatTests() => _serializer = new((ExtendedActorSystem)_system);

    public static TheoryData<string> Manifests => [.. All().Select(BootstrapFormat.ManifestOf)];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _system.Terminate();

    [Theory]
    [MemberData(nameof(Manifests))]
    public void WhatANewerProgramAddsIsPassedOver(string manifest)
    {
        var message = Message(manifest);

        Assert.Equivalent(message, _serializer.FromBinary([.. _serializer.ToBinary(message), 1, 2, 3], manifest), strict: true);
    }

    [Fact]
    public void Read_QueryWithOrWithoutTheClusterName_ReturnsTheNameIfItWasSent()
    {
        const string Manifest = "formation-question-1";
        var bytes = _serializer.ToBinary(new ClusterQuery(new(1, 2, "x", List(1), "b", At('a'), 1) { ClusterName = "shop" }));
        var ofEarlierRelease = bytes[..^"\u0004shop\0\0".Length];

        Assert.Equal("shop", Assert.IsType<ClusterQuery>(_serializer.FromBinary(bytes, Manifest)).Asker.ClusterName);
        Assert.Null(Assert.IsType<ClusterQuery>(_serializer.FromBinary(ofEarlierRelease, Manifest)).Asker.ClusterName);
    }

    [Fact]
    public void Read_AnswerOfAnEarlierRelease_HasAMemberWithoutNameRoles()
    {
        const string Manifest = "formation-in-cluster-1";
        var bytes = _serializer.ToBinary(new InCluster(1, new(ClusterId.New(), true, 1)));

        Assert.False(Assert.IsType<InCluster>(_serializer.FromBinary(bytes, Manifest)).Status.HasMemberWithoutNameRoles);
        Assert.True(Assert.IsType<InCluster>(_serializer.FromBinary(bytes[..^1], Manifest)).Status.HasMemberWithoutNameRoles);
    }

    [Fact]
    public void Read_QueryOfAnEarlierRelease_DoesNotReadCompactRoles()
    {
        const string Manifest = "formation-question-1";
        var bytes = _serializer.ToBinary(new ClusterQuery(new(1, 2, "x", List(1), "b", At('a'), 1) { ReadsCompactRoles = true, ReadsNameRoles = true }));

        Assert.True(Assert.IsType<ClusterQuery>(_serializer.FromBinary(bytes, Manifest)).Asker.ReadsCompactRoles);
        Assert.True(Assert.IsType<ClusterQuery>(_serializer.FromBinary(bytes, Manifest)).Asker.ReadsNameRoles);
        Assert.False(Assert.IsType<ClusterQuery>(_serializer.FromBinary(bytes[..^1], Manifest)).Asker.ReadsNameRoles);
        Assert.False(Assert.IsType<ClusterQuery>(_serializer.FromBinary(bytes[..^2], Manifest)).Asker.ReadsCompactRoles);
    }

    [Fact]
    public void TheVotersComeAlong()
    {
        var voters = new VoterList(long.MaxValue, List(7));
        BootstrapMessage[] messages =
        [
            new ClusterQuery(new JoiningNode(1, 2, "x", List(7), "b", At('a'), 1) { List = 4, Database = new(Guid.NewGuid(), "shop at db1:5432") }),
            new InCluster(1, new ClusterStatus(new ClusterId(1), true, 7)) { Voters = voters },
            new ClusterAnnouncement(1, new ClusterStatus(new ClusterId(1), true, 7)) { Voters = voters },
            new InNone(List(3), null) { Voters = voters },
        ];

        Assert.All(messages, message => Assert.Equivalent(
            message, _serializer.FromBinary(_serializer.ToBinary(message), BootstrapFormat.ManifestOf(message)), strict: true));
    }

    [Theory]
    [MemberData(nameof(Manifests))]
    public void AMessageLongerThanAnyIsRefused(string manifest) => Assert.Throws<SerializationException>(
        () => _serializer.FromBinary([.. _serializer.ToBinary(Message(manifest)), .. new byte[16 * 1024]], manifest));

    [Theory]
    [InlineData("a\u001b[2J")]
    [InlineData("a\nb")]
    public void WhatDoesNotBelongIntoALogIsRefused(string reason) => Assert.Throws<SerializationException>(
        () => _serializer.FromBinary(_serializer.ToBinary(new Wait(reason)), "formation-wait-1"));

    private static BootstrapMessage Message(string manifest) => All().Single(message => BootstrapFormat.ManifestOf(message) == manifest);

    private static IEnumerable<BootstrapMessage> All() =>
    [
        new ClusterQuery(new JoiningNode(1, 65_535, "points-per-weight=256", List(7), "node-ä", At('a'), int.MinValue)),
        new InCluster(-1, new ClusterStatus(new ClusterId(ulong.MaxValue), true, 7, IsForming: true)),
        new InNone(List(3), At('c')),
        new Refused(true, ["x is 1; it must be 2.", "y is 3; it must be 4."]),
        new Wait("the name is held"),
        new ClusterAnnouncement(5, new ClusterStatus(new ClusterId(1), false, 0)),
    ];
}
