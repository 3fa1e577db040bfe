using System.Diagnostics;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.Serialization;
using Mesh.Administration;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Upstreams;

namespace Mesh.Serialization;

/// <summary>
/// Serializes Mesh's control plane messages: requests and results of the routing actor, cluster formation messages, queries between nodes,
/// and replicated upstream entries. The serializer accepts no other types, and writes no type names.
/// </summary>
public sealed class MeshSerializer : SerializerWithStringManifest
{
    private const string RequestManifest = "request-1";
    private const string TracedRequestManifest = "request-2";
    private const string OrderedRequestManifest = "ordered-request-1";
    private const string TracedOrderedRequestManifest = "ordered-request-2";
    private const string OversizedRequestManifest = "request-too-large-1";
    private const string ResultManifest = "result-1";

    /// <summary>What a frame of the control plane has beside a payload: service, key, ids, and Akka's own envelopes.</summary>
    private const int FrameOverhead = 4 * 1024;

    private static readonly UTF8Encoding Strict =
        new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly int _maxPayloadBytes; // Akka drops a larger frame without telling the sender
    private readonly NodeModules? _modules; // null in an actor system that is not a node

    /// <summary>Creates the serializer. Called by Akka.NET.</summary>
    public MeshSerializer(ExtendedActorSystem system)
        : this(system, system?.Settings.Setup.Get<NodeModules>().GetOrElse(null!))
    {
    }

    internal MeshSerializer(ExtendedActorSystem? system, NodeModules? modules)
        : base(system)
    {
        _modules = modules;
        var frameBytes = system?.Settings.Config.GetByteSize(ControlPlaneLimit.Setting);
        _maxPayloadBytes = (int)Math.Clamp((frameBytes ?? long.MaxValue) - FrameOverhead, 0, int.MaxValue);
    }

    /// <summary>
    /// The fallback configuration for an actor system outside the cluster that sends requests to the routing actor through a
    /// <c>ClusterClient</c>. The configuration has the same serializers and the same limits on incoming messages as a node. If the cluster
    /// uses TLS, the actor system also needs a <see cref="Remoting.RemotingSetup"/>.
    /// </summary>
    public static Config ClusterClientConfig { get; } = EmbeddedConfig.Read("serializers.conf")
        .WithFallback(ConfigurationFactory.ParseString(
            "akka.remote.dot-netty.tcp.transport-class = \"Mesh.Remoting.MeshTransport, Mesh.Actors\""))
        .WithFallback(ClusterClientReceptionist.DefaultConfig())
        .WithFallback(DistributedPubSub.DefaultConfig());

    /// <inheritdoc/>
    public override int Identifier => 4053;

