using System.Text.RegularExpressions;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Tests.Support;

namespace Mesh.Tests.Hosting;

public sealed class HoconParserTests
{
    [Theory]
    [InlineData("a { b = 1", "x.conf, line 1, has a '{' that is never closed.")]
    [InlineData("\n\na = [1, 2", "x.conf, line 3, has a '[' that is never closed.")]
    [InlineData("a = 1\n}", "x.conf, line 2, has a '}' that closes nothing.")]
    [InlineData("a { b = [1 }", "x.conf, line 1, has a '}' that closes nothing.")]
    [InlineData("a = \"open\nb = 2", "x.conf, line 1, has a quote that is never closed.")]
    [InlineData("a = \"\"\"open\nb = 2", "x.conf, line 1, has a quote that is never closed.")]
    [InlineData("a = ${b}", "x.conf, line 1, has ${b}; it must be ${?NAME} with the name of an environment variable.")]
    [InlineData("a = ${?x.y}", "x.conf, line 1, has ${?x.y}; it must be ${?NAME} with the name of an environment variable.")]
    [InlineData("a = ${?B", "x.conf, line 1, has ${?B; it must be ${?NAME} with the name of an environment variable.")]
    [InlineData("a = ${?B\nc = {}", "x.conf, line 1, has ${?B; it must be ${?NAME} with the name of an environment variable.")]
    [InlineData("a = ${?B}:80", "x.conf, line 1, has ${?B} as a part of a value; it must be the whole value of its key.")]
    [InlineData("a = x${?B}", "x.conf, line 1, has ${?B} as a part of a value; it must be the whole value of its key.")]
    [InlineData("a = [${?B}]", "x.conf, line 1, has ${?B} as a part of a value; it must be the whole value of its key.")]
    [InlineData("a = [$B]", "x.conf, line 1, has a '$' in a list; it must be in quotes there.")]
    [InlineData("a = [\n1, b@c]", "x.conf, line 2, has a '@' in a list; it must be in quotes there.")]
    [InlineData("a = [{ b = 1 } = 2]", "x.conf, line 1, has a '=' in a list; it must be in quotes there.")]
    [InlineData("include \"b.conf\"", "x.conf, line 1, has an include; give the other file with a --config of its own instead.")]
    [InlineData("a = node1:80", "x.conf, line 1, has a ':' in a value; it must be in quotes there.")]
    [InlineData("a = \"b\" = c", "x.conf, line 1, has a '=' in a value; it must be in quotes there.")]
    [InlineData("a =\nb = 1", "x.conf, line 1, has a key without a value.")]
    [InlineData("a =\nb { c = 1 }", "x.conf, line 1, has a key without a value.")]
    [InlineData("a = 1\n= 2", "x.conf, line 2, has a '=' without a key before it.")]
    [InlineData("a. = 1", "x.conf, line 1, has a key that ends with a '.'.")]
    [InlineData(".a = 1", "x.conf, line 1, has a '.' without a name before it.")]
    [InlineData("a [1, 2]", "x.conf, line 1, has a '[' behind a key; a '=' must come first.")]
    [InlineData("a { b }\nc = 1", "x.conf, line 1, has \"b\" without a value; it must be followed by '=', or begin with '#' if it is a comment.")]
    [InlineData("a { b. }\nc = 1", "x.conf, line 1, has a key that ends with a '.'.")]
    [InlineData("# why\nGateway settings\nport = 1", "x.conf, line 2, has \"Gateway settings\" without a value; it must be followed by '=', or begin with '#' if it is a comment.")]
    [InlineData("a = 1\nb = 0,8\nc = 2", "x.conf, line 2, has 0,8; a number must have a decimal point: 0.8.")]
    [InlineData("a += b", "x.conf, line 1, has a '+='; it must be '=' with the whole list.")]
    [InlineData("a = b@c", "x.conf, line 1, has a '@' in a value; it must be in quotes there.")]
    [InlineData("a = b {\nc = 1 }", "x.conf, line 1, has a '{' behind a value; a comma or a new line must come first.")]
    [InlineData("a = \u201Cb\u201D", "x.conf, line 1, has \u201C for a quote; it must be '\"'.")]
    [InlineData("a = M\uFFFDnchen", "x.conf, line 1, has a character that is no UTF-8; the file must be saved as UTF-8.")]
    [InlineData("a = \"M\uFFFDnchen\"", "x.conf, line 1, has a character that is no UTF-8; the file must be saved as UTF-8.")]
    [InlineData("a\0 \0=\0", "x.conf, line 1, has characters of another encoding; it must be saved as UTF-8.")]
    [InlineData("a = \"C:\\certs\"", "x.conf, line 1, has a '\\' in quotes that begins no escape; it must be '\\\\' there, or '/' in a path.")]
    [InlineData("a = \"C:\\temp\"", "x.conf, line 1, has a '\\' in quotes that begins no escape; it must be '\\\\' there, or '/' in a path.")]
    [InlineData("a = 1\nb =", "x.conf, line 2, has a key without a value.")]
    [InlineData("a = , b = 1", "x.conf, line 1, has a key without a value.")]
    [InlineData("{ a = 1 }\nb = 2", "x.conf, line 2, has more behind the '}' that ends it.")]
    [InlineData("\"\"\"a\"\"\" = 1", "x.conf, line 1, has a key in triple quotes; it must be in single ones.")]
    [InlineData("my key = ${?B}, = 1", "x.conf, line 1, has a '=' without a key before it.")]
    public void WhatTheParserWouldMisreadIsAFaultWithItsLine(string text, string fault) =>
        Assert.Equal(fault, HoconParser.Parse(new HoconSource("x.conf", text)).Faults[0]);

