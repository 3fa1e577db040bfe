using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The calls that wait for a request on the wire, the nearest first: their ids, services and keys.</summary>
/// <remarks>The highest bit of the length says that the chain's attempt precedes the calls. The attempt has its whole key.</remarks>
internal static class CallChainField
{
    private const int HasAttempt = 0x80;
    private const int MaxServiceBytes = 63;
    private const int MaxKeyChars = 64; // shown in messages only; calls are compared by id

    /// <summary>Upper bound of the field's length.</summary>
    public static int SizeOf(CallChain chain) => 1 + (LengthOf(chain) * (8 + 2 + MaxServiceBytes + 2 + (MaxKeyChars * 3)))
        + (chain.Attempt is { } attempt ? 2 + MaxServiceBytes + 4 + ((attempt.Key + attempt.Name).Length * 3) + 8 + 2 : 0);

    public static void Write(ref EntryWriter writer, CallChain chain)
    {
        var length = LengthOf(chain);
        writer.WriteByte((byte)(chain.Attempt is null ? length : length | HasAttempt));
        if (chain.Attempt is { } attempt)
        {
            writer.WriteText(attempt.Service);
            writer.WriteText(attempt.Key);
            writer.WriteUInt64((ulong)attempt.Parent.Number);
            writer.WriteByte(attempt.IsCanceled() ? (byte)1 : (byte)0);
            writer.WriteByte(attempt.IsMessage ? (byte)1 : (byte)0);
            writer.WriteText(attempt.Name ?? "");
        }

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
        var first = entry.ReadByte();
        var length = first & ~HasAttempt;
        if (length > CallChain.MaxLength)
        {
            throw new WireProtocolException($"the call chain of a request has {length} calls; the maximum is {CallChain.MaxLength}");
        }

        var attempt = (first & HasAttempt) == 0 ? null : ReadAttempt(ref entry);
        var calls = new (ulong Id, string Service, string Key)[length];
        for (var i = 0; i < length; i++)
        {
            calls[i] = (entry.ReadUInt64(), entry.ReadPlainText(MaxServiceBytes), entry.ReadText());
        }

        return Enumerable.Reverse(calls)
            .Aggregate((CallChain?)null, (caller, call) => new CallChain(call.Service, call.Key, caller, call.Id) { Attempt = attempt });
    }

    private static AttemptIdentity ReadAttempt(ref EntryReader entry)
    {
        var (service, key) = (entry.ReadPlainText(MaxServiceBytes), entry.ReadText());
        var parent = new ParentRow((long)entry.ReadUInt64());
        var isCanceled = entry.ReadByte() != 0;
        var (isMessage, name) = (entry.ReadByte() != 0, entry.ReadText());
        return new(service, key, parent, () => isCanceled) { IsMessage = isMessage, Name = name.Length == 0 ? null : name };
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
