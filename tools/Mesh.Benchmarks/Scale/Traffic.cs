using System.Globalization;

namespace Mesh.Benchmarks.Scale;

/// <summary>The traffic of connections on a port, in both directions.</summary>
/// <param name="Connections">The number of connections. Each is counted once.</param>
/// <param name="Bytes">Payload bytes.</param>
/// <param name="Packets">Segments, including acknowledgements.</param>
internal readonly record struct Traffic(long Connections, long Bytes, long Packets)
{
    public static Traffic operator +(Traffic left, Traffic right) => new(
        left.Connections + right.Connections, left.Bytes + right.Bytes, left.Packets + right.Packets);

    /// <summary>Reads the kernel's counters for a connection, which start when the connection does.</summary>
    internal static Traffic OfOne(string line) => new(
        1,
        Number(line, "bytes_acked:") + Number(line, "bytes_received:"),
        Number(line, "segs_out:") + Number(line, "segs_in:"));

    /// <summary>The traffic of the same connections since an earlier count.</summary>
    internal Traffic Since(Traffic before) => this with { Bytes = Bytes - before.Bytes, Packets = Packets - before.Packets };

    private static long Number(string line, string name)
    {
        var start = line.IndexOf(" " + name, StringComparison.Ordinal);
        if (start < 0)
        {
            return 0; // the kernel omits counters that are zero
        }

        var digits = line.AsSpan(start + 1 + name.Length);
        var end = digits.IndexOfAnyExceptInRange('0', '9');
        return long.Parse(end < 0 ? digits : digits[..end], CultureInfo.InvariantCulture);
    }
}
