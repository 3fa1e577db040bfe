using System.Buffers;
using Mesh.TypedServices;

namespace Mesh.Contracts;

/// <summary>Several calls to one stored key as one request, so that they run in order and share a commit. Pure.</summary>
/// <remarks>
/// A wire format: a <see cref="TypedCall"/> named <c>$calls</c>, whose arguments are the payloads as <see cref="ByteParts"/>. The reply has
/// the result of each call that has taken effect, in the same form. Those calls are a prefix of the sequence, which can be empty. The reply
/// is stored like any other, so a retry learns the same prefix.
/// </remarks>
internal static class CallSequence
{
    public const int MaxCalls = 128;

    /// <summary>The size of the payloads, or of the results, at which a sequence takes no further call.</summary>
    public const int MaxBytes = 65_536;

    public static ReadOnlyMemory<byte> Head { get; } = TypedCall.ToPayload("$calls", default);

    /// <summary>The reply of a service whose calls must each have their own request. It is too short to contain a result.</summary>
    public static ReadOnlyMemory<byte> Unsupported { get; } = new byte[1];

    public static ReadOnlyMemory<byte> ToPayload(IEnumerable<ReadOnlyMemory<byte>> calls)
    {
        var output = new ArrayBufferWriter<byte>();
        output.Write(Head.Span);
        foreach (var call in calls)
        {
            ByteParts.Add(output, call.Span);
        }

        return output.WrittenMemory;
    }
}
