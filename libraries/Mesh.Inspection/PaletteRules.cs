using System.Text.RegularExpressions;

namespace Mesh.Inspection;

/// <summary>Validates palettes, so that every command line has exactly one meaning.</summary>
/// <remarks>
/// A node validates its palettes at startup. A client also validates the palettes that it downloads, because it does not trust the node.
/// </remarks>
internal static partial class PaletteRules
{
    /// <summary>Returns all errors in the palettes. Each error names the palette, the invalid value and the expected value.</summary>
    public static IEnumerable<string> Faults(IReadOnlyCollection<PaletteDescription> palettes)
    {
        foreach (var twins in palettes.GroupBy(p => p.Name, StringComparer.Ordinal).Where(g => g.Count() > 1))
        {
            var described = string.Join(" and ", twins.Select(p => $"\"{p.Name}\" ({p.Description})"));
            yield return $"Palette names must be unique, but these palettes have the same name: {described}.";
        }

        foreach (var fault in palettes.SelectMany(FaultsOf))
        {
            yield return fault;
        }
    }

    private static IEnumerable<string> FaultsOf(PaletteDescription palette)
    {
        var place = $"palette \"{palette.Name}\"";
        if (NameFault(palette.Name, place) is { } fault)
        {
            yield return fault;
        }

        if (ClientWords.Words.Contains(palette.Name))
        {
            yield return $"{place}: \"{palette.Name}\" is reserved for pbm itself. Choose another name.";
        }

        if (palette.Commands.IsEmpty)
        {
            yield return $"{place} has no commands; it must have at least one.";
        }

        if (palette.Default is { } absent && palette.Commands.All(c => c.Name != absent))
        {
            yield return $"{place} has the default \"{absent}\", which is not one of its commands.";
        }

        if (palette.Commands.Any(c => c.Name == palette.Name))
        {
            yield return $"{place} has a command with the palette's own name. Rename the command, and make it the palette's default.";
        }

        foreach (var twins in palette.Commands.GroupBy(c => c.Name, StringComparer.Ordinal).Where(g => g.Count() > 1))
        {
            yield return $"{place} has {twins.Count()} commands named \"{twins.Key}\". Command names must be unique.";
        }

        foreach (var argumentFault in palette.Commands.SelectMany(c => FaultsOf(palette, c)))
        {
            yield return argumentFault;
        }
    }

    private static IEnumerable<string> FaultsOf(PaletteDescription palette, CommandDescription command)
    {
        var place = $"command \"{palette.Name} {command.Name}\"";
        if (NameFault(command.Name, place) is { } fault)
        {
            yield return fault;
        }

        foreach (var argumentFault in ArgumentRules.Faults(command.Arguments))
        {
            yield return $"{place}: {argumentFault}";
        }
    }

    private static string? NameFault(string name, string place) => NamePattern.IsMatch(name)
        ? null
        : $"{place}: the name is \"{name}\"; it must be 1 to 40 lowercase letters, digits and hyphens, starting with a letter.";

    [GeneratedRegex("^[a-z][a-z0-9-]{0,39}\\z", RegexOptions.CultureInvariant)]
    internal static partial Regex NamePattern { get; }
}
