using System.Text;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Fuzz.Targets;

/// <summary>The HOCON parser: what it reads says the same when it is written again, and is never without a value or a fault.</summary>
internal sealed class HoconTarget : FuzzTarget
{
    public override string Name => "hocon";

    public override IEnumerable<byte[]> Seeds => Utf8(
        "a = 1, b : 2\nc { d = [e, f g, {h = i}], \"j.k\" = \"l\\n\\u00fc\" } // m",
        "{ \"mesh.gateway.port\": 32080, \"a\": [true, null, 1.5] }\r\n",
        "a { b = 1 } { c = 2 }\na.b = ${?D} # e\nf = \"\"\"g\nh\"\"\"\"",
        "Heading\na = 0,8\nb += c\nd =\ne = f");

    public override IEnumerable<byte[]> Words => Utf8(
        "${?A}", "${", "\"\"\"", "{", "}", "[", "]", "=", ":", "+=", ",", ".", "#", "//", "\\u0041", "\\", "\n", "\r", "\uFEFF", "\u00A0", "include \"", "mesh.");

    public override int MaxInputBytes => 8 << 10;

    public override long MaxAllocated(int inputBytes) => (256 << 10) + (400L * inputBytes);

    public override void Parse(byte[] input) => Read(Encoding.UTF8.GetString(input));

    public override void Check(byte[] input)
    {
        var read = Read(Encoding.UTF8.GetString(input));
        FindingException.ThrowUnless(!read.Faults.Any(fault => fault.Any(char.IsControl)), "a fault has control characters");
        if (!read.Faults.IsEmpty)
        {
            return;
        }

        var texts = SettingsTree.Leaves(read.Values).Where(leaf => leaf.Value.Text is not null && !leaf.Key.Contains('"', StringComparison.Ordinal)).ToArray();
        var again = Read(string.Join('\n', texts.Select(leaf => $"{SettingsTree.QuotedPath(leaf.Key)} = {SettingsTree.Quote(leaf.Value.Text!)}")));
        FindingException.ThrowUnless(again.Faults.IsEmpty, $"written again, it has a fault: {string.Join(' ', again.Faults)}");
        var written = SettingsTree.Leaves(again.Values);
        foreach (var (key, value) in texts)
        {
            FindingException.ThrowUnlessSame(value.Text, written.GetValueOrDefault(key)?.Text, key);
        }
    }

    private static HoconDocument Read(string text) => HoconParser.Parse(new HoconSource("fuzz.conf", text));
}
