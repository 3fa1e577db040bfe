using System.Runtime.Serialization;
using Akka.Actor;
using Mesh.Membership;
using Mesh.Serialization;
using Mesh.Tests.Support;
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
    public void Read_RefusalOfMesh1_MakesAVoterWaitAlthoughAMajorityCouldForm()
    {
        var ofMesh1 = _serializer.ToBinary(new Refused(true, ["other versions"]))[..^1];
        var majority = Hear(Of("a", 3), "b", new InNone(List(3), At('a')), TimeSpan.Zero);

        var state = Hear(majority, "c", (BootstrapMessage)_serializer.FromBinary(ofMesh1, "formation-refused-1"), TimeSpan.Zero);

        Mentions.All(Assert.IsType<BootstrapDecision.Waits>(state.Judge(TimeSpan.Zero)).Why, "Stop all nodes of Mesh 1.x", "docs/releases/2.0.0.md");
        var later = BootstrapState.Fresh * 1.25;
        state = Hear(Hear(state, "b", new InNone(List(3), At('a')), later / 2), "b", new InNone(List(3), At('a')), later);
        Assert.IsType<BootstrapDecision.Forms>(state.Judge(later));
    }

    [Fact]
    public void Read_AnnouncementOfMesh1_MakesTheOnlySeedNeitherJoinNorForm()
    {
        const string ManifestOfMesh1 = "formation-call-1";
        var announcement = new ClusterAnnouncement(1, new(ClusterId.New(), HasQuorum: false, ReachableVoters: 0));
        var read = (BootstrapMessage)_serializer.FromBinary(_serializer.ToBinary(announcement), ManifestOfMesh1);

        var decision = Hear(Of("a", 1, alone: true), "w", read, TimeSpan.Zero).Judge(TimeSpan.Zero);

        Assert.Contains("Mesh 1.x", Assert.IsType<BootstrapDecision.Waits>(decision).Why, StringComparison.Ordinal);
        Assert.NotEqual(ManifestOfMesh1, _serializer.Manifest(announcement)); // a node of Mesh 1.x would join the announced cluster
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
        new ClusterQuery(new JoiningNode(1, 65_535, "points-per-weight=256", List(7), "node-ä", At('a'), int.MinValue)
        {
            ClusterName = "shop",
            Application = "Shop cart:1",
        }),
        new InCluster(-1, new ClusterStatus(new ClusterId(ulong.MaxValue), true, 7, IsForming: true)),
        new InNone(List(3), At('c')),
        new Refused(true, ["x is 1; it must be 2.", "y is 3; it must be 4."]),
        new Wait("the name is held"),
        new ClusterAnnouncement(5, new ClusterStatus(new ClusterId(1), false, 0)),
    ];
}
