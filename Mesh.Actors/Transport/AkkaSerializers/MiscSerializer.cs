using Akka.Actor;
using Akka.Configuration;
using Mesh.Transport;

namespace Mesh.Serialization;

/// <summary>
/// Wraps the Akka.NET serializer for miscellaneous messages, and reads a <see cref="Status.Failure"/> safely. The original serializer would
/// create any exception type that a message names.
/// </summary>
internal sealed class MiscSerializer : GuardedSerializer
{
    private const string FailureManifest = "STF";

    /// <summary>Creates the serializer. Called by Akka.NET.</summary>
    /// <param name="system">The actor system that owns the serializer.</param>
    /// <param name="settings">See <see cref="GuardedSerializer"/>.</param>
    public MiscSerializer(ExtendedActorSystem system, Config settings)
        : base(system, settings)
    {
    }

    private protected override object Read(byte[] bytes, string manifest, Type? type) => manifest == FailureManifest
        ? FailureFormat.Read(bytes, system.Serialization)
        : base.Read(bytes, manifest, type);
}
