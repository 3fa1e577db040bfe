using System.IO.Compression;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

namespace Mesh.Serialization;

/// <summary>
/// Wraps the Akka.NET serializer for cluster messages, and compresses messages that are too large for a frame. A gossip message lists all
/// members. Without compression, Akka.NET would discard the gossip of about 1,000 or more members, and the cluster would stop converging.
/// </summary>
/// <remarks>Messages that fit into a frame are not compressed, which saves processor time.</remarks>
internal sealed class ClusterSerializer : GuardedSerializer
{
    /// <summary>The largest message that is read, decompressed: the gossip of more members than a cluster can have.</summary>
    internal const int MaxBytes = 8 << 20;

    /// <summary>Room for the recipient, the sender and acknowledgements, which are in the same frame.</summary>
    internal const int EnvelopeBytes = 4 << 10;

    private const string GossipManifest = "Akka.Cluster.GossipEnvelope, Akka.Cluster";

    // Akka.NET replaces its serializers whenever an extension adds configuration, so a filter belongs to the actor system.
    private static readonly ConditionalWeakTable<ActorSystem, Func<bool>> GossipFilters = [];

    private readonly long _maxPlainBytes;

    /// <summary>Creates the serializer. Called by Akka.NET.</summary>
    /// <param name="system">The actor system that owns the serializer.</param>
    /// <param name="settings">See <see cref="GuardedSerializer"/>.</param>
    public ClusterSerializer(ExtendedActorSystem system, Config settings)
        : base(system, settings)
    {
        ArgumentNullException.ThrowIfNull(system);

        _maxPlainBytes = (system.Settings.Config.GetByteSize("akka.remote.dot-netty.tcp.maximum-frame-size") ?? 128_000) - EnvelopeBytes;
    }

    /// <summary>Returns whether the node reads the next gossip message; null if it reads all.</summary>
    internal Func<bool>? AdmitsGossip => GossipFilters.TryGetValue(system, out var filter) ? filter : null;

    /// <summary>Sets <see cref="AdmitsGossip"/> for the current and all later serializers of an actor system.</summary>
    internal static void FilterGossip(ActorSystem system, Func<bool> admits) => GossipFilters.AddOrUpdate(system, admits);

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj)
    {
        var bytes = base.ToBinary(obj);
        return bytes.Length <= _maxPlainBytes ? bytes : Compress(bytes);
    }

    private protected override object Read(byte[] bytes, string manifest, Type? type) => manifest == GossipManifest && AdmitsGossip?.Invoke() == false
        ? new DroppedGossip()
        : base.Read(IsCompressed(bytes) ? Decompress(bytes) : bytes, manifest, type);

    /// <summary>Whether this is gzip, whose first byte is never that of a message of Protocol Buffers: no field has such a type.</summary>
    private static bool IsCompressed(ReadOnlySpan<byte> bytes) => bytes is [0x1F, 0x8B, ..];

    private static byte[] Compress(byte[] bytes)
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Optimal))
        {
            gzip.Write(bytes);
        }

        return compressed.ToArray();
    }

    private static byte[] Decompress(byte[] bytes)
    {
        using var gzip = new GZipStream(new MemoryStream(bytes, writable: false), CompressionMode.Decompress);
        using var plain = new MemoryStream();
        var part = new byte[16 << 10];
        try
        {
            while (gzip.Read(part) is > 0 and var read)
            {
                plain.Write(part, 0, read);
                if (plain.Length > MaxBytes)
                {
                    throw new SerializationException($"The decompressed cluster message has more than {MaxBytes} bytes.");
                }
            }
        }
        catch (InvalidDataException fault)
        {
            throw new SerializationException($"Cannot decompress the cluster message: {fault.Message}", fault);
        }

        return plain.ToArray();
    }

    /// <summary>Takes the place of a message that was not read. The cluster's actor leaves it unhandled.</summary>
    private sealed class DroppedGossip : IDeadLetterSuppression, INoSerializationVerificationNeeded;
}
