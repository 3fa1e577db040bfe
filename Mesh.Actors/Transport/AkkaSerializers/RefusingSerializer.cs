using System.ComponentModel;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace Mesh.Serialization;

/// <summary>
/// Replaces a serializer that lets the sender of a message choose which type is constructed; refuses both to read and to write.
/// </summary>
/// <remarks>
/// Akka selects the serializer of an incoming message only by its identifier, so strict serialization doesn't cover incoming
/// messages. This one takes its manifest as text: for other serializers, Akka itself looks up the type that the manifest names
/// before it calls them.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RefusingSerializer : SerializerWithStringManifest
{
    private readonly string _refused;

    /// <summary>Called by Akka.</summary>
    /// <param name="system">The actor system that it belongs to.</param>
    /// <param name="settings"><c>refused</c>: what it replaces, in words; <c>identifier</c>: the identifier of that.</param>
    public RefusingSerializer(ExtendedActorSystem system, Config settings)
        : base(system)
    {
        ArgumentNullException.ThrowIfNull(settings);

        _refused = settings.GetString("refused");
        Identifier = settings.GetInt("identifier");
    }

    /// <inheritdoc/>
    public override int Identifier { get; }

    /// <inheritdoc/>
    public override string Manifest(object o) => string.Empty;

    /// <summary>Refuses to write.</summary>
    /// <exception cref="SerializationException">Always.</exception>
    public override byte[] ToBinary(object obj) => throw new SerializationException(
        $"{obj?.GetType()} has no serializer of its own, and Mesh sends no {_refused} between nodes: bind one to the type.");

    /// <summary>Refuses to read.</summary>
    /// <exception cref="SerializationException">Always.</exception>
    public override object FromBinary(byte[] bytes, string manifest) => throw new SerializationException(
        $"A message came as {_refused}, which Mesh refuses between nodes. Its sender is no node of Mesh, or lacks a serializer.");
}
