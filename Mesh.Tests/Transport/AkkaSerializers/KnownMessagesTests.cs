using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Dispatch.SysMsg;
using Google.Protobuf;
using Mesh.Configuration;
using Mesh.Serialization;
using Mesh.Tests.Support;
using Mesh.Transport;

namespace Mesh.Tests.Transport;

/// <summary>What a node's own serializers accept from another system.</summary>
public sealed class KnownMessagesTests : SerializerTest
{
    /// <summary>Messages that stop, suspend, restart or deploy actors, as Akka writes them.</summary>
    public static TheoryData<int, string> Harmful => new()
    {
        { 3, "" },
        { 16, "PP" },
        { 16, "K" },
        { 16, "IR" },
        { 16, "CF" },
        { 16, "RORRC" },
        { 22, "Akka.Dispatch.SysMsg.Terminate, Akka" },
        { 22, "Akka.Dispatch.SysMsg.Suspend, Akka" },
        { 22, "Akka.Dispatch.SysMsg.Resume, Akka" },
        { 22, "Akka.Dispatch.SysMsg.Recreate, Akka" },
        { 22, "Akka.Dispatch.SysMsg.Create, Akka" },
        { 22, "Akka.Dispatch.SysMsg.Supervise, Akka" },
        { 22, "Akka.Dispatch.SysMsg.Failed, Akka" },
        { 5, "Akka.Cluster.Routing.ClusterRouterPool, Akka.Cluster" },
        { 36, "a" },
    };

    [Theory]
    [MemberData(nameof(Harmful))]
    public void WhatStopsOrDeploysActorsIsNotRead(int identifier, string manifest) =>
        Assert.Throws<SerializationException>(() => Read(StartNode(string.Empty), identifier, manifest));

    [Fact]
    public void ATypeWithoutASerializerDoesNotLeaveTheNode() =>
        Assert.Throws<SerializationException>(() => StartNode(string.Empty).Serialization.Serialize(new Uri("http://x/")));

    /// <summary>As deep as fits into a frame. Akka's own serializer reads all of it, which takes seconds.</summary>
    [Fact]
    public void MessagesWithinEachOtherAreReadToADepth()
    {
        var system = StartNode(string.Empty);
        var bytes = Array.Empty<byte>();
        var depth = 0;
        for (; bytes.Length < 100_000; depth++)
        {
            bytes = Within(bytes, depth == 0 ? (byte)4 : (byte)6);
        }

        Assert.True(depth > 5_000);
        Assert.Throws<SerializationException>(() => system.Serialization.Deserialize(bytes, 6, string.Empty));
        Assert.IsType<ActorSelectionMessage>(system.Serialization.Deserialize(Within(Within([], 4), 6), 6, string.Empty));
    }

    [Fact]
    public void AFailureComesWithItsCausesAndIsBuiltOfKnownTypesAlone()
    {
        var system = StartNode(string.Empty);
        var cause = new TimeoutException("late", new OddException("odd", new FormatException("bad")));

        var read = RoundTrip(system, new Status.Failure(cause, "state"));

        Assert.Equal(("late", "state"), (Assert.IsType<TimeoutException>(read.Cause).Message, read.State));
        var odd = Assert.IsType<RemoteException>(read.Cause.InnerException);
        Assert.Equal(("odd", $"{typeof(OddException).FullName}, Mesh.Tests"), (odd.Message, odd.RemoteType));
        Assert.Equal("bad", Assert.IsType<FormatException>(odd.InnerException).Message);
    }

    [Fact]
    public void AFailureWithoutAnEndIsRefused()
    {
        Exception cause = new FormatException("first");
        for (var i = 0; i < FailureFormat.MaxCauses; i++)
        {
            cause = new FormatException("next", cause);
        }

        Assert.Throws<SerializationException>(() => RoundTrip(StartNode(string.Empty), new Status.Failure(cause, "state")));
    }

