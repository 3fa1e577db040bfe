using System.Collections.Immutable;
using System.IO.Compression;
using System.Reflection;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Util;
using CsCheck;
using Mesh.Configuration;
using Mesh.Serialization;
using Mesh.Tests.Support;

namespace Mesh.Tests.Transport;

/// <summary>Akka's gossip, which has all members in one message.</summary>
public sealed class ClusterSerializerTests : IAsyncLifetime
{
    private const string Manifest = "Akka.Cluster.GossipEnvelope, Akka.Cluster";
    private const int FrameBytes = 128_000;

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)ActorSystem.Create("test", "akka.loglevel = OFF");
    private readonly Config _settings = ConfigurationFactory.Empty
        .WithFallback(AkkaConfig.Build(TestDeployment.Options(string.Empty), [], 4_054))
        .GetConfig("akka.actor.serialization-settings.akka-cluster");

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _system.Terminate();

    [Fact]
    public void AGossipOfAnySizeFitsIntoAFrameAndIsReadAgain()
    {
        var (serializer, former) = (new ClusterSerializer(_system, _settings), new GuardedSerializer(_system, _settings));
        Gen.Select(Gen.Int[1, 2_000], Gen.Int).Seeded().Sample(
            (count, seed) =>
            {
                var gossip = GossipOf(count, new Random(seed));
                var (plain, sent) = (former.ToBinary(gossip), serializer.ToBinary(gossip));

                Assert.InRange(sent.Length, 1, FrameBytes - 2_000);
                Assert.Equal(plain, former.ToBinary(serializer.FromBinary(sent, Manifest)));
                Assert.Equal(plain.Length <= FrameBytes - ClusterSerializer.EnvelopeBytes, plain.AsSpan().SequenceEqual(sent));
            },
            iter: 10,
            threads: 1);
    }

    [Fact]
    public void FromBinary_GossipIsNotAdmitted_DropsOnlyGossip()
    {
        ClusterSerializer.FilterGossip(_system, () => false);
        var serializer = new ClusterSerializer(_system, _settings);
        var leave = New("ClusterUserAction+Leave", new Address("akka.tcp", "mesh", "host", 4_053));

        Assert.False(RoundTrip(GossipOf(3, new Random(1))) is IClusterMessage);
        Assert.Equal(leave, RoundTrip(leave));

        object RoundTrip(object message) => serializer.FromBinary(serializer.ToBinary(message), serializer.Manifest(message));
    }

    [Fact]
    public void WhatGrowsWithoutAnEndIsRefused()
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.Fastest))
        {
            gzip.Write(new byte[ClusterSerializer.MaxBytes + 1]);
        }

        Assert.Throws<SerializationException>(() => new ClusterSerializer(_system, _settings).FromBinary(bytes.ToArray(), Manifest));
        Assert.Throws<SerializationException>(() => new ClusterSerializer(_system, _settings).FromBinary([0x1F, 0x8B, 1, 2, 3], Manifest));
    }

    /// <summary>A gossip of members that all have changed it, as Akka makes it; its types are internal.</summary>
    private static object GossipOf(int count, Random random)
    {
        var create = typeof(Member).GetMethod(
            "Create",
            BindingFlags.Static | BindingFlags.NonPublic,
            [typeof(UniqueAddress), typeof(int), typeof(MemberStatus), typeof(ImmutableHashSet<string>), typeof(AppVersion)])!;
        Member[] members =
        [
            .. Enumerable.Range(1, count).Select(number => (Member)create.Invoke(null,
            [
                new UniqueAddress(new Address("akka.ssl.tcp", "mesh", $"mesh-{number}.mesh.default.svc.cluster.local", 4_053), random.Next()),
                number,
                MemberStatus.Up,
                ImmutableHashSet.Create("data:4054", "service:echo", "service:sessions"),
                AppVersion.Create($"0.2.0+mesh-{number}"),
            ])!),
        ];
        var gossip = New("Gossip", members.ToImmutableSortedSet());
        var node = Type("VectorClock+Node").GetMethod("Create", BindingFlags.Static | BindingFlags.Public)!;
        var increment = Type("Gossip").GetMethod("Increment")!;
        foreach (var member in members)
        {
            gossip = increment.Invoke(gossip, [node.Invoke(null, [$"{member.UniqueAddress}"])])!;
        }

        return New("GossipEnvelope", members[0].UniqueAddress, members[^1].UniqueAddress, gossip, null);
    }

    private static Type Type(string name) => typeof(Cluster).Assembly.GetType($"Akka.Cluster.{name}", throwOnError: true)!;

    private static object New(string name, params object?[] arguments) =>
        Activator.CreateInstance(Type(name), BindingFlags.Instance | BindingFlags.Public, null, arguments, null)!;
}
