using System.Collections.Concurrent;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Serialization;
using Mesh.Serialization;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Newtonsoft.Json.Converters;

namespace Mesh.Coexistence.Tests.Serialization;

public sealed class AllowMessagesTests
{
    private static readonly Added Tea = new(new("tea", 1));

    private interface IUnused;

    private union NumberOrText(int, string);

    [Theory]
    [InlineData(typeof(object), "base type of .NET or Akka.NET")]
    [InlineData(typeof(IComparable), "base type of .NET or Akka.NET")]
    [InlineData(typeof(Akka.Routing.IConsistentHashable), "base type of .NET or Akka.NET")]
    [InlineData(typeof(Envelope<>), "open generic type")]
    [InlineData(typeof(Type), "choose a type or code")]
    [InlineData(typeof(Action), "choose a type or code")]
    [InlineData(typeof(Props), "choose a type or code")]
    [InlineData(typeof(PoisonPill), "stop or control actors")]
    [InlineData(typeof(Kill), "stop or control actors")]
    [InlineData(typeof(FileInfo), "only in its own process")]
    [InlineData(typeof(System.Data.DataSet), "only in its own process")]
    [InlineData(typeof(IUnused), "no message class that implements it")]
    [InlineData(typeof(Envelope<List<Type>>), "the type System.Type would let")]
    [InlineData(typeof(WithParameter), "WithParameter.kind: the type System.Type")]
    [InlineData(typeof(LocalOnly), "LocalOnly.Callback: the type System.Action")]
    [InlineData(typeof(Endless<int>), "nested too deeply")]
    [InlineData(typeof(Envelope<NumberOrText>), "NumberOrText without its value")]
    public void AddMesh_UnsafeOrUselessEntry_FailsWithTheReason(Type entry, string reason)
    {
        var error = Assert.Throws<MeshConfigurationException>(
            () => Host.CreateEmptyApplicationBuilder(new()).AddMesh(mesh => mesh.AllowMessages(entry)));

        Assert.Contains("AllowMessages cannot allow", error.Message, StringComparison.Ordinal);
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void AllowMessages_SeveralCalls_AllowSubtypesAndMembersOfAll()
    {
        var mesh = new MeshBuilder().AllowMessages(typeof(IShopMessage)).AllowMessages(typeof(Animal));

        Assert.Empty(mesh.Faults);
        Assert.Superset(
            new HashSet<Type> { typeof(Added), typeof(Item), typeof(Card), typeof(Priority), typeof(Animal), typeof(Dog) },
            mesh.MessageTypes.ToHashSet());
        Assert.DoesNotContain(typeof(Unlisted), mesh.MessageTypes);
        Assert.DoesNotContain(typeof(LocalOnly), mesh.MessageTypes);
        Assert.Equal(mesh.MessageTypes.ToHashSet(), new MeshBuilder().AsCallerOf(mesh).MessageTypes.ToHashSet());
    }

    [Fact]
    public async Task Tell_AllowedMessageWithAReference_ArrivesAndCanBeAnswered()
    {
        await using var cluster = await SerializingCluster.StartAsync([typeof(IShopMessage)], nodes: 2);
        var (asker, answer) = Receiver.Start(cluster[0]);
        var (remote, request) = Receiver.Start(cluster[1]);

        cluster.Resolve(0, remote).Tell(new Reply(asker));
        Assert.IsType<Reply>(await request).To.Tell(Tea);

        Assert.Equal(Tea, await answer);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Tell_UnlistedType_LogsTheTypeAndTheRemedy(bool hasList)
    {
        await using var cluster = await SerializingCluster.StartAsync(hasList ? [typeof(Box)] : [], nodes: 2);
        var (remote, received) = Receiver.Start(cluster[1]);

        cluster.Resolve(0, remote).Tell(hasList ? new Box(new Unlisted("a")) : new Unlisted("a"));
        cluster.Resolve(0, remote).Tell("next");

        Assert.Equal("next", await received);
        await cluster.WaitForLogAsync($"AllowMessages does not list the type {typeof(Unlisted)}");
    }

    [Fact]
    public async Task Tell_TypeThatOnlyTheSenderLists_IsLoggedByTheReceiver()
    {
        var log = new ConcurrentQueue<string>();
        Type[] allowed = [typeof(Box)];
        await using var cluster = new SerializingCluster(
            await MeshTestCluster.StartAsync(
                1, new FakeTimeProvider(), mesh => mesh.AllowMessages(allowed), new() { Log = log.Enqueue }),
            log);
        allowed = [typeof(Unlisted)];
        await cluster.Cluster.StartNode();
        cluster.RecordAkkasLog(cluster[0]);
        var (remote, received) = Receiver.Start(cluster[0]);

        cluster.Resolve(1, remote).Tell(new Unlisted("a"));
        cluster.Resolve(1, remote).Tell("next");

        Assert.Equal("next", await received);
        await cluster.WaitForLogAsync($"AllowMessages does not list the type {typeof(Unlisted)}, Mesh.Coexistence.Tests");
    }

    [Fact]
    public async Task FromBinary_WithoutAList_RefusesAllJsonAndNamesTheType()
    {
        await using var cluster = await SerializingCluster.StartAsync([]);

        var error = Assert.Throws<SerializationException>(
            () => cluster[0].Serialization.Deserialize("""{"$id":"1","$type":"Shop.Cart, Shop"}"""u8.ToArray(), 1, string.Empty));

        Assert.StartsWith("AllowMessages does not list the type Shop.Cart, Shop.", error.Message, StringComparison.Ordinal);
        Assert.Throws<SerializationException>(() => cluster[0].Serialization.Deserialize("true"u8.ToArray(), 1, string.Empty));
        Assert.Throws<SerializationException>(() => cluster[0].Serialization.Serialize(true));
    }

    [Fact]
    public async Task Tell_StatusWithoutAList_Arrives()
    {
        await using var cluster = await SerializingCluster.StartAsync([], nodes: 2);
        var (first, success) = Receiver.Start(cluster[1]);
        var (second, failure) = Receiver.Start(cluster[1]);

        cluster.Resolve(0, first).Tell(new Status.Success(null));
        cluster.Resolve(0, second).Tell(new Status.Failure(MeshException.Refused("no-funds", "The balance is too low.")));

        Assert.Null(Assert.IsType<Status.Success>(await success).Status);
        var cause = Assert.IsType<RemoteException>(Assert.IsType<Status.Failure>(await failure).Cause);
        Assert.Equal(("Mesh.MeshException, Mesh.Abstractions", "The balance is too low."), (cause.RemoteType, cause.Message));
    }

    [Fact]
    public async Task AkkaHosting_StrictAndCustomSerializers_WorkBesideTheList()
    {
        await using var cluster = await SerializingCluster.StartAsync(
            [typeof(IShopMessage), typeof(Unlisted)],
            hocon: $"mesh.remoting.serializers = [\"{UnlistedSerializer.Name}\"]",
            akka: akka => akka.WithStrictSerialization().WithCustomSerializer("own", [typeof(Unlisted)], system => new UnlistedSerializer(system)));

        Assert.Equal(Tea, SerializingCluster.Copy(Tea, cluster[0], cluster[0]));
        Assert.IsType<UnlistedSerializer>(cluster[0].Serialization.FindSerializerFor(new Unlisted("a")));
        Assert.Throws<SerializationException>(() => cluster[0].Serialization.Serialize(new Dog()));
    }

    [Fact]
    public async Task Serialize_ConverterInAkkasSettings_IsUsed()
    {
        await using var cluster = await SerializingCluster.StartAsync(
            [typeof(Order)], hocon: $"akka.actor.serialization-settings.json.converters = [\"{typeof(StringEnumConverter)}, Newtonsoft.Json\"]");

        var json = System.Text.Encoding.UTF8.GetString(cluster[0].Serialization.Serialize(new Order { Priority = Priority.High }));

        Assert.Contains("\"Priority\":\"High\"", json, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Node_SerializerAddedAfterStartup_RaisesAnAlarmAndKeepsRunning(bool throughConfiguration)
    {
        await using var cluster = await SerializingCluster.StartAsync([]);
        var node = cluster.Cluster.Nodes[0];
        await cluster.Cluster.Pass(TimeSpan.FromSeconds(31));
        Assert.Empty(node.State.Alarms);

        if (throughConfiguration)
        {
            cluster[0].Settings.InjectTopLevelFallback(ConfigurationFactory.ParseString(UnlistedSerializer.Hocon));
        }
        else
        {
            cluster[0].Serialization.AddSerializer("own", new UnlistedSerializer((ExtendedActorSystem)cluster[0]));
        }

        await cluster.Cluster.Pass(TimeSpan.FromSeconds(61));

        var alarm = Assert.Single(node.State.Alarms);
        Assert.Equal("serializer-not-allowed", alarm.Kind);
        Assert.Contains("Add the serializer to mesh.remoting.serializers", alarm.Text, StringComparison.Ordinal);
        Assert.Single(cluster.Log.Split('\n'), line => line.Contains("Serializer check failed after startup", StringComparison.Ordinal));
        Assert.True(node.IsRunning);
    }

    [Fact]
    public async Task Node_AkkasJsonAddedAfterStartup_IsReportedAsUnsafe()
    {
        await using var cluster = await SerializingCluster.StartAsync([typeof(IShopMessage)]);

        cluster[0].Serialization.AddSerializer("json", new NewtonSoftJsonSerializer((ExtendedActorSystem)cluster[0]));
        await cluster.Cluster.Pass(TimeSpan.FromSeconds(31));

        Assert.Contains("(identifier 1) is unsafe", Assert.Single(cluster.Cluster.Nodes[0].State.Alarms).Text, StringComparison.Ordinal);
    }

    private record Animal;

    private sealed record Dog : Animal;

    private sealed record Endless<T>(Endless<List<T>> Next);

    private sealed class WithParameter(Type kind)
    {
        public string Name { get; } = kind.Name;
    }
}
