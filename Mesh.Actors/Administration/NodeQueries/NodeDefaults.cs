using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>What the nodes of a cluster compare about their defaults.</summary>
/// <param name="Values">The level's name, and the effective value of each setting that a level can change, by the key of the setting.</param>
internal sealed record NodeDefaults(IReadOnlyDictionary<string, string> Values)
{
    /// <summary>What is known of a node whose release has no levels.</summary>
    public static NodeDefaults WithoutLevel { get; } = new(new Dictionary<string, string> { [DefaultsLevels.Key] = DefaultsLevels.None });

    /// <summary>Describes how another node differs; returns null if it does not. A setting counts only if both nodes report it.</summary>
    /// <remarks>Different levels explain the other differences, so only the levels are described then.</remarks>
    public string? DescribeDifference(NodeDefaults other)
    {
        var keys = Values.Keys.Where(key => other.Values.TryGetValue(key, out var value) && value != Values[key]).Order(StringComparer.Ordinal).ToList();
        if (keys.Contains(DefaultsLevels.Key))
        {
            keys = [DefaultsLevels.Key];
        }

        return keys.Count == 0 ? null : string.Join(", and ", keys.Select(key => $"{key} = {other.Values[key]} instead of {Values[key]}"));
    }
}
