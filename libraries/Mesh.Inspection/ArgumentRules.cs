using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Mesh.Inspection;

/// <summary>Validates the arguments of one command; see <see cref="PaletteRules"/>.</summary>
internal static partial class ArgumentRules
{
    public static IEnumerable<string> Faults(ImmutableArray<ArgumentDefinition> arguments) =>
    [
        .. arguments.SelectMany(FaultsOf),
        .. Repeated(arguments.Select(a => a.Name), "argument name"),
        .. Repeated(arguments.SelectMany(a => a.Switches), "switch"),
        .. FaultsOfPositional([.. arguments.Where(a => a.IsPositional)]),
    ];

    private static IEnumerable<string> FaultsOf(ArgumentDefinition argument)
    {
        if (!PaletteRules.NamePattern.IsMatch(argument.Name))
        {
            yield return $"an argument's name is \"{argument.Name}\"; it must be 1 to 40 lowercase letters, digits and hyphens, "
                + "starting with a letter.";
        }

        if (argument.Mandatory && argument.Default is not null)
        {
            yield return $"argument \"{argument.Name}\" is mandatory and has the default \"{argument.Default}\". "
                + "Only an optional argument can have a default.";
        }

        if (argument.Flag && (argument.IsPositional || argument.Mandatory || argument.Default is not null))
        {
            yield return $"\"{argument.Name}\" is a flag. A flag must have a switch, must be optional, and cannot have a default.";
        }

        foreach (var word in argument.Switches)
        {
            if (!SwitchPattern.IsMatch(word))
            {
                yield return $"a switch of \"{argument.Name}\" is \"{word}\"; it must have the form -d or --depth.";
            }
            else if (ClientWords.Switches.Contains(word))
            {
                yield return $"a switch of \"{argument.Name}\" is \"{word}\", which is reserved for pbm itself.";
            }
        }
    }

    private static IEnumerable<string> Repeated(IEnumerable<string> words, string what) => words
        .GroupBy(word => word, StringComparer.Ordinal)
        .Where(twins => twins.Count() > 1)
        .Select(twins => $"the {what} \"{twins.Key}\" is used {twins.Count()} times; it must be unique.");

    // A positional value is unambiguous only when no argument before it can be absent or repeated.
    private static IEnumerable<string> FaultsOfPositional(ImmutableArray<ArgumentDefinition> places)
    {
        for (var i = 1; i < places.Length; i++)
        {
            if (places[i - 1].AllowMultiple)
            {
                yield return $"\"{places[i - 1].Name}\" can be repeated, so no positional argument can follow it.";
            }

            if (places[i].Mandatory && !places[i - 1].Mandatory)
            {
                yield return $"\"{places[i].Name}\" is mandatory, so it cannot follow the optional \"{places[i - 1].Name}\".";
            }
        }
    }

    [GeneratedRegex("^(-[a-zA-Z]|--[a-z][a-z0-9-]{0,38})\\z", RegexOptions.CultureInvariant)]
    private static partial Regex SwitchPattern { get; }
}
