using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace Mesh.Hosting;

/// <summary>Lists the serializers of an actor system by their identifiers. Akka.NET has no public member for that.</summary>
internal static class SerializerList
{
    /// <summary>The private table of Akka.NET; null if this version of Akka.NET has no such field.</summary>
    private static readonly FieldInfo? Table =
        typeof(Akka.Serialization.Serialization).GetField("_serializersById", BindingFlags.Instance | BindingFlags.NonPublic) is { } table
        && table.FieldType.IsAssignableTo(typeof(IReadOnlyDictionary<int, Serializer>))
            ? table
            : null;

    /// <summary>Whether <see cref="Get"/> also finds the serializers that code has added with <c>AddSerializer</c>.</summary>
    public static bool IsComplete => Table is not null;

    /// <summary>Returns the serializers that an actor system has.</summary>
    public static IReadOnlyDictionary<int, Serializer> Get(ActorSystem system) =>
        Table?.GetValue(system.Serialization) as IReadOnlyDictionary<int, Serializer> ?? CreateConfigured((ExtendedActorSystem)system);

    /// <summary>
    /// Creates the serializers of the configuration and of a <see cref="SerializationSetup"/> as Akka.NET does, with its public API only.
    /// </summary>
    public static IReadOnlyDictionary<int, Serializer> CreateConfigured(ExtendedActorSystem system)
    {
        var config = system.Settings.Config;
        List<Serializer> serializers = [new NullSerializer(system)];
        foreach (var (alias, typeName) in config.GetConfig("akka.actor.serializers").AsEnumerable())
        {
            if (Type.GetType(typeName.GetString()) is { } type)
            {
                var settings = config.GetConfig("akka.actor.serialization-settings")?.GetConfig(alias);
                object[] arguments = settings.IsNullOrEmpty() ? [system] : [system, settings!];
                serializers.Add((Serializer)Activator.CreateInstance(type, arguments)!);
            }
        }

        if (system.Settings.Setup.Get<SerializationSetup>() is { HasValue: true } setup)
        {
            serializers.AddRange(setup.Value.CreateSerializers(system).Select(details => details.Serializer));
        }

        // A later serializer replaces an earlier one that has the same identifier.
        return serializers.GroupBy(serializer => serializer.Identifier).ToDictionary(same => same.Key, same => same.Last());
    }
}
