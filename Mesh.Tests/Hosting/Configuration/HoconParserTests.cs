using System.Text.RegularExpressions;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Tests.Support;

namespace Mesh.Tests.Hosting;

public sealed class HoconParserTests
{
    [Fact]
    public void WhatTheParserWouldMisreadIsAFaultWithItsLine() => Golden.Table(
        "misread-hocon.txt",
        [
            "a { b = 1",
            "\n\na = [1, 2",
            "a = 1\n}",
            "a { b = [1 }",
            "a = \"open\nb = 2",
            "a = \"\"\"open\nb = 2",
            "a = ${b}",
            "a = ${?x.y}",
            "a = ${?B",
            "a = ${?B\nc = {}",
            "a = ${?B}:80",
            "a = x${?B}",
            "a = [${?B}]",
            "a = [$B]",
            "a = [\n1, b@c]",
            "a = [{ b = 1 } = 2]",
            "include \"b.conf\"",
            "a = node1:80",
            "a = \"b\" = c",
            "a =\nb = 1",
            "a =\nb { c = 1 }",
            "a = 1\n= 2",
            "a. = 1",
            ".a = 1",
            "a [1, 2]",
            "a { b }\nc = 1",
            "a { b. }\nc = 1",
            "# why\nGateway settings\nport = 1",
            "a = 1\nb = 0,8\nc = 2",
            "a += b",
            "a = b@c",
            "a = b {\nc = 1 }",
            "a = \u201Cb\u201D",
            "a = M\uFFFDnchen",
            "a = \"M\uFFFDnchen\"",
            "a\0 \0=\0",
            "a = \"C:\\certs\"",
            "a = \"C:\\temp\"",
            "a = 1\nb =",
            "a = , b = 1",
            "{ a = 1 }\nb = 2",
            "\"\"\"a\"\"\" = 1",
            "my key = ${?B}, = 1",
        ],
        text => HoconParser.Parse(new HoconSource("x.conf", text)).Faults[0]);

    [Theory]
    [InlineData('{')]
    [InlineData('}')]
    public void AFileThatIsNoHoconHasALimitedNumberOfFaults(char letter)
    {
        var faults = HoconParser.Parse(new HoconSource("x.conf", new string(letter, 100_000))).Faults;

        Assert.InRange(faults.Length, 1, HoconFaults.Max + 1);
        Assert.Equal(faults.Length > HoconFaults.Max, faults[^1].Contains("parsing stopped, because there are too many errors", StringComparison.Ordinal));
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

        Mentions.Any(faults, "mesh.node.weight is 0", "1 to 100", "(one.conf, line 2)");
        Mentions.Any(faults, "mesh.node.roles[1] is a", "once", "(one.conf, line 3)");
        Mentions.Any(faults, "mesh.node.port is x", "1 to 65535", "(variable MESH_PORT)");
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
    public void Parse_EmptyKeyAfterANumberAndAComma_ReportsAKeyWithoutAValue()
    {
        var faults = HoconParser.Parse(new HoconSource("x.conf", "a = 3,\"\"")).Faults;

        Assert.Contains("the key \"\" without a value", Assert.Single(faults), StringComparison.Ordinal);
    }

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
        Mentions.All(HoconParser.Parse(new HoconSource("x", Nested(65))).Faults[0], "x, line 1", "more than 64 levels of nested brackets");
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