    /// <inheritdoc/>
    public override string Manifest(object o) => o switch
    {
        MeshRequest request when ExcessOf(request) is not null => OversizedRequestManifest,
        MeshRequest { KeepOrder: true, Trace: null } => OrderedRequestManifest,
        MeshRequest { KeepOrder: true } => TracedOrderedRequestManifest,
        MeshRequest { Trace: null } => RequestManifest,
        MeshRequest => TracedRequestManifest,
        RequestResult => ResultManifest,
        BootstrapMessage message => BootstrapFormat.ManifestOf(message),
        NodeQueryMessage message => NodeQueryFormat.ManifestOf(message),
        UpstreamEntry => UpstreamEntry.Manifest,
        _ => throw new ArgumentException($"MeshSerializer does not support the type {o.GetType()}.", nameof(o)),
    };

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj)
    {
        using var bytes = new MemoryStream();
        using (var writer = new BinaryWriter(bytes, Strict))
        {
            switch (obj)
            {
                case MeshRequest request when ExcessOf(request) is { } excess:
                    writer.Write(excess.PayloadBytes);
                    writer.Write(excess.Limit);
                    break;
                case MeshRequest request:
                    Write(writer, request);
                    break;
                case RequestResult result:
                    Write(writer, result.Payload.Length <= _maxPayloadBytes ? result : WithoutPayload(result));
                    break;
                case BootstrapMessage message:
                    BootstrapFormat.Write(writer, message);
                    break;
                case NodeQueryMessage message:
                    NodeQueryFormat.Write(writer, message);
                    break;
                case UpstreamEntry entry when _modules?.Find<UpstreamEntry.Format>() is { } format:
                    format.Write(writer, entry);
                    break;
                default:
                    throw new ArgumentException($"MeshSerializer does not support the type {obj.GetType()}.", nameof(obj));
            }
        }

        return bytes.ToArray();
    }

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        try
        {
            using var reader = new BinaryReader(new MemoryStream(bytes, writable: false), Strict);
            if (BootstrapFormat.Read(reader, manifest) is { } formation)
            {
                return formation;
            }

            if (NodeQueryFormat.Read(reader, manifest) is { } query)
            {
                return query;
            }

            if (manifest == UpstreamEntry.Manifest)
            {
                return _modules?.Find<UpstreamEntry.Format>()?.Read(reader) ?? new UpstreamEntry();
            }

            object message = manifest switch
            {
                RequestManifest => ReadRequest(reader),
                TracedRequestManifest => ReadRequest(reader) with { Trace = ReadTrace(reader) },
                OrderedRequestManifest => ReadRequest(reader) with { KeepOrder = true },
                TracedOrderedRequestManifest => ReadRequest(reader) with { KeepOrder = true, Trace = ReadTrace(reader) },
                OversizedRequestManifest => ReadOversizedRequest(reader),
                ResultManifest => ReadResult(reader),
                _ => throw new SerializationException($"Cannot deserialize a message with the unknown manifest '{manifest}'."),
            };
            var left = reader.BaseStream.Length - reader.BaseStream.Position;
            return left == 0 ? message : throw new FormatException($"{left} unexpected bytes follow the message");
        }
        catch (Exception fault) when (fault is IOException or ArgumentException or FormatException or OverflowException)
        {
            throw new SerializationException($"Cannot deserialize a message with the manifest '{manifest}': {fault.Message}", fault);
        }
    }

    /// <summary>Why only the sizes of a request are sent, so that the routing actor refuses it; null for one that fits.</summary>
    private (int PayloadBytes, int Limit)? ExcessOf(MeshRequest request) =>
        request.Excess ?? (request.Payload.Length > _maxPayloadBytes ? (request.Payload.Length, _maxPayloadBytes) : null);

    /// <summary>The result of a request whose reply does not fit. The handler ran.</summary>
    private RequestResult WithoutPayload(in RequestResult result) => result with
    {
        Outcome = Outcome.HandlerFailed,
        Reason = Reason.ReplyTooLarge,
        Payload = default,
        Detail = ControlPlaneLimit.Describe("reply", result.Payload.Length, _maxPayloadBytes),
    };

    private static void Write(BinaryWriter writer, MeshRequest request)
    {
        writer.Write(request.Service);
        WriteText(writer, request.Key);
        WritePayload(writer, request.Payload);
        WriteTime(writer, request.Options.Deadline);
        writer.Write((byte)(request.Options.Idempotent switch { null => 0, false => 1, true => 2 }));
        WriteText(writer, request.Options.RequestId);
        if (request.Trace is { } trace)
        {
            WriteText(writer, $"00-{trace.TraceId}-{trace.SpanId}-{(byte)trace.TraceFlags:x2}");
            WriteText(writer, trace.TraceState);
        }
    }

    /// <summary>Ignores a malformed trace context, as W3C Trace Context specifies.</summary>
    private static ActivityContext? ReadTrace(BinaryReader reader)
    {
        var (parent, state) = (ReadText(reader), ReadText(reader));
        return ActivityContext.TryParse(parent, state, isRemote: true, out var trace) ? trace : null;
    }

    private static MeshRequest ReadRequest(BinaryReader reader)
    {
        var request = new MeshRequest(reader.ReadString(), ReadText(reader), ReadPayload(reader));
        var deadline = ReadTime(reader);
        return request with
        {
            Options = new RequestOptions
            {
                Deadline = deadline,
                Idempotent = reader.ReadByte() switch
                {
                    0 => null,
                    1 => false,
                    2 => true,
                    var other => throw new FormatException($"the idempotent field is {other}; it must be 0 to 2"),
                },
                RequestId = ReadText(reader),
            },
        };
    }

    private static MeshRequest ReadOversizedRequest(BinaryReader reader) =>
        new(string.Empty, null, default) { Excess = (reader.ReadInt32(), reader.ReadInt32()) };

    private static void Write(BinaryWriter writer, in RequestResult result)
    {
        writer.Write((byte)result.Outcome);
        writer.Write((byte)result.Reason);
        WritePayload(writer, result.Payload);
        WriteText(writer, result.Detail);
        WriteText(writer, result.Node);
        writer.Write(result.Attempts);
        WriteTime(writer, result.RetryAfter);
    }

    private static RequestResult ReadResult(BinaryReader reader)
    {
        var outcome = (Outcome)reader.ReadByte();
        return new RequestResult
        {
            Outcome = Enum.IsDefined(outcome) ? outcome : throw new FormatException($"outcome {outcome} is not defined"),
            Reason = (Reason)reader.ReadByte(),
            Payload = ReadPayload(reader),
            Detail = ReadText(reader),
            Node = ReadText(reader),
            Attempts = reader.ReadInt32(),
            RetryAfter = ReadTime(reader),
        };
    }

    private static void WriteTime(BinaryWriter writer, TimeSpan? time)
    {
        writer.Write(time.HasValue);
        if (time is { } some)
        {
            writer.Write(some.Ticks);
        }
    }

    private static TimeSpan? ReadTime(BinaryReader reader) =>
        reader.ReadBoolean() ? TimeSpan.FromTicks(reader.ReadInt64()) : null;

    private static void WriteText(BinaryWriter writer, string? text)
    {
        writer.Write(text is not null);
        if (text is not null)
        {
            writer.Write(text);
        }
    }

    private static string? ReadText(BinaryReader reader) => reader.ReadBoolean() ? reader.ReadString() : null;

    private static void WritePayload(BinaryWriter writer, ReadOnlyMemory<byte> payload)
    {
        writer.Write(payload.Length);
        writer.Write(payload.Span);
    }

    private static byte[] ReadPayload(BinaryReader reader)
    {
        var length = reader.ReadInt32();
        var left = reader.BaseStream.Length - reader.BaseStream.Position;
        return length >= 0 && length <= left
            ? reader.ReadBytes(length)
            : throw new FormatException($"the payload length is {length} bytes, but {left} bytes remain");
    }
}
