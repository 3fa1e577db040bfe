using System.Collections.Frozen;
using System.Collections.Immutable;
using Mesh.Identity;

namespace Mesh.Administration;

/// <summary>The scopes of a caller. Immutable.</summary>
internal sealed class ScopeSet(IEnumerable<AccessScope> scopes)
{
    private readonly FrozenSet<AccessScope> _scopes = scopes.ToFrozenSet();

    /// <summary>The scopes as written in configuration, sorted.</summary>
    internal ImmutableArray<string> Texts => [.. _scopes.Select(scope => scope.ToString()).Order(StringComparer.Ordinal)];

    /// <summary>Whether these scopes cover the wanted one.</summary>
    internal bool Allows(AccessScope wanted) =>
        _scopes.Contains(wanted)
        || (wanted.Target is not null && _scopes.Contains(wanted with { Target = AccessScope.Any }))
        || (wanted.Kind == AccessScope.Viewer && _scopes.Contains(new(AccessScope.Operator)));

    /// <summary>Picks the scopes out of a list of words; ignores the rest, since identity providers mix in unrelated ones.</summary>
    internal static ScopeSet Parse(IEnumerable<string> words) => new(words.Select(AccessScope.Parse).OfType<AccessScope>());
}
