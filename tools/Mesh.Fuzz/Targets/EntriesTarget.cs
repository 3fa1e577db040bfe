using Mesh.Fuzz.Targets.Wire;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Fuzz.Targets;

/// <summary>One entry of the data plane: its kind, then its body.</summary>
internal sealed class EntriesTarget : FuzzTarget
{
    public override string Name => "entries";

    public override IEnumerable<byte[]> Seeds => WireSeeds.Entries;

    public override int MaxInputBytes => Mesh.Transport.Wire.MaxEntry;

    // A fence of seven bytes on the wire needs a name, an object, and a place in two arrays.
    public override long MaxAllocated(int inputBytes) => (64 << 10) + (32L * inputBytes);

    public override void Parse(byte[] input)
    {
        if (input.Length == 0)
        {
            return;
        }

        try
        {
            var entry = new EntryReader(input.AsSpan(1));
            EntryMeaning.Read((EntryKind)input[0], ref entry);
        }
        catch (WireProtocolException)
        {
        }
    }

    public override void Check(byte[] input)
    {
        if (input.Length == 0)
        {
            return;
        }

        try
        {
            EntryMeaning.CheckRoundTrip((EntryKind)input[0], input[1..]);
        }
        catch (WireProtocolException)
        {
        }
    }
}
