using System.ComponentModel;
using Akka.Actor;
using Akka.Configuration;
using Mesh.Transport;

namespace Mesh.Serialization;

/// <summary>
/// Akka's serializer of miscellaneous messages, except for how it reads a <see cref="Status.Failure"/>: Akka would construct the
/// exception that the message names, with the data that the message has for it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MiscSerializer : GuardedSerializer
{
    private const string FailureManifest = "STF";

    /// <summary>Called by Akka.</summary>
    /// <param name="system">The actor system that it belongs to.</param>
    /// <param name="settings">See <see cref="GuardedSerializer"/>.</param>
    public MiscSerializer(ExtendedActorSystem system, Config settings)
        : base(system, settings)
    {
    }

    private protected override object Read(byte[] bytes, string manifest, Type? type) => manifest == FailureManifest
        ? FailureFormat.Read(bytes, system.Serialization)
        : base.Read(bytes, manifest, type);
}
