using System.Collections.Immutable;
using Akka.Actor;
using Akka.Serialization;
using Akka.Util;

namespace Mesh.Configuration;

/// <summary>Lists the serializers that an application allows in addition to Mesh's.</summary>
internal static class NamedSerializers
{
    /// <summary>Returns the entries of <c>mesh.remoting.serializers</c>, and those of <c>WithCustomSerializer</c> in <c>ConfigureAkka</c>.</summary>
    public static ImmutableArray<string> Find(ActorSystem system, MeshOptions options)
    {
        var custom = options.HasApplicationActors && system.Settings.Setup.Get<SerializationSetup>() is { HasValue: true } setup
            ? setup.Value.CreateSerializers((ExtendedActorSystem)system).Select(details => details.Serializer.GetType().TypeQualifiedName())
            : [];
        return [.. options.Serializers.Union(custom)];
    }
}
