using System.Collections.Frozen;
using System.Collections.Immutable;
using Mesh.Inspection.Protocol;

namespace Mesh.Inspection;

/// <summary>Holds all palettes of this node, which are validated once. This class is immutable.</summary>
internal sealed class PaletteRegistry
{
    private readonly FrozenDictionary<string, Palette> _palettes;

    /// <summary>Creates the registry from the palettes that are registered as services.</summary>
    /// <exception cref="InvalidOperationException">At least one palette is invalid. The message lists every error.</exception>
    public PaletteRegistry(IEnumerable<Palette> palettes)
    {
        ImmutableArray<Palette> all = [.. palettes];
        Descriptions = [.. all.Select(p => p.Describe()).OrderBy(p => p.Name, StringComparer.Ordinal)];
        ImmutableArray<string> faults = [.. PaletteRules.Faults(Descriptions), .. Descriptions.SelectMany(SizeFaults)];
        if (!faults.IsEmpty)
        {
            throw new InvalidOperationException(
                "The node cannot offer its pbm palettes, because their definitions have errors:"
                + Environment.NewLine + string.Join(Environment.NewLine, faults));
        }

        _palettes = all.ToFrozenDictionary(p => p.Name, StringComparer.Ordinal);
    }

    /// <summary>Gets the descriptions that clients download, sorted by name.</summary>
    public ImmutableArray<PaletteDescription> Descriptions { get; }

    /// <summary>Finds a command by its palette name and command name.</summary>
    /// <exception cref="CommandFailedException">The palette or command does not exist. The message lists the available names.</exception>
    public CommandDefinition Find(string palette, string command)
    {
        if (!_palettes.TryGetValue(palette, out var found))
        {
            throw new CommandFailedException(
                $"Unknown palette \"{palette}\". Available palettes: {Names(Descriptions.Select(p => p.Name))}.");
        }

        return found.Commands.FirstOrDefault(c => c.Name == command) ?? throw new CommandFailedException(
            $"The palette \"{palette}\" has no command \"{command}\". Available commands: {Names(found.Commands.Select(c => c.Name))}.");
    }

    private static string Names(IEnumerable<string> names) => string.Join(", ", names);

    private static IEnumerable<string> SizeFaults(PaletteDescription palette)
    {
        string? fault = null;
        try
        {
            Frame.Write(new Palettes([palette], Final: false), new System.Buffers.ArrayBufferWriter<byte>());
        }
        catch (ProtocolException tooLarge)
        {
            fault = $"palette \"{palette.Name}\": {tooLarge.Message}.";
        }

        return fault is null ? [] : [fault];
    }
}
