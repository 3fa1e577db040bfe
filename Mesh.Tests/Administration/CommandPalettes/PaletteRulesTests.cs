using System.Collections.Immutable;
using Mesh.Inspection;
using Mesh.Tests.Support;

namespace Mesh.Tests.Administration;

public sealed class PaletteRulesTests
{
    [Fact]
    public void APaletteThatKeepsTheRulesHasNoFault() => Assert.Empty(Faults(
        ArgumentDefinition.Positional("service", "a"),
        ArgumentDefinition.Positional("key", "b") with { Mandatory = false, AllowMultiple = true },
        ArgumentDefinition.Switch("depth", "c", "4", "-d", "--depth")));

    [Fact]
    public void TwoPalettesOfOneNameAreRefusedAndBothDescribed()
    {
        CommandDescription command = new("show", "x", []);

        var faults = PaletteRules.Faults([new("mine", "first", [command]), new("mine", "second", [command])]);

        Mentions.Each(faults, ["same name", "\"mine\" (first)", "\"mine\" (second)"]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("Mine")]
    [InlineData("my palette")]
    [InlineData("1st")]
    [InlineData("mine\n")]
    [InlineData("node1:9110")]
    [InlineData("help")]
    [InlineData("completion")]
    [InlineData("complete")]
    [InlineData("exit")]
    [InlineData("quit")]
    public void ANameThatACommandLineCannotCarryIsRefused(string name)
    {
        var fault = Assert.Single(PaletteRules.Faults([new(name, "x", [new("show", "x", [])])]));

        Assert.Contains($"\"{name}\"", fault);
    }

    [Fact]
    public void APaletteWithoutCommandsIsRefused() => Mentions.Each(
        PaletteRules.Faults([new("mine", "x", [])]), ["\"mine\"", "no commands"]);

    [Fact]
    public void ADefaultMustBeACommandAndNoCommandMayHaveThePalettesName()
    {
        Mentions.Each(
            PaletteRules.Faults([new("mine", "x", [new("show", "x", [])], Default: "list")]),
            ["\"mine\"", "default \"list\"", "not one of its commands"]);
        Mentions.Each(PaletteRules.Faults([new("mine", "x", [new("mine", "x", [])])]), ["\"mine\"", "palette's own name"]);
        Assert.Empty(PaletteRules.Faults([new("mine", "x", [new("show", "x", [])], Default: "show")]));
    }

    [Fact]
    public void AFlagHasASwitchAndNoDefault()
    {
        Assert.Empty(Faults(ArgumentDefinition.FlagOf("all", "x", "--all")));
        Mentions.Each(
            Faults(ArgumentDefinition.Switch("all", "x", "yes", "--all") with { Flag = true }), ["\"mine do\"", "\"all\"", "is a flag"]);
    }

    [Fact]
    public void TwoCommandsOfOneNameAreRefused() => Assert.Equal(
        ["palette \"mine\" has 2 commands named \"show\". Command names must be unique."],
        PaletteRules.Faults([new("mine", "x", [new("show", "x", []), new("show", "y", [])])]));

    [Theory]
    [InlineData("d")]
    [InlineData("-dd")]
    [InlineData("--")]
    [InlineData("-1")]
    [InlineData("/d")]
    [InlineData("--depth=")]
    [InlineData("--help")]
    [InlineData("-h")]
    [InlineData("--json")]
    [InlineData("--timeout")]
    [InlineData("--version")]
    public void ASwitchThatIsMalformedOrTheClientsIsRefused(string word) =>
        Assert.Contains($"\"{word}\"", Assert.Single(Faults(ArgumentDefinition.Switch("depth", "x", null, word))));

    [Fact]
    public void ASwitchOfTwoArgumentsIsRefused() => Mentions.Each(
        Faults(
            ArgumentDefinition.Switch("depth", "x", null, "-d"),
            ArgumentDefinition.Switch("direction", "x", null, "-d")),
        ["\"mine do\"", "switch \"-d\"", "2 times"]);

    [Fact]
    public void TwoArgumentsOfOneNameAreRefused() => Mentions.Each(
        Faults(ArgumentDefinition.Positional("key", "x"), ArgumentDefinition.Switch("key", "x", null, "-k")),
        ["\"mine do\"", "name \"key\"", "2 times"]);

    [Fact]
    public void AMandatoryPlaceAfterAnOptionalOneIsRefused() => Mentions.Each(
        Faults(
            ArgumentDefinition.Positional("service", "x") with { Mandatory = false },
            ArgumentDefinition.Positional("key", "x")),
        ["\"mine do\"", "\"key\"", "mandatory", "optional \"service\""]);

    [Fact]
    public void NothingMayFollowARepeatedPlace() => Mentions.Each(
        Faults(
            ArgumentDefinition.Positional("keys", "x") with { AllowMultiple = true },
            ArgumentDefinition.Positional("service", "x")),
        ["\"mine do\"", "\"keys\"", "repeated"]);

    [Fact]
    public void AMandatoryArgumentWithADefaultIsRefused() => Assert.Contains(
        "is mandatory and has the default \"4\"",
        Assert.Single(Faults(ArgumentDefinition.Switch("depth", "x", "4", "-d") with { Mandatory = true })));

    private static string[] Faults(params ImmutableArray<ArgumentDefinition> arguments) =>
        [.. PaletteRules.Faults([new("mine", "x", [new("do", "x", arguments)])])];
}
