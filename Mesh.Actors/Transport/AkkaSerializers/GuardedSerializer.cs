using System.Collections.Frozen;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Util;

namespace Mesh.Serialization;

/// <summary>Wraps an Akka.NET serializer, restricts the message types that it accepts, and limits the nesting depth of messages.</summary>
/// <remarks>
/// One frame can hold about 10,000 levels of nested messages. Each level uses stack space, and copies all inner levels. Without a depth
/// limit, one frame from an unknown peer could keep a thread busy for seconds.
/// </remarks>
internal class GuardedSerializer : SerializerWithStringManifest
{
    /// <summary>The maximum nesting depth of messages. The messages of Akka.NET and Mesh have at most five levels.</summary>
    public const int MaxDepth = 16;

    [ThreadStatic]
    private static int _depth;

    private readonly Serializer _inner;
    private readonly FrozenDictionary<string, Type?>? _known;

    /// <summary>Creates the serializer. Called by Akka.NET.</summary>
    /// <param name="system">The actor system that owns the serializer.</param>
    /// <param name="settings">
    /// The serializer's settings. <c>guards</c> is the type of the wrapped serializer, and <c>identifier</c> is its identifier.
    /// <c>manifests</c> lists the accepted manifests. If the list is empty, all manifests are accepted.
    /// </param>
    public GuardedSerializer(ExtendedActorSystem system, Config settings)
        : base(system)
    {
        ArgumentNullException.ThrowIfNull(settings);

        Identifier = settings.GetInt("identifier");
        _inner = (Serializer)Activator.CreateInstance(Type.GetType(settings.GetString("guards"), throwOnError: true)!, system)!;
        var known = settings.GetStringList("manifests", []);
        _known = known.Count == 0
            ? null
            : known.ToFrozenDictionary(manifest => manifest, manifest => IsNamed ? null : Type.GetType(manifest, throwOnError: true));
    }

    /// <inheritdoc/>
    public override int Identifier { get; }

    private bool IsNamed => _inner is SerializerWithStringManifest;

    /// <inheritdoc/>
    public override string Manifest(object o)
    {
        ArgumentNullException.ThrowIfNull(o);

        return _inner switch
        {
            SerializerWithStringManifest named => named.Manifest(o),
            { IncludeManifest: true } => o.GetType().TypeQualifiedName(),
            _ => string.Empty,
        };
    }

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => _inner.ToBinary(obj);

    /// <inheritdoc/>
    /// <exception cref="SerializationException">The manifest isn't accepted, or the message is nested too deeply.</exception>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        manifest ??= string.Empty;
        Type? type = null;
        if (_known?.TryGetValue(manifest, out type) == false)
        {
            throw new SerializationException(
                $"Mesh does not accept this type of {_inner.GetType().Name} message from the network. If the sender has used "
                + "PoisonPill, Kill or Stop for an actor on another node, send your own message instead.");
        }

        if (_depth == MaxDepth)
        {
            throw new SerializationException($"The message has more than {MaxDepth} levels of nested messages.");
        }

        _depth++;
        try
        {
            return Read(bytes, manifest, type);
        }
        finally
        {
            _depth--;
        }
    }

    /// <summary>Reads an accepted message.</summary>
    /// <param name="bytes">The serialized message.</param>
    /// <param name="manifest">Its manifest.</param>
    /// <param name="type">The manifest as a type, if Akka's serializer needs one.</param>
    private protected virtual object Read(byte[] bytes, string manifest, Type? type) =>
        _inner is SerializerWithStringManifest named ? named.FromBinary(bytes, manifest) : _inner.FromBinary(bytes, type!);
}