    [Theory]
    [InlineData('{')]
    [InlineData('}')]
    public void AFileThatIsNoHoconHasALimitedNumberOfFaults(char letter)
    {
        var faults = HoconParser.Parse(new HoconSource("x.conf", new string(letter, 100_000))).Faults;

        Assert.InRange(faults.Length, 1, HoconFaults.Max + 1);
        Assert.Equal(faults.Length > HoconFaults.Max, faults[^1].Contains("reading stopped: correct the faults before it first", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("a = 1 # } ] ${b} \"")]
    [InlineData("a = 1 // } ] ${b} \"")]
    [InlineData("a = \"} ] ${b} \\\" # \"")]
    [InlineData("a = \"\"\"} ] ${b} \" # \"\"\"")]
    [InlineData("a = ${?B} # why")]
    [InlineData("a { b = ${?B}, c = 1 }")]
    [InlineData("a { b = ${?B} }")]
    [InlineData("a.\"b.c\" = ${?B}")]
    [InlineData("a : ${?B}\r\nb : 2\r\n")]
    [InlineData("includes = 1")]
    [InlineData("a = 1, b = ${?B}, \"c.d\".e : ${?C}")]
    [InlineData("a = \"x\"\nb\t=\t${?B}, c = 1")]
    [InlineData("a = [{ b = 1, c : 2 }, \"$@=\", d+e, <f>]")]
    [InlineData("{ \"a\": { \"b\": [1, { \"c\": 2 }] }, \"d\": \"e\" }\n")]
    [InlineData("a {}\nb { c = 1 } d { e = 2 }\nf = {g = 1} {h = 2}\ni = [] [1]")]
    [InlineData("a\n{\n  b =\n    1\n}\nc = 2,\n")]
    [InlineData("a { b = 1 }, c = 2 // M\uFFFDnchen")]
    [InlineData("\uFEFFa = 1\rb = 2\r\nc = 3")]
    [InlineData("a = b \"c\" d \"\"\"e\"\"\"")]
    [InlineData("")]
    public void WhatTheParserReadsIsSound(string text) =>
        Assert.Empty(MeshConfig.Load([new HoconSource("x.conf", text)], TestDeployment.Variables()).Faults);

    [Theory]
    [InlineData("\0{?}")]
    [InlineData("a = ${\u001b[2J")]
    [InlineData("mesh.\u007f = 1")]
    [InlineData("mesh.node.seeds = [\"\u0085\"]")]
    [InlineData("a = \u007f\u0085 :")]
    public void AFaultHasNothingThatSteersATerminal(string text) => Assert.All(
        TestDeployment.Faults(text), fault => Assert.DoesNotContain(fault, char.IsControl));

    [Fact]
    public void ALongLineWithManySubstitutionsTakesMemoryByItsLength()
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var scanned = HoconParser.Parse(new HoconSource("x.conf", string.Concat(Enumerable.Repeat("a = ${?B}, ", 5_000))));

        Assert.Empty(scanned.Faults);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 16 << 20); // for 55,000 characters; quadratic growth would take gigabytes
    }

    [Theory]
    [InlineData("a = 20\u00A0s", "a", "20 s")]
    [InlineData("a { b = 1 } { b = 2, c = 3 }", "a.b", "2")]
    [InlineData("a { b = 1 }\na.b = 2", "a.b", "2")]
    [InlineData("a = 1\na { b = 2 }", "a.b", "2")]
    [InlineData("a = b \"c, d\" e # f", "a", "b c, d e")]
    [InlineData("a = \"\"\"b\n\\c\"\"\"\"", "a", "b\n\\c\"")]
    [InlineData("a = \"\\u00FC\\t\\\"x\"", "a", "\u00FC\t\"x")]
    [InlineData("a b . \"c.d\" = 1", "a b.\"c.d\"", "1")]
    [InlineData("{ \"mesh.gateway.port\": 32080 }", "mesh.gateway.port", "32080")]
    [InlineData("mesh { \"a.b\" = 1 }", "mesh.\"a.b\"", "1")]
    [InlineData("a = 1, a = 2", "a", "2")]
    public void AValueIsWhatItSays(string text, string key, string value)
    {
        var read = HoconParser.Parse(new HoconSource("x.conf", text));

        Assert.Empty(read.Faults);
        Assert.Equal(value, SettingsTree.Leaves(read.Values)[key].Text);
    }

