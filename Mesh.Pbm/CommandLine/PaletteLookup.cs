using Mesh.Inspection;

namespace Mesh.Pbm;

/// <summary>Finds palettes and commands by name; its errors list the names that exist.</summary>
internal static class PaletteLookup
{
    /// <exception cref="PbmException">The word is missing, or names no palette.</exception>
    public static PaletteDescription Palette(IReadOnlyCollection<PaletteDescription> palettes, string? word) =>
        palettes.FirstOrDefault(p => p.Name == word) ?? throw Usage(word is null
            ? $"A palette is missing. Available palettes: {Names(palettes.Select(p => p.Name))}."
            : $"Unknown palette \"{word}\". Available palettes: {Names(palettes.Select(p => p.Name))}.");

    /// <exception cref="PbmException">The word is missing, or names no command of the palette.</exception>
    public static CommandDescription Command(PaletteDescription palette, string? word) =>
        palette.Commands.FirstOrDefault(c => c.Name == word) ?? throw Usage(word is null
            ? $"\"{palette.Name}\" needs a command: {Names(palette.Commands.Select(c => c.Name))}."
            : $"The palette \"{palette.Name}\" has no command \"{word}\". "
                + $"Available commands: {Names(palette.Commands.Select(c => c.Name))}.");

    private static string Names(IEnumerable<string> names) => string.Join(", ", names);

    private static PbmException Usage(string fault) => new(ExitCode.Usage, fault);
}
