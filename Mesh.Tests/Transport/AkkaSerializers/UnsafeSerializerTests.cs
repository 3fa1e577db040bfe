using System.Diagnostics;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Mesh.Hosting;
using Xunit.Abstractions;

namespace Mesh.Tests.Transport;

/// <summary>A node finds the serializers that would build whatever a message names.</summary>
public sealed class UnsafeSerializerTests(ITestOutputHelper output) : SerializerTest
{
    [Fact]
    public void ANodeHasNoSerializerThatBuildsWhatAMessageNames()
    {
        var system = StartNode(string.Empty);
        for (var i = 1; i <= 3; i++)
        {
            var watch = Stopwatch.StartNew();
            Assert.Empty(SerializationSelfTest.Run(system, []));
            output.WriteLine($"run {i} took {watch.Elapsed.TotalMilliseconds:0.0} ms");
        }
    }

    /// <summary>The list that a node uses if a later version of Akka.NET has no table that Mesh can read.</summary>
    [Fact]
    public void CreateConfigured_NodeWithASetup_EqualsAkkasOwnTable()
    {
        var system = StartNode(
            $"akka.actor.serialization-identifiers {{ \"{typeof(OwnSerializer).FullName}, Mesh.Tests\" = 77 }}",
            SerializationSetup.Create(system => [SerializerDetails.Create("own", new OwnSerializer(system), [])]));

        Assert.True(SerializerList.IsComplete);
        Assert.Equal(Describe(SerializerList.Get(system)), Describe(SerializerList.CreateConfigured((ExtendedActorSystem)system)));

        static IEnumerable<string> Describe(IReadOnlyDictionary<int, Serializer> serializers) =>
            serializers.Select(pair => $"{pair.Key} {pair.Value.GetType()}").Order();
    }

    /// <summary>Akka's own serializers do create the canary. Otherwise the other tests would prove nothing.</summary>
    [Fact]
    public void AkkasOwnBuildIt()
    {
        var faults = SerializationSelfTest.Run(
            Start(ConfigurationFactory.ParseString(
                "akka { actor.provider = remote, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }")),
            []);

        foreach (var identifier in (int[])[1, 2, 16, 22])
        {
            Assert.Contains(faults, fault => fault.Contains($"(identifier {identifier}) is unsafe", StringComparison.Ordinal));
        }

        Assert.Contains(faults, fault => fault.Contains("registered by akka.actor.serializers.json", StringComparison.Ordinal));
    }

    [Fact]
    public void JsonUnderAnotherAliasIsFound()
    {
        var faults = SerializationSelfTest.Run(
            StartNode("akka.actor.serializers.mine = \"Akka.Serialization.NewtonSoftJsonSerializer, Akka\""), []);

        Assert.Contains(faults, fault => fault.Contains("(identifier 1) is unsafe", StringComparison.Ordinal)
            && fault.Contains("akka.actor.serializers.mine", StringComparison.Ordinal));
        Assert.Contains(faults, fault => fault.Contains("NewtonSoftJsonSerializer, Akka has the identifier 1", StringComparison.Ordinal));
    }

    [Fact]
    public void JsonThatCodePutsBackIsFound()
    {
        var faults = SerializationSelfTest.Run(StartNode(string.Empty, SerializationSetup.Create(system =>
            [SerializerDetails.Create("json", new NewtonSoftJsonSerializer(system), [typeof(object)])])), []);

        Assert.Contains(faults, fault => fault.Contains("(identifier 1) is unsafe", StringComparison.Ordinal));
    }

    [Fact]
    public void ASerializerOfADeploymentIsLetInByName()
    {
        const string Name = "Mesh.Tests.Transport.UnsafeSerializerTests+OwnSerializer, Mesh.Tests";
        var system = StartNode($$"""
            akka.actor {
              serializers.own = "{{Name}}"
              serialization-identifiers."{{Name}}" = 77
            }
            """);

        Assert.Contains(
            $"{Name} (identifier 77) is not allowed to read messages from other nodes. Add the serializer to mesh.remoting.serializers",
            Assert.Single(SerializationSelfTest.Run(system, [])),
            StringComparison.Ordinal);
        Assert.Empty(SerializationSelfTest.Run(system, [Name]));
        Assert.Contains(
            "lists Mine, Mine, but akka.actor.serializers has no serializer",
            Assert.Single(SerializationSelfTest.Run(system, [Name, "Mine, Mine"])),
            StringComparison.Ordinal);
    }

    [Fact]
    public void ProtocolBuffersAreReadWhereTheyAreNamed()
    {
        const string Name = "Akka.Remote.Serialization.ProtobufSerializer, Akka.Remote";
        var named = StartNode($"mesh.remoting.serializers = [\"{Name}\"]");

        Assert.Empty(SerializationSelfTest.Run(named, [Name]));
        Assert.IsType<Google.Protobuf.WellKnownTypes.Empty>(Read(named, 2, "Google.Protobuf.WellKnownTypes.Empty, Google.Protobuf"));
        Assert.Throws<SerializationException>(
            () => Read(StartNode(string.Empty), 2, "Google.Protobuf.WellKnownTypes.Empty, Google.Protobuf"));
    }

    private sealed class OwnSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        public override string Manifest(object o) => "own";

        public override byte[] ToBinary(object obj) => [];

        public override object FromBinary(byte[] bytes, string manifest) => "own";
    }
}