    [Theory]
    [InlineData("reference.conf")]
    [InlineData("akka-defaults.conf")]
    [InlineData("akka-owned.conf")]
    [InlineData("serializers.conf")]
    public void WhereAkkasParserIsRightThisOneSaysTheSame(string resource)
    {
        using var reader = new StreamReader(typeof(MeshConfig).Assembly.GetManifestResourceStream(resource)!);
        var text = Regex.Replace(reader.ReadToEnd(), """^.*\$\{\?.*$""", string.Empty, RegexOptions.Multiline);

        var read = HoconParser.Parse(new HoconSource(resource, text));

        Assert.Empty(read.Faults);
        Assert.Equal(Values(ConfigurationFactory.ParseString(text)), Values(read.Values));

        static IEnumerable<string> Values(Config config) => SettingsTree.Leaves(config).Select(leaf => $"{leaf.Key} = {leaf.Value}");
    }

    [Fact]
    public void AFaultNamesTheFileAndLineOrTheVariable()
    {
        var (config, _) = MeshConfig.Load(
            [new HoconSource("one.conf", "mesh.node {\n  weight = 0\n  roles = [a,\n a]\n}"), new HoconSource("two.conf", "# more\nmesh.ring.nodes = 1")],
            TestDeployment.Variables(("MESH_PORT", "x")));

        var faults = MeshOptionsReader.Read(config!).Faults;

        Assert.Contains("mesh.node.weight is 0; it must be a whole number from 1 to 100 (one.conf, line 2).", faults);
        Assert.Contains("mesh.node.roles[1] is a; it must be given once (one.conf, line 3).", faults);
        Assert.Contains("mesh.node.port is x; it must be a whole number from 1 to 65535 (variable MESH_PORT).", faults);
        Assert.Contains(faults, fault => fault.StartsWith("mesh.ring.nodes is unknown", StringComparison.Ordinal) && fault.EndsWith("(two.conf, line 2).", StringComparison.Ordinal));
    }

    /// <summary>
    /// In each text the parser takes something for the end of a list's content, and then meets a character that no list may have.
    /// </summary>
    [Theory]
    [InlineData("a = [{{}\nb = 1}]")]
    [InlineData("a = [{b = \"c\" = {} d = 1}]")]
    [InlineData("a = [{b = 1\u00a0{} c = 1}]")]
    [InlineData("a = [{b = {} = {} c = 1}]")]
    [InlineData("\"\"\"a\"b = [!]\"\"\"")]
    public void ATextOnWhichTheParserNeverEndsIsAFault(string text) =>
        Assert.NotEmpty(MeshConfig.Load([new HoconSource("x", text)], TestDeployment.Variables()).Faults);

    [Fact]
    public void AKeyOfAVariableGoesWithItsWholeName()
    {
        var read = HoconParser.Parse(new HoconSource("x.conf", "a = 1, my key.\"b\\\"c\" = # why\n  ${?B}\nd = 2"));

        Assert.Empty(read.Faults);
        Assert.Equal(["a", "d"], SettingsTree.Leaves(read.Values).Keys);
        Assert.Equal(["my key", "b\"c", "B"], [.. Assert.Single(read.Bindings).Path, read.Bindings[0].Variable]);
    }

    [Theory]
    [InlineData('!')]
    [InlineData('$')]
    [InlineData('&')]
    [InlineData('*')]
    [InlineData(':')]
    [InlineData('=')]
    [InlineData('?')]
    [InlineData('@')]
    [InlineData('\\')]
    [InlineData('^')]
    [InlineData('`')]
    public void ALetterOnWhichTheParserNeverEndsIsAFault(char letter)
    {
        foreach (var text in new[] { $"a = [{letter}]", $"a = [\"b\"{letter}c]", $"a = [[1]{letter}]", $"a = [1\n{letter}]" })
        {
            Assert.NotEmpty(MeshConfig.Load([new HoconSource("x", text)], TestDeployment.Variables()).Faults);
        }
    }

    [Theory]
    [InlineData("[", "]")]
    [InlineData("{a:", "}")]
    public void BracketsThatOverflowTheParsersStackAreAFault(string opening, string closing)
    {
        string Nested(int depth) => "a:" + string.Concat(Enumerable.Repeat(opening, depth)) + "1" + string.Concat(Enumerable.Repeat(closing, depth));

        Assert.Empty(HoconParser.Parse(new HoconSource("x", Nested(64))).Faults);
        Assert.Equal("x, line 1, has more than 64 brackets in each other.", HoconParser.Parse(new HoconSource("x", Nested(65))).Faults[0]);
    }

    [Fact]
    public void ManySubstitutionsTakeMemoryByTheirNumberAndNotByItsSquare()
    {
        var text = string.Concat(Enumerable.Repeat("a = ${?B}\nb = ${\n", 2_000)) + "}";
        var source = new HoconSource("x", text);

        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.NotEmpty(HoconParser.Parse(source).Faults);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, text.Length * 300L);
    }

    [Fact]
    public void EveryFaultOfEveryFileIsTold() => Assert.Equal(
        2,
        MeshConfig.Load([new HoconSource("x", "}"), new HoconSource("y", "{")], TestDeployment.Variables()).Faults.Length);
}
