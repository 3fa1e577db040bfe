using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Finds sections that neither Mesh nor Akka reads: <c>Mesh</c> for <c>mesh</c>, or <c>gateway</c> for <c>mesh.gateway</c>.</summary>
/// <remarks>A program that hosts a node may have sections of its own, so that only a likely name makes one suspicious.</remarks>
internal static class UnreadSections
{
    private const string Inspection = "petabridge.cmd";
    private static readonly ImmutableArray<string> Roots = ["mesh", "akka", "petabridge"];

    /// <summary>Returns each of them once.</summary>
    internal static ImmutableArray<UnreadSection> Find(SettingsReader settings)
    {
        var sections = settings.Defaults.Keys.Concat(settings.Given.Keys)
            .Select(path => SettingsTree.Parts(path).Take(2).ToArray())
            .Where(parts => parts is ["mesh", _])
            .Select(parts => parts[1])
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        return
        [
            .. settings.Given
                .Select(given => (Name: NameOf(given.Key), Setting: given.Value))
                .Where(found => found.Name is not null)
                .DistinctBy(found => found.Name)
                .Select(found => new UnreadSection(found.Name!, MeantBy(found.Name!, sections), found.Setting)),
        ];
    }

    private static string? NameOf(string path) => SettingsTree.Parts(path).Take(2).ToArray() switch
    {
        ["petabridge", var below] => below == "cmd" ? null : $"petabridge.{below}",
        [var root, ..] => Roots.Contains(root) ? null : root,
        _ => null,
    };

    private static string? MeantBy(string name, HashSet<string> sections) =>
        name.StartsWith("petabridge.", StringComparison.Ordinal) || name.Equals("cmd", StringComparison.OrdinalIgnoreCase) ? Inspection
        : sections.TryGetValue(name, out var section) ? $"mesh.{section}"
        : EditDistance.Nearest(name.ToLowerInvariant(), Roots, mostTypos: 1);
}

/// <summary>A section that nothing reads.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Meant">The one that was probably meant; null if there is none.</param>
/// <param name="First">Its first setting.</param>
internal sealed record UnreadSection(string Name, string? Meant, Setting First)
{
    public override string ToString() =>
        First.WithOrigin(
            $"{Name} is an unknown configuration section and is ignored; it must be {Meant ?? "mesh, akka or petabridge.cmd"}.");
}
