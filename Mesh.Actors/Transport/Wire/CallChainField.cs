using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The calls that wait for a request on the wire, the nearest first: their ids, services and keys.</summary>
/// <remarks>The highest bit of the length says that the chain's job precedes the calls. The job has its whole key.</remarks>
internal static class CallChainField
{
    private const int HasJob = 0x80;
    private const int MaxServiceBytes = 63;
    private const int MaxKeyChars = 64; // shown in messages only; calls are compared by id

    /// <summary>Upper bound of the field's length.</summary>
    public static int SizeOf(CallChain chain) => 1 + (LengthOf(chain) * (8 + 2 + MaxServiceBytes + 2 + (MaxKeyChars * 3)))
        + (chain.Job is { } job ? 2 + MaxServiceBytes + 2 + (job.Key.Length * 3) + 8 + 8 + 1 : 0);

    public static void Write(ref EntryWriter writer, CallChain chain)
    {
        var length = LengthOf(chain);
        writer.WriteByte((byte)(chain.Job is null ? length : length | HasJob));
        if (chain.Job is { } job)
        {
            writer.WriteText(job.Service);
            writer.WriteText(job.Key);
            writer.WriteUInt64((ulong)job.Parent.Number);
            writer.WriteByte(job.IsCanceled() ? (byte)1 : (byte)0);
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
        var length = first & ~HasJob;
        if (length > CallChain.MaxLength)
        {
            throw new WireProtocolException($"the call chain of a request has {length} calls; the maximum is {CallChain.MaxLength}");
        }

        var job = (first & HasJob) == 0 ? null : ReadJob(ref entry);
        var calls = new (ulong Id, string Service, string Key)[length];
        for (var i = 0; i < length; i++)
        {
            calls[i] = (entry.ReadUInt64(), entry.ReadPlainText(MaxServiceBytes), entry.ReadText());
        }

        return Enumerable.Reverse(calls)
            .Aggregate((CallChain?)null, (caller, call) => new CallChain(call.Service, call.Key, caller, call.Id) { Job = job });
    }

    private static JobIdentity ReadJob(ref EntryReader entry)
    {
        var (service, key) = (entry.ReadPlainText(MaxServiceBytes), entry.ReadText());
        var parent = new JobParent((long)entry.ReadUInt64());
        var isCanceled = entry.ReadByte() != 0;
        return new(service, key, parent, () => isCanceled);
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
