using System.Text.RegularExpressions;

namespace Mesh.Storage;

/// <summary>A search for the last runs of a schedule. The keys of the runs sort by due time.</summary>
/// <param name="Service">The service that the runs call.</param>
/// <param name="Prefix">The part of each key that precedes the due time.</param>
/// <param name="Limit">The maximum number of keys to return.</param>
internal sealed record RunKeyRange(string Service, string Prefix, int Limit)
{
    /// <summary>What follows the prefix in the key of an occurrence. Valid as a regular expression, and as a GLOB pattern of SQLite.</summary>
    public const string OccurrencePattern = "[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T[0-9][0-9]:[0-9][0-9]:[0-9][0-9]Z";

    /// <summary>Like <see cref="OccurrencePattern"/>, for a triggered run.</summary>
    public static string ManualPattern { get; } = $"{OccurrencePattern}/manual-{string.Concat(Enumerable.Repeat("[0-9a-f]", 32))}";

    /// <summary>The regular expression for both kinds of runs.</summary>
    public static string Pattern { get; } = $"^({OccurrencePattern}|{ManualPattern})$";

    public bool Contains(DurableKey key) =>
        key.Service == Service && key.Key.StartsWith(Prefix, StringComparison.Ordinal) && Regex.IsMatch(key.Key.AsSpan(Prefix.Length), Pattern);

    /// <summary>Merges the keys from several tables into the result.</summary>
    public IReadOnlyList<string> Merge(IEnumerable<string> keys) => [.. keys.Distinct().OrderDescending(TextOrder.Instance).Take(Limit)];
}
