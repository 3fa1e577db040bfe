using System.Collections.Frozen;
using System.ComponentModel;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Util;

namespace Mesh.Serialization;

/// <summary>Wraps one of Akka's serializers: accepts only some of its messages, and limits how deeply they are nested.</summary>
/// <remarks>
/// Messages that contain a message of any serializer can be nested as deeply as a frame has room, some 10,000 times. Each level
/// takes stack, and copies all levels within it: without a limit, one frame from an unknown peer keeps a thread busy for seconds.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public class GuardedSerializer : SerializerWithStringManifest
{
    /// <summary>Maximum number of nested messages; those that Akka and Mesh send have five at most.</summary>
    public const int MaxDepth = 16;

    [ThreadStatic]
    private static int _depth;

    private readonly Serializer _inner;
    private readonly FrozenDictionary<string, Type?>? _known;

    /// <summary>Called by Akka.</summary>
    /// <param name="system">The actor system that it belongs to.</param>
    /// <param name="settings">
    /// <c>guards</c>: the type of Akka's serializer; <c>identifier</c>: its identifier; <c>manifests</c>: those that are
    /// accepted, or all if there are none.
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
            throw new SerializationException($"{_inner.GetType().Name} would read it; Mesh lets no such message in.");
        }

        if (_depth == MaxDepth)
        {
            throw new SerializationException($"more than {MaxDepth} messages are within each other.");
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
