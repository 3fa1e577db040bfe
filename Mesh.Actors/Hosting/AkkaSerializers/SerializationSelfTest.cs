using System.Collections.Immutable;
using Akka.Actor;
using Akka.Util;
using Mesh.Serialization;

namespace Mesh.Hosting;

/// <summary>
/// Checks whether a node may run: it has only serializers that Mesh knows or the deployment names, and none of them creates types
/// named by messages.
/// </summary>
internal static class SerializationSelfTest
{
    /// <summary>
    /// Tests the serializers of a running actor system. Takes a millisecond, plus the time of the first exceptions in a process.
    /// </summary>
    /// <param name="system">The node's actor system.</param>
    /// <param name="named">Additional serializers that the deployment names: <c>mesh.remoting.serializers</c>.</param>
    /// <returns>The faults, a sentence each; none if the node may run.</returns>
    public static ImmutableArray<string> Run(ActorSystem system, ImmutableArray<string> named)
    {
        var present = SerializerList.Get(system);
        var built = Gadget.OfAkka.Concat(present.Keys.Where(identifier => !KnownSerializers.IsKnown(present[identifier])).SelectMany(Gadget.For))
            .Where(gadget => !IsVouchedFor(gadget) && Builds(system, gadget))
            .Select(gadget => gadget.Builder)
            .Where(present.ContainsKey)
            .Distinct();
        return
        [
            .. KnownSerializers.Faults(present, named),
            .. built.Select(identifier =>
                $"Serializer {present[identifier].GetType().TypeQualifiedName()} (identifier {identifier}) is unsafe: in a startup test, "
                + "it created an object of a type that the message named. Remove or replace the serializer, which is registered by "
                + $"{SettingOf(system, present[identifier].GetType())}."),
        ];

        // Such a serializer creates any type with a parameterless constructor; a deployment that names it accepts that.
        bool IsVouchedFor(Gadget gadget) => KnownSerializers.OptIn.Any(
            serializer => serializer.Identifier == gadget.Builder && named.Contains(serializer.Type));
    }

    private static bool Builds(ActorSystem system, Gadget gadget) => Canary.IsBuiltBy(() =>
    {
        try
        {
            system.Serialization.Deserialize(gadget.Bytes, gadget.Identifier, gadget.Manifest);
        }
        catch (Exception refused) when (refused is not OutOfMemoryException)
        {
            // Refused, as it should be; what counts is whether the type was created before.
        }
    });

    private static string SettingOf(ActorSystem system, Type serializer) =>
        system.Settings.Config.GetConfig("akka.actor.serializers").AsEnumerable()
            .Where(setting => Type.GetType(setting.Value.GetString()) == serializer)
            .Select(setting => $"akka.actor.serializers.{setting.Key}")
            .FirstOrDefault("a SerializationSetup in code");
}
