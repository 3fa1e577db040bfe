using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace Mesh.Serialization;

/// <summary>
/// Replaces an unsafe serializer, which would let the sender of a message choose the type to instantiate. This serializer rejects all reads
/// and writes.
/// </summary>
/// <remarks>
/// Akka.NET selects the serializer of an incoming message only by its identifier, so strict serialization does not protect against incoming
/// messages. This serializer uses string manifests. For other serializers, Akka.NET would look up the type that the manifest names before
/// it calls the serializer.
/// </remarks>
internal sealed class RefusingSerializer : SerializerWithStringManifest
{
    private readonly string _refused;
    private readonly string? _original; // the replaced serializer, if an application can allow it

    /// <summary>Creates the serializer. Called by Akka.NET.</summary>
    /// <param name="system">The actor system that owns the serializer.</param>
    /// <param name="settings">
    /// The serializer's settings. <c>refused</c> describes the replaced serializer in error messages, and <c>identifier</c> is the replaced
    /// serializer's identifier.
    /// </param>
    public RefusingSerializer(ExtendedActorSystem system, Config settings)
        : base(system)
    {
        ArgumentNullException.ThrowIfNull(settings);

        _refused = settings.GetString("refused");
        _original = settings.GetString("original");
        Identifier = settings.GetInt("identifier");
    }

    /// <inheritdoc/>
    public override int Identifier { get; }

    /// <inheritdoc/>
    public override string Manifest(object o) => string.Empty;

    /// <summary>Always throws, because this serializer writes no messages.</summary>
    /// <exception cref="SerializationException">Always.</exception>
    public override byte[] ToBinary(object obj) => throw new SerializationException(
        $"Cannot send {obj?.GetType()} to another node: Mesh does not allow {_refused} between nodes, because a message could name any type. "
        + (_original is null
            ? "Send a type that has a serializer in akka.actor.serialization-bindings, and list that serializer in mesh.remoting.serializers."
            : $"If only trusted nodes can reach mesh.node.port, call .Set(\"mesh.remoting.serializers\", \"{_original}\") in AddMesh on every node."));

    /// <summary>Always throws, because this serializer reads no messages.</summary>
    /// <exception cref="SerializationException">Always.</exception>
    public override object FromBinary(byte[] bytes, string manifest) => throw new SerializationException(
        $"Rejected a message that uses {_refused}, which Mesh does not allow between nodes. "
        + "Either the sender is not a Mesh node, or the sender has no serializer for the message type.");
}
