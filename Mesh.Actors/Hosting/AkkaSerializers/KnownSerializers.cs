using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Serialization;
using Akka.Util;
using Mesh.Serialization;

namespace Mesh.Hosting;

/// <summary>The serializers that may read incoming messages, by the identifiers that messages carry.</summary>
internal static class KnownSerializers
{
    private const string Key = "mesh.remoting.serializers";

    private static readonly FrozenDictionary<int, Type> Known = new Dictionary<int, Type>
    {
        [0] = typeof(NullSerializer),
        [1] = typeof(AllowedJsonSerializer),
        [2] = typeof(RefusingSerializer), // Protocol Buffers
        [3] = typeof(RefusingSerializer), // remote deployment
        [4] = typeof(ByteArraySerializer),
        [5] = typeof(ClusterSerializer),
        [6] = typeof(SelectionSerializer),
        [9] = typeof(PubSubSerializer),
        [11] = typeof(GuardedSerializer), // distributed data
        [12] = typeof(GuardedSerializer), // its replicator
        [14] = typeof(Akka.Cluster.Tools.Singleton.Serialization.ClusterSingletonMessageSerializer),
        [15] = typeof(GuardedSerializer), // ClusterClient
        [16] = typeof(MiscSerializer),
        [17] = typeof(Akka.Remote.Serialization.PrimitiveSerializers),
        [22] = typeof(GuardedSerializer), // watching
        [30] = typeof(RefusingSerializer), // stream references
        [36] = typeof(RefusingSerializer), // reliable delivery
        [4053] = typeof(MeshSerializer),
    }.Concat(ModuleSerializers.Installed.Select(module => KeyValuePair.Create(module.Identifier, module.Guard))).ToFrozenDictionary();

    /// <summary>Those of Akka's serializers that create types by name; allowed only when the deployment names them.</summary>
    public static ImmutableArray<OptInSerializer> OptIn { get; } =
    [
        new("proto", 2, "Akka.Remote.Serialization.ProtobufSerializer, Akka.Remote", "Protocol Buffers by type name"),
        new("akka-stream-ref", 30, "Akka.Streams.Serialization.StreamRefSerializer, Akka.Streams", "stream references"),
        new("reliable-delivery", 36, "Akka.Cluster.Serialization.ReliableDeliverySerializer, Akka.Cluster", "reliable delivery"),
    ];

    /// <summary>Whether Mesh knows which types a serializer creates.</summary>
    public static bool IsKnown(Serializer serializer) => Known.GetValueOrDefault(serializer.Identifier) == serializer.GetType();

    /// <summary>Validates the serializers of a node; returns the faults, a sentence each.</summary>
    /// <param name="present">See <see cref="SerializerList"/>.</param>
    /// <param name="named">Additional serializers that the deployment names in <see cref="Key"/>.</param>
    public static IEnumerable<string> Faults(IReadOnlyDictionary<int, Serializer> present, ImmutableArray<string> named)
    {
        foreach (var (identifier, serializer) in present.OrderBy(one => one.Key))
        {
            var name = serializer.GetType().TypeQualifiedName();
            var known = Known.GetValueOrDefault(identifier);
            if (known == serializer.GetType() || (named.Contains(name) && (known is null || MayBeNamed(identifier))))
            {
                continue;
            }

            yield return known is null || MayBeNamed(identifier)
                ? $"Serializer {name} (identifier {identifier}) is not allowed to read messages from other nodes. "
                  + $"Add the serializer to {Key}, or remove it from akka.actor.serializers. In AddMesh, call .Set(\"{Key}\", \"{name}\")."
                : $"Serializer {name} has the identifier {identifier}, which is reserved for {known.Name}. "
                  + "Give the serializer another identifier.";
        }

        // An application may still list a serializer that Mesh has wrapped.
        var unwrapped = named.Except(ModuleSerializers.Installed.Select(module => module.Type));
        foreach (var name in unwrapped.Where(name => !present.Values.Any(serializer => serializer.GetType().TypeQualifiedName() == name)))
        {
            yield return $"{Key} lists {name}, but akka.actor.serializers has no serializer of that type. "
                + "Register the serializer, or remove the entry.";
        }
    }

    private static bool MayBeNamed(int identifier) => OptIn.Any(serializer => serializer.Identifier == identifier)
        || ModuleSerializers.Installed.Any(module => module.Identifier == identifier);
}

/// <summary>A serializer of Akka that is refused unless the deployment names it.</summary>
/// <param name="Alias">Its name in <c>akka.actor.serializers</c>.</param>
/// <param name="Identifier">Its identifier.</param>
/// <param name="Type">Its type, as written in configuration.</param>
/// <param name="What">Its purpose, in words.</param>
internal sealed record OptInSerializer(string Alias, int Identifier, string Type, string What);