    [Fact]
    public void WatchingIsRead()
    {
        var system = StartNode(string.Empty);
        var watcher = (IInternalActorRef)system.ActorOf(Props.Create(() => new Nothing()), "watcher");

        var watch = RoundTrip(system, new Watch(watcher, watcher));

        Assert.Equal(watcher, watch.Watcher);
    }

    /// <summary>A type that distributed data names is looked up, but not created.</summary>
    [Fact]
    public void DistributedDataBuildsNoneOfTheTypesThatItNames()
    {
        var system = StartNode(string.Empty);
        foreach (var manifest in (string[])["B", "C", "Ca", "Cr", "Cf", "Cg", "E", "H", "Ha", "Hg", "I", "Ig", "J", "K", "b", "c", "e", "h", "i", "j", "k"])
        {
            foreach (var field in Enumerable.Range(1, 8))
            {
                var named = Field(field, [8, 3, .. Field(2, System.Text.Encoding.UTF8.GetBytes(Canary.Name))]);
                Assert.False(Canary.IsBuiltBy(() => Record.Exception(() => Read(system, 11, manifest, named))), $"{manifest}, field {field}");
            }
        }
    }

    /// <summary>If others could derive from these types, they could change what a message means.</summary>
    [Fact]
    public void TypesThatCrossTheControlPlaneAreSealedOrAClosedFamily()
    {
        var bound = ConfigurationFactory.Empty.WithFallback(AkkaConfig.Build(TestDeployment.Options(string.Empty), [], 4_054))
            .GetConfig("akka.actor.serialization-bindings").AsEnumerable()
            .Where(binding => binding.Value.GetString() == "mesh")
            .Select(binding => Type.GetType(binding.Key, throwOnError: true)!)
            .ToArray();

        var gatewayTypes = typeof(Mesh.Gateway.Http.PathKey).Assembly.GetTypes();

        Assert.Equal(5, bound.Length);
        foreach (var type in bound)
        {
            var family = type.Assembly.GetTypes().Union(gatewayTypes).Where(type.IsAssignableFrom).Where(one => one != type || type.IsSealed).ToArray();
            Assert.NotEmpty(family);
            Assert.All(family, one => Assert.True(one.IsSealed, $"{one} can be derived from"));
            Assert.True(type.IsSealed || !type.IsPublic, $"{type} can be derived from elsewhere");
        }
    }

    [Fact]
    public async Task AClusterFormsWithoutJson()
    {
        var first = StartNode(string.Empty);
        var second = StartNode(string.Empty);
        Array.ForEach([first, second], system => Cluster.Get(system).Join(Cluster.Get(first).SelfAddress));

        await Task.WhenAll(Up(first), Up(second)).WaitAsync(Patience);

        // Its view of the members is brought up to date beside the callback that says it is up.
        await Eventually.Async(
            () => Cluster.Get(second).State.Members.Count == 2, () => $"{Cluster.Get(second).State.Members.Count} members", Patience);
    }

    private static Task Up(ActorSystem system)
    {
        var up = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Cluster.Get(system).RegisterOnMemberUp(up.SetResult);
        return up.Task;
    }

    private static T RoundTrip<T>(ActorSystem system, T message)
        where T : notnull
    {
        var serializer = system.Serialization.FindSerializerFor(message);
        return (T)system.Serialization.Deserialize(
            system.Serialization.Serialize(message), serializer.Identifier, Akka.Serialization.Serialization.ManifestFor(serializer, message));
    }

    /// <summary>Wraps a serialized message in an actor selection.</summary>
    private static byte[] Within(byte[] message, byte identifier) => Field(1, [.. Field(1, message), 16, identifier]);

    private static byte[] Field(int number, byte[] value)
    {
        using var bytes = new MemoryStream();
        using (var output = new CodedOutputStream(bytes, leaveOpen: true))
        {
            output.WriteTag(number, WireFormat.WireType.LengthDelimited);
            output.WriteBytes(ByteString.CopyFrom(value));
        }

        return bytes.ToArray();
    }

    private sealed class OddException(string message, Exception inner) : Exception(message, inner);

    private sealed class Nothing : ReceiveActor;
}
