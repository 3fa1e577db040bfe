using System.Collections.Immutable;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Mesh.Hosting;
using Mesh.Primitives;

namespace Mesh.Configuration;

/// <summary>Loads Mesh's configuration. Files override <c>reference.conf</c>, and environment variables override files.</summary>
/// <remarks>
/// Environment variables have the highest precedence because they are set per node, while files are shared by a deployment. A file can bind
/// a key to a different variable. An empty variable is treated as unset, because Docker Compose files cannot omit a variable. A service
/// link that Kubernetes sets, such as <c>tcp://10.0.0.1:80</c>, is also treated as unset.
/// </remarks>
public static class MeshConfig
{
    private static readonly HoconDocument ReferenceDocument = HoconParser.Parse(ReferenceSource());

    /// <summary>Combines <c>reference.conf</c>, the given sources and the environment variables.</summary>
    /// <param name="sources">The sources, lowest precedence first.</param>
    /// <param name="environment">Returns the value of an environment variable, or null if the variable is not set.</param>
    /// <returns>
    /// The configuration. If a source cannot be parsed, the configuration is null, and <c>Faults</c> has one message for each error.
    /// </returns>
    public static (Config? Config, ImmutableArray<string> Faults) Load(
        IEnumerable<HoconSource> sources,
        Func<string, string?> environment)
    {
        ArgumentNullException.ThrowIfNull(sources);
        ArgumentNullException.ThrowIfNull(environment);

        return Combine(sources, environment, Config.Empty, Config.Empty);
    }

    /// <summary>Combines the same with what a program has besides.</summary>
    /// <param name="sources">The sources, lowest precedence first.</param>
    /// <param name="environment">Returns the value of a variable; null when it is unset.</param>
    /// <param name="code">What its code sets: below all sources.</param>
    /// <param name="host">What its host's configuration says: above them.</param>
    internal static (Config? Config, ImmutableArray<string> Faults) Combine(
        IEnumerable<HoconSource> sources, Func<string, string?> environment, Config code, Config host)
    {
        var layers = ParseLayers(sources).ToImmutableArray();
        var faults = layers.SelectMany(layer => layer.Faults).ToImmutableArray();
        if (!faults.IsEmpty)
        {
            return (null, faults);
        }

        var config = new[] { layers[0].Values, code }.Concat(layers.Skip(1).Select(layer => layer.Values)).Append(host)
            .Aggregate(Config.Empty, (below, layer) => MergedConfig.Create(layer, below));
        return (MergedConfig.Create(FromEnvironment(layers, environment), config), []);
    }

    /// <summary>Combines <c>reference.conf</c> and the environment variables.</summary>
    /// <param name="environment">Returns the value of an environment variable, or null if the variable is not set.</param>
    public static Config Reference(Func<string, string?> environment) => Load([], environment).Config!;

    /// <summary>The keys that <c>reference.conf</c> and these sources bind to variables.</summary>
    /// <param name="sources">See <see cref="Load"/>; a source that can't be read binds nothing.</param>
    internal static ImmutableArray<VariableBinding> Bindings(IEnumerable<HoconSource> sources) =>
        [.. ParseLayers(sources).Where(layer => layer.Faults.IsEmpty).SelectMany(layer => layer.Bindings)];

    private static IEnumerable<HoconDocument> ParseLayers(IEnumerable<HoconSource> sources) =>
        sources.Select(HoconParser.Parse).Prepend(ReferenceDocument);

    private static Config FromEnvironment(ImmutableArray<HoconDocument> layers, Func<string, string?> environment)
    {
        var root = new HoconObject();
        foreach (var binding in layers.SelectMany(layer => layer.Bindings).GroupBy(binding => binding.Key).Select(all => all.Last()))
        {
            if (environment(binding.Variable) is { } value && !string.IsNullOrWhiteSpace(value) && !ServiceLink.Is(value))
            {
                HoconTree.Set(root, binding.Path, HoconTree.Text(value.Trim(), $"variable {binding.Variable}"));
            }
        }

        return HoconTree.ConfigOf(root);
    }

    private static HoconSource ReferenceSource()
    {
        using var stream = typeof(MeshConfig).Assembly.GetManifestResourceStream(HoconSource.Reference)!;
        using var reader = new StreamReader(stream);
        return new HoconSource(HoconSource.Reference, reader.ReadToEnd());
    }
}
