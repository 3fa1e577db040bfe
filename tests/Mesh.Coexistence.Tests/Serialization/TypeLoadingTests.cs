using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Fsm;
using Mesh.Serialization;

namespace Mesh.Coexistence.Tests.Serialization;

/// <summary>A name in a message neither builds the canary, nor makes the runtime look for an assembly.</summary>
public sealed class TypeLoadingTests : IClassFixture<ShopSystems>, IDisposable
{
    private const string Box = "Mesh.Coexistence.Tests.Serialization.Box, Mesh.Coexistence.Tests";

    private readonly ShopSystems _systems;
    private readonly string _assembly = $"Missing{Guid.NewGuid():N}";
    private readonly ConcurrentBag<string?> _searched = [];

    public TypeLoadingTests(ShopSystems systems)
    {
        _systems = systems;
        AssemblyLoadContext.Default.Resolving += OnResolving;
    }

    public void Dispose() => AssemblyLoadContext.Default.Resolving -= OnResolving;

    /// <summary>Each case also runs without Mesh, to prove that the test would notice.</summary>
    [Theory]
    [InlineData("""{"$type":"CLASS, ASSEMBLY"}""")]
    [InlineData($$$"""{"$type":"{{{Box}}}","Content":{"$type":"CLASS, ASSEMBLY"}}""")]
    [InlineData("""{"$type":"CLASS[], ASSEMBLY","$values":[{}]}""")]
    [InlineData("""{"$type":"System.Collections.Generic.List`1[[CLASS, ASSEMBLY]], mscorlib","$values":[{}]}""")]
    public void Json_UnlistedName_IsNeitherBuiltNorLoaded(string json)
    {
        var canary = Fill(typeof(Canary).FullName!, "Mesh.Actors");
        var missing = Fill("Any", _assembly);

        Assert.False(Builds(_systems.Mesh, canary, 1, string.Empty));
        var error = Assert.Throws<SerializationException>(() => _systems.Mesh.Serialization.Deserialize(missing, 1, string.Empty));
        Assert.StartsWith("AllowMessages does not list the type", error.Message, StringComparison.Ordinal);
        Assert.Contains(_assembly, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(_assembly, _searched);

        Assert.True(Builds(_systems.Plain, canary, 1, string.Empty));
        Assert.False(Builds(_systems.Plain, missing, 1, string.Empty));
        Assert.Contains(_assembly, _searched);

        byte[] Fill(string name, string assembly) => Encoding.UTF8.GetBytes(
            json.Replace("CLASS", name, StringComparison.Ordinal).Replace("ASSEMBLY", assembly, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1, "Any, ASSEMBLY")]
    [InlineData(7, "Any, ASSEMBLY")]
    [InlineData(8, "Any, ASSEMBLY")]
    [InlineData(7, "Akka.Persistence.Fsm.PersistentFSM+PersistentFSMSnapshot`1[[Any, ASSEMBLY]], Akka.Persistence")]
    public void Manifest_UnknownName_IsNotLoaded(int identifier, string manifest)
    {
        var bytes = _systems.Plain.Serialization.Serialize(new PersistentFSM.PersistentFSMSnapshot<string>("open", "data", null));
        manifest = manifest.Replace("ASSEMBLY", _assembly, StringComparison.Ordinal);

        Assert.Throws<SerializationException>(() => _systems.Mesh.Serialization.Deserialize(bytes, identifier, manifest));
        Assert.DoesNotContain(_assembly, _searched);

        Assert.Throws<SerializationException>(() => _systems.Plain.Serialization.Deserialize(bytes, identifier, manifest));
        Assert.Contains(_assembly, _searched);
    }

    /// <summary>The members of such a type are not searched for dangers, because only its surrogate is written.</summary>
    [Fact]
    public void Json_NamesATypeThatHasASurrogate_IsRefused()
    {
        var json = Encoding.UTF8.GetBytes($$"""{"$type":"{{typeof(Sku).FullName}}, Mesh.Coexistence.Tests","code":"tea"}""");

        var error = Assert.Throws<SerializationException>(() => _systems.Mesh.Serialization.Deserialize(json, 1, string.Empty));

        Assert.Contains("only through its surrogate", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void PersistenceMessage_CanaryAsPayload_IsNotBuilt()
    {
        object[] messages =
        [
            new Persistent(new Canary(), 1, "id", sender: ActorRefs.Nobody),
            new Akka.Persistence.Serialization.Snapshot(new Canary()),
            new PersistentFSM.PersistentFSMSnapshot<Canary>("open", new Canary(), null),
        ];

        Assert.All(messages, message =>
        {
            Assert.False(Canary.IsBuiltBy(
                () => Assert.Throws<SerializationException>(() => SerializingCluster.Copy(message, _systems.Plain, _systems.Mesh))));
            Assert.True(Canary.IsBuiltBy(() => SerializingCluster.Copy(message, _systems.Plain, _systems.Plain)));
        });
    }

    [Fact]
    public void PersistenceMessage_NestedTooDeeply_IsRefused()
    {
        var nested = Enumerable.Range(0, 17).Aggregate<int, object>("end", (inner, _) => new Akka.Persistence.Serialization.Snapshot(inner));

        var error = Assert.Throws<SerializationException>(() => SerializingCluster.Copy(nested, _systems.Plain, _systems.Mesh));

        Assert.Contains("more than 16 levels", error.Message, StringComparison.Ordinal);
    }

    private static bool Builds(ActorSystem system, byte[] bytes, int identifier, string manifest) =>
        Canary.IsBuiltBy(() => Record.Exception(() => system.Serialization.Deserialize(bytes, identifier, manifest)));

    private Assembly? OnResolving(AssemblyLoadContext context, AssemblyName name)
    {
        _searched.Add(name.Name);
        return null;
    }
}
