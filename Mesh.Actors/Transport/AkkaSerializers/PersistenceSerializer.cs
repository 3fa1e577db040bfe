using System.Collections.Frozen;
using System.Reflection.Metadata;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Mesh.Transport;

namespace Mesh.Serialization;

/// <summary>Wraps a serializer of Akka.Persistence, whose manifests are type names. Here, a manifest only selects a known type.</summary>
internal sealed class PersistenceSerializer(ExtendedActorSystem system, Config settings) : GuardedSerializer(system, settings)
{
    private static readonly Type FsmSnapshot = GetPersistenceType("Fsm.PersistentFSM+PersistentFSMSnapshot`1");

    private static readonly FrozenDictionary<string, Type> Known = new[]
        {
            "Persistent", "IPersistentRepresentation", "AtomicWrite", "AtLeastOnceDeliverySnapshot", "Fsm.PersistentFSM+StateChangeEvent",
            "Serialization.Snapshot",
        }
        .Select(GetPersistenceType)
        .ToFrozenDictionary(type => TypeKey.Create(type)!);

    private protected override object Read(byte[] bytes, string manifest, Type? type)
    {
        var name = TypeKey.Parse(manifest);
        if (name is { IsConstructedGenericType: true } && TypeKey.Create(name.GetGenericTypeDefinition()) == TypeKey.Create(FsmSnapshot))
        {
            return ReadFsmSnapshot(bytes, name.GetGenericArguments()[0]);
        }

        // Akka.Persistence reads an event if there is no manifest.
        return manifest.Length == 0 || Known.TryGetValue(TypeKey.Create(name) ?? string.Empty, out type)
            ? base.Read(bytes, manifest, type)
            : throw new SerializationException("Mesh does not accept this type of Akka.Persistence message.");
    }

    private static Type GetPersistenceType(string name) => Type.GetType($"Akka.Persistence.{name}, Akka.Persistence", throwOnError: true)!;

    private static IEnumerable<Type> GetSelfAndBases(Type? type) =>
        type is null ? [] : [type, .. type.GetInterfaces(), .. GetSelfAndBases(type.BaseType)];

    /// <summary>Reads the data first, and selects the type argument from the data's own types. The data can have any serializer.</summary>
    private object ReadFsmSnapshot(byte[] bytes, TypeName argument)
    {
        var untyped = base.Read(bytes, string.Empty, FsmSnapshot.MakeGenericType(typeof(object)));
        var (key, data) = (TypeKey.Create(argument), GetProperty("Data"));
        var dataType = GetSelfAndBases(data?.GetType()).FirstOrDefault(type => TypeKey.Create(type) == key)
            ?? AllowedMessages.Get(system).Find(key)
            ?? throw AllowedTypeBinder.CreateError(argument.AssemblyQualifiedName);
        return Activator.CreateInstance(FsmSnapshot.MakeGenericType(dataType), GetProperty("StateIdentifier"), data, GetProperty("Timeout"))!;

        object? GetProperty(string name) => untyped.GetType().GetProperty(name)!.GetValue(untyped);
    }
}
