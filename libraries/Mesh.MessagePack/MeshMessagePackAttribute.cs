using System.Buffers;
using System.Runtime.ExceptionServices;
using Mesh.Formats;
using MessagePack;

namespace Mesh;

/// <summary>
/// Serializes the calls of a contract with MessagePack between nodes. The service still accepts JSON, for example over HTTP.
/// </summary>
/// <remarks>
/// <para>
/// Your types do not need MessagePack attributes. Members are serialized by name, so you can add and remove members. For smaller payloads,
/// use <c>[MessagePackObject]</c> with integer keys.
/// </para>
/// <para>
/// Types must be public. This package depends on the whole runtime, so a client that references the contract gets that dependency too.
/// </para>
/// <para>
/// A base type must list its derived types with <c>[Union]</c>. Mesh refuses types that MessagePack would serialize less completely
/// than JSON.
/// </para>
/// <para>
/// A type or member with your own <c>[JsonConverter]</c> also needs a <c>[MessagePackFormatter]</c>. A member with
/// <c>[JsonPropertyName]</c> also needs a <c>[Key]</c>.
/// </para>
/// <para>
/// A default value other than 0, <c>false</c> or null must be on an <c>init</c> property. Mesh refuses <c>int Priority = 5</c> as a
/// parameter of a record.
/// </para>
/// <para>
/// Integer keys must never change, and the constructor's parameters must be in their order. A service without the attribute rejects
/// MessagePack calls with <c>UnknownMethod</c>.
/// </para>
/// </remarks>
[AttributeUsage(AttributeTargets.Interface, Inherited = false)]
public sealed class MeshMessagePackAttribute : MeshFormatAttribute
{
    /// <summary>How values are written and read, on all nodes alike: a change of it needs another <see cref="Name"/>.</summary>
    private static readonly MessagePackSerializerOptions Options = MessagePackSerializerOptions.Standard
        .WithResolver(DepthLimitedResolver.Instance)
        .WithSecurity(MessagePackSecurity.UntrustedData.WithMaximumObjectGraphDepth(DepthLimitedResolver.MaxDepth));

    /// <inheritdoc/>
    public override string Name => "messagepack";

    /// <inheritdoc/>
    public override IEnumerable<string> FaultsOf(Type type, string what) => new TypeCheck(Options).FaultsOf(type, what);

    /// <inheritdoc/>
    public override void Write<T>(IBufferWriter<byte> output, T value)
    {
        try
        {
            MessagePackSerializer.Serialize(output, value, Options);
        }
        catch (MessagePackSerializationException fault) when (fault.GetBaseException() is MeshException refusal)
        {
            ExceptionDispatchInfo.Throw(refusal);
        }
    }

    /// <inheritdoc/>
    public override T Read<T>(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            var value = MessagePackSerializer.Deserialize<T>(bytes, Options, out var read);
            return read == bytes.Length ? value : throw new FormatException(
                $"Found {bytes.Length - read} unexpected bytes after the value.");
        }
        catch (MessagePackSerializationException fault) when (fault.GetBaseException() is not OutOfMemoryException)
        {
            throw new FormatException(fault.GetBaseException().Message, fault);
        }
    }
}
