using System.Collections.Immutable;
using System.CommandLine;
using Mesh.Inspection;
using Mesh.Inspection.Protocol;

namespace Mesh.Pbm;

/// <summary>A command line whose grammar consists of the node's palettes.</summary>
internal sealed class PaletteCommandLine
{
    private readonly ImmutableArray<PaletteDescription> _palettes;
    private readonly RootCommand _root = ClientOptions.Root();

    /// <param name="palettes">Palettes that satisfy <see cref="PaletteRules"/>.</param>
    public PaletteCommandLine(ImmutableArray<PaletteDescription> palettes)
    {
        _palettes = palettes;
        foreach (var palette in palettes)
        {
            var group = new Command(palette.Name, palette.Description);
            foreach (var command in palette.Commands)
            {
                group.Subcommands.Add(new PaletteCommand(palette, command));
            }

            _root.Subcommands.Add(group);
        }
    }

    /// <summary>Parses a line into the request to send.</summary>
    /// <exception cref="PbmException">The line names something that does not exist, or lacks something mandatory.</exception>
    public (CommandRequest Request, CommandDescription Command) Parse(ImmutableArray<string> args)
    {
        var parsed = _root.Parse([.. args], ClientOptions.Parsing);
        if (PaletteWithoutCommand(parsed) is { Default: { } absent } palette)
        {
            parsed = _root.Parse([.. args.Insert(args.IndexOf(palette.Name) + 1, absent)], ClientOptions.Parsing);
        }

        if (parsed.CommandResult.Command is not PaletteCommand command)
        {
            throw Incomplete(parsed);
        }

        var request = command.Request(parsed);
        ImmutableArray<string> faults = [.. parsed.UnmatchedTokens.Select(word => Unmatched(command, word))];
        if (faults.IsEmpty && CommandArguments.Bind(command.Description, request.Arguments, out faults) is null
            || !faults.IsEmpty)
        {
            throw Usage(string.Join('\n', faults));
        }

        return parsed.Errors is [var error, ..] ? throw Usage(error.Message) : (request, command.Description);
    }

    // The palette that is named without a command, and therefore means its default. Another word after it would be a command's name.
    private PaletteDescription? PaletteWithoutCommand(ParseResult parsed) => _palettes.FirstOrDefault(palette =>
        palette.Default is not null
        && parsed.CommandResult.Command.Name == palette.Name
        && parsed.CommandResult.Command is not PaletteCommand
        && (palette.Commands.Length == 1 || parsed.UnmatchedTokens is [] or [['-', ..], ..]));

    // Reports the first word that is missing or unknown, as a palette or as one of its commands.
    private PbmException Incomplete(ParseResult parsed)
    {
        ImmutableArray<string> words = parsed.CommandResult.Command == _root
            ? [.. parsed.UnmatchedTokens]
            : [parsed.CommandResult.Command.Name, .. parsed.UnmatchedTokens];
        var palette = PaletteLookup.Palette(_palettes, words is [var first, ..] ? first : null);
        PaletteLookup.Command(palette, words is [_, var second, ..] ? second : null);
        return new(ExitCode.Usage, $"Unknown command \"{string.Join(' ', words)}\". Run \"pbm help\" to list the commands.");
    }

    private static string Unmatched(PaletteCommand command, string word) => command.Description.Arguments.IsEmpty
        ? $"Unexpected argument \"{word}\": \"{command.Path}\" takes no arguments."
        : $"Unexpected argument \"{word}\". Usage: pbm {UsageLine.Of(command.Path, command.Description)}";

    private static PbmException Usage(string fault) => new(ExitCode.Usage, fault);
}
