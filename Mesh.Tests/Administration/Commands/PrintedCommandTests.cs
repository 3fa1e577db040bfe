using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Mesh.Administration;
using Mesh.Inspection;
using Mesh.Pbm;
using Mesh.Pbm.Certs;
using Mesh.Pbm.Editing;
using Mesh.Pbm.Tokens;
using Mesh.Samples.AccessLog;
using Mesh.Workflows;

namespace Mesh.Tests.Administration;

/// <summary>Each <c>pbm</c> command line in the manual, in help texts and in messages fits the definition of its command.</summary>
/// <remarks>A line in a shell block must be complete. Elsewhere, a text may name only a command and some of its arguments.</remarks>
public sealed partial class PrintedCommandTests
{
    private static readonly string Repository = FindRepository();

    private static readonly ImmutableArray<PaletteDescription> Palettes =
    [
        .. new[]
        {
            ActorPalette.Create(), ClusterPalette.Create(), LogPalette.Create(), MeshPalette.Create(), StatePalette.Create(),
            UptimePalette.Create(), WorkflowPalette.Create(), AccessLogPalette.Create(), BackgroundPalette.Create(),
        }.Select(palette => palette.Describe()),
    ];

    private static readonly string[] ProductFolders = ["Mesh.Actors", "Mesh.Node", "Mesh.Pbm", "libraries"];

    [Fact]
    public void Manual_EachCommandLine_FitsItsCommand()
    {
        var pages = FindFiles("*.md", "docs", "samples", "templates", "deploy").Concat(Directory.GetFiles(Repository, "README.md"));

        AssertFit([.. pages.SelectMany(ReadPage)], minCount: 200);
    }

    [Fact]
    public void MessagesAndHelpTexts_EachCommandLine_FitsItsCommand()
    {
        var files = FindFiles("*.cs", ProductFolders).Concat(FindFiles("*.razor", "libraries")).Concat(FindFiles("*.conf", "hocon"));

        AssertFit([.. files.SelectMany(ReadSource)], minCount: 50);
    }

    [Theory]
    [InlineData("workflows resume order --all --retrying", false)]
    [InlineData("workflows revive order", false)]
    [InlineData("state parked --typo", false)]
    [InlineData("certs node --typo", false)]
    [InlineData("workflows show order", true)]
    public void FindError_InAWrongLine_ReportsIt(string line, bool isComplete) => Assert.NotNull(FindError(new("", line, isComplete)));

    private static void AssertFit(PrintedLine[] lines, int minCount)
    {
        var errors = lines.Select(line => (line, Error: FindError(line)))
            .Where(result => result.Error is not null)
            .Select(result => $"{Path.GetRelativePath(Repository, result.line.File)}: pbm {result.line.Text}: {result.Error}")
            .ToArray();
        Assert.True(errors.Length == 0, string.Join('\n', errors));
        Assert.InRange(lines.Length, minCount, int.MaxValue);
    }

    private static string? FindError(PrintedLine line)
    {
        ImmutableArray<string> words = [.. CommandWords.Split(ConnectionArguments().Replace(line.Text, ""))];
        if (words is [] or [ClientWords.Help or ClientWords.Completion or ClientWords.Complete, ..] or [_, ClientWords.HelpSwitch]
            || !char.IsAsciiLetterLower(words[0][0]) || (!line.IsComplete && words is [var only] && IsGroup(only)))
        {
            return null;
        }

        if (words[0] is ClientWords.Certs or ClientWords.Token)
        {
            var root = words[0] == ClientWords.Certs ? CertsCommandLine.Root(null!, TimeProvider.System) : TokenCommandLine.Root(null!);
            var parsed = root.Parse([.. words], ClientOptions.Parsing);
            var known = parsed.CommandResult.Command.Options.SelectMany(option => option.Aliases.Append(option.Name));
            return DescribeUnknown(words.Where(IsOption).Except(known).Concat(parsed.UnmatchedTokens))
                ?? (line.IsComplete && parsed.Errors is [var error, ..] ? error.Message : null);
        }

        try
        {
            // The parser accepts an unknown option as the value of an optional argument, such as a key.
            var (request, _) = new PaletteCommandLine(Palettes).Parse(words);
            return DescribeUnknown(request.Arguments.Select(given => given.Value).Where(IsOption));
        }
        catch (PbmException exception)
        {
            var isOnlyIncomplete = exception.Message.Split('\n').All(error => MissingArgument().IsMatch(error));
            return isOnlyIncomplete && !line.IsComplete ? FindUnknownOption(words) : exception.Message;
        }
    }

