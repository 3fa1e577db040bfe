using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The calls that wait for a request on the wire, the nearest first: their ids, services and keys.</summary>
internal static class CallChainField
{
    private const int MaxServiceBytes = 63;
    private const int MaxKeyChars = 64; // shown in messages only; calls are compared by id

    /// <summary>Upper bound of the field's length.</summary>
    public static int SizeOf(CallChain chain) => 1 + (LengthOf(chain) * (8 + 2 + MaxServiceBytes + 2 + (MaxKeyChars * 3)));

    public static void Write(ref EntryWriter writer, CallChain chain)
    {
        var length = LengthOf(chain);
        writer.WriteByte((byte)length);
        for (var call = chain; length > 0; length--, call = call.Caller!)
        {
            writer.WriteUInt64(call.Id);
            writer.WriteText(call.Service);
            writer.WriteText(call.Key.AsSpan(0, Math.Min(call.Key.Length, MaxKeyChars)));
        }
    }

    /// <exception cref="WireProtocolException">It is too long, or incomplete.</exception>
    public static CallChain? Read(ref EntryReader entry)
    {
        var length = entry.ReadByte();
        if (length > CallChain.MaxLength)
        {
            throw new WireProtocolException($"the call chain of a request has {length} calls; the maximum is {CallChain.MaxLength}");
        }

        var calls = new (ulong Id, string Service, string Key)[length];
        for (var i = 0; i < length; i++)
        {
            calls[i] = (entry.ReadUInt64(), entry.ReadPlainText(MaxServiceBytes), entry.ReadText());
        }

        return Enumerable.Reverse(calls).Aggregate((CallChain?)null, (caller, call) => new CallChain(call.Service, call.Key, caller, call.Id));
    }

    private static int LengthOf(CallChain chain)
    {
        var length = 0;
        for (var call = chain; call is not null && length < CallChain.MaxLength; call = call.Caller)
        {
            length++;
        }

        return length;
    }
}
