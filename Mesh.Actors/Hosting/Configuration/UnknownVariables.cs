using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>Finds environment variables that begin with <c>MESH_</c> but are bound to no key: mostly typos.</summary>
/// <remarks>
/// They are not treated as faults, because others set such variables too: Kubernetes does for each of its services.
/// </remarks>
internal static class UnknownVariables
{
    private const string Prefix = "MESH_";

    /// <summary>
    /// Returns each of them, with the variable that was probably meant: <c>MESH_NODE_PORT (perhaps MESH_PORT)</c>. Also those that
    /// are bound to a key, but hold a <see cref="ServiceLink"/>.
    /// </summary>
    /// <param name="sources">See <see cref="MeshConfig.Load"/>.</param>
    /// <param name="variables">The names of all variables that are set.</param>
    /// <param name="environment">Returns the value of a variable; null when it is unset.</param>
    internal static ImmutableArray<UnreadVariable> Find(
        IEnumerable<HoconSource> sources, IEnumerable<string> variables, Func<string, string?> environment)
    {
        var bindings = MeshConfig.Bindings(sources);
        return
        [
            .. variables
                .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal) && bindings.All(binding => binding.Variable != name))
                .Order(StringComparer.Ordinal)
                .Select(name => new UnreadVariable(
                    SuggestionFor(name, bindings) is { } suggestion ? $"{name} (perhaps you meant {suggestion})" : name,
                    "no Mesh setting reads this variable")),
            .. bindings
                .Where(binding => environment(binding.Variable) is { } value && ServiceLink.Is(value))
                .Select(binding => new UnreadVariable(
                    binding.Variable,
                    $"its value {environment(binding.Variable)!.Trim()} is a service link that Kubernetes sets for a Service of that name, "
                    + $"and is not a valid value for {string.Join('.', binding.Path)}"))
                .Distinct(),
        ];
    }

    private static string? SuggestionFor(string name, ImmutableArray<VariableBinding> bindings) =>
        bindings.Where(binding => NameOf(binding.Path) == name).Select(binding => binding.Variable).FirstOrDefault()
        ?? EditDistance.Nearest(name, bindings.Select(binding => binding.Variable));

    /// <summary>The name that one would guess from the key: <c>MESH_NODE_PORT</c> for <c>mesh.node.port</c>.</summary>
    private static string NameOf(ImmutableArray<string> path) => string.Join('_', path).Replace('-', '_').ToUpperInvariant();
}