    private static string? FindUnknownOption(ImmutableArray<string> words)
    {
        var command = Palettes.Single(palette => palette.Name == words[0]).Commands.Single(command => command.Name == words[1]);
        var known = command.Arguments.Where(argument => !argument.IsPositional).SelectMany(argument => argument.Switches);
        return DescribeUnknown(words.Where(IsOption).Except(known.Append(ClientWords.JsonSwitch)));
    }

    private static string? DescribeUnknown(IEnumerable<string> words) => words.Select(word => $"Unknown word {word}.").FirstOrDefault();

    private static bool IsGroup(string word) =>
        word is ClientWords.Certs or ClientWords.Token || Palettes.Any(palette => palette.Name == word);

    private static bool IsOption(string word) => word is ['-', '-' or (>= 'a' and <= 'z'), ..];

    private static IEnumerable<PrintedLine> ReadPage(string file)
    {
        var isReference = Path.GetFileName(file) == "pbm.md";
        var isShell = false;
        foreach (var line in File.ReadAllText(file).Replace("\\\n", " ", StringComparison.Ordinal).Split('\n'))
        {
            isShell = line.TrimStart().StartsWith("```", StringComparison.Ordinal) ? line.Trim() == "```sh" : isShell;
            foreach (var text in GetCommands(isShell ? ShellCommand() : InlineCommand(), line))
            {
                yield return new(file, isShell ? text : WithoutBrackets(text), isShell);
            }

            // The tables of the reference omit the program's name.
            foreach (var text in isReference ? GetCommands(TableCommand(), line).Where(text => IsGroup(text.Split(' ')[0])) : [])
            {
                yield return new(file, WithoutBrackets(text), IsComplete: false);
            }
        }
    }

    private static IEnumerable<PrintedLine> ReadSource(string file)
    {
        var source = Interpolation().Replace(Concatenation().Replace(File.ReadAllText(file), ""), "VALUE");
        return GetCommands(SourceCommand(), source)
            .Where(text => IsGroup(text.Split(' ')[0]))
            .Select(text => new PrintedLine(file, text, IsComplete: false));
    }

    private static IEnumerable<string> GetCommands(Regex pattern, string text) =>
        pattern.Matches(text).Select(match => match.Groups["command"].Value.Trim());

    private static string WithoutBrackets(string usage) => UsageSyntax().Replace(usage, "");

    private static IEnumerable<string> FindFiles(string pattern, params string[] folders) => folders
        .SelectMany(folder => Directory.EnumerateFiles(Path.Combine(Repository, folder), pattern, SearchOption.AllDirectories))
        .Where(file => !Path.GetRelativePath(Repository, file).Split(Path.DirectorySeparatorChar).Any(part => part is "bin" or "obj"));

    private static string FindRepository([CallerFilePath] string here = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(here)!, "../../.."));

    [GeneratedRegex("""(?<=^\s*|[|(;] ?|&& |-- )pbm (?<command>(?:'[^']*'|"[^"]*"|[^#|>;&)'"])*)""")]
    private static partial Regex ShellCommand();

    [GeneratedRegex(@"`pbm (?<command>[^`|>]+)[^`]*`")]
    private static partial Regex InlineCommand();

    [GeneratedRegex(@"^\| `(?<command>[^`]+)` \|")]
    private static partial Regex TableCommand();

    /// <summary>In a sentence, a command ends before the first word that is neither an option, its value nor a placeholder.</summary>
    [GeneratedRegex(@"\bpbm (?<command>[a-z]+ [a-z-]+(?: (?:--?[a-z][a-z-]*(?: (?:[A-Z]+\b|\d\w*))?|[A-Z]+\b))*)")]
    private static partial Regex SourceCommand();

    [GeneratedRegex(@"""\s*\+ \$?""")]
    private static partial Regex Concatenation();

    [GeneratedRegex(@"\{[\w.]+\}")]
    private static partial Regex Interpolation();

    [GeneratedRegex(@"^(?:(?:--certificate|--token-file|--timeout) \S+ ?|--json ?|\S+:\S+ ?)+")]
    private static partial Regex ConnectionArguments();

    /// <summary>Matches alternatives, brackets, ellipses and the placeholders that stand for several options.</summary>
    [GeneratedRegex(@"\\\|\S+|[\[\]…]|\.\.\.|\b(?:OPTIONS|FILTER)\b")]
    private static partial Regex UsageSyntax();

    [GeneratedRegex(" is missing: |^Required argument .*missing")]
    private static partial Regex MissingArgument();

    /// <param name="File">The file that prints the line.</param>
    /// <param name="Text">The words after <c>pbm</c>.</param>
    /// <param name="IsComplete">Whether the line is meant to run as printed.</param>
    private sealed record PrintedLine(string File, string Text, bool IsComplete);
}
