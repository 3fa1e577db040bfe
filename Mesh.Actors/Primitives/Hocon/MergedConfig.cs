using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Mesh.Primitives;

/// <summary>A configuration that merges each fallback into one tree, and does not keep the layers.</summary>
/// <remarks>
/// Akka's <see cref="Config"/> keeps its layers, and compares and merges all of them again in each call of <c>GetConfig</c>. The values
/// are the same here. Trees share their unchanged sections, so no code may modify a tree after it has been merged.
/// </remarks>
internal sealed class MergedConfig : Config
{
    private MergedConfig(HoconValue root)
        : base(new HoconRoot(root))
    {
    }

    /// <summary>Merges layers, of which the first has the highest precedence.</summary>
    public static Config Create(params IEnumerable<Config?> layers) => new MergedConfig(
        layers.Where(layer => !layer.IsNullOrEmpty()).Select(layer => layer!.Root).DefaultIfEmpty(Empty.Root).Aggregate(Merge));

    /// <inheritdoc/>
    public override Config WithFallback(Config fallback) => Create(this, fallback);

    /// <inheritdoc/>
    public override Config? GetConfig(string path) => GetValue(path) is { } section ? new MergedConfig(section) : null;

    private static HoconValue Merge(HoconValue upper, HoconValue lower)
    {
        if (upper.GetObject() is not { } overrides || lower.GetObject() is not { } defaults || overrides == defaults)
        {
            return upper;
        }

        // As in Akka, the keys of the fallback come first.
        var merged = new HoconObject();
        foreach (var (key, value) in defaults.Items)
        {
            merged.Items[key] = value;
        }

        foreach (var (key, value) in overrides.Items)
        {
            merged.Items[key] = defaults.Items.TryGetValue(key, out var fallback) ? Merge(value, fallback) : value;
        }

        var result = new HoconValue();
        result.AppendValue(merged);
        return result;
    }
}
