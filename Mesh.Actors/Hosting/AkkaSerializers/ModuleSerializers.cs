using System.Collections.Immutable;
using Akka.Configuration;
using Mesh.Serialization;

namespace Mesh.Hosting;

/// <summary>The serializers of Akka.Persistence and Akka.Cluster.Sharding, which Mesh guards if the application has those packages.</summary>
internal static class ModuleSerializers
{
    private static readonly ImmutableArray<ModuleSerializer> All =
    [
        new("akka-persistence-message", 7, "Akka.Persistence.Serialization.PersistenceMessageSerializer, Akka.Persistence",
            typeof(PersistenceSerializer)),
        new("akka-persistence-snapshot", 8, "Akka.Persistence.Serialization.PersistenceSnapshotSerializer, Akka.Persistence",
            typeof(PersistenceSerializer)),
        new("akka-sharding", 13, "Akka.Cluster.Sharding.Serialization.ClusterShardingMessageSerializer, Akka.Cluster.Sharding",
            typeof(GuardedSerializer)),
    ];

    /// <summary>The serializers whose assemblies the application has.</summary>
    public static ImmutableArray<ModuleSerializer> Installed { get; } = [.. All.Where(serializer => Type.GetType(serializer.Type) is not null)];

    /// <summary>
    /// The bindings of Sharding's serializer; null without that package. Sharding adds them only when it starts, and a journal that has
    /// started earlier would take Sharding's events for the application's JSON.
    /// </summary>
    public static Config? ShardingBindings => Type.GetType("Akka.Cluster.Sharding.ClusterSharding, Akka.Cluster.Sharding") is { } sharding
        ? ConfigurationFactory.FromResource("Akka.Cluster.Sharding.reference.conf", sharding.Assembly).GetValue("akka.actor").AtKey("actor").Root.AtKey("akka")
        : null;

    /// <summary>
    /// Settings for the <c>akka</c> section that put a guard under each alias. A module adds its own configuration later, but only as a
    /// fallback, so its bindings select the guard. An alias for which the application names its own class stays as it is.
    /// </summary>
    public static string BuildHocon(Config own) => string.Concat(Installed.Where(serializer => !IsReplaced(serializer, own)).Select(serializer => $$"""
        actor.serializers.{{serializer.Alias}} = "{{serializer.Guard.FullName}}, Mesh.Actors"
        actor.serialization-settings.{{serializer.Alias}} { guards = "{{serializer.Type}}", identifier = {{serializer.Identifier}} }

        """));

    private static bool IsReplaced(ModuleSerializer serializer, Config own) =>
        own.GetString($"akka.actor.serializers.{serializer.Alias}")?.Split(',')[0].Trim() is { } named
        && named != serializer.Type.Split(',')[0] && named != serializer.Guard.FullName;
}

/// <summary>A serializer of an optional Akka.NET package.</summary>
/// <param name="Alias">Its name in <c>akka.actor.serializers</c>.</param>
/// <param name="Identifier">Its identifier.</param>
/// <param name="Type">Its type, as written in configuration.</param>
/// <param name="Guard">The serializer that wraps it.</param>
internal sealed record ModuleSerializer(string Alias, int Identifier, string Type, Type Guard);
