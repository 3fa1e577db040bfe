using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Mesh.Administration;

/// <summary><c>pbm mesh hot --json</c>: the busiest keys of all nodes.</summary>
/// <param name="Keys">The busiest first.</param>
/// <param name="NoAnswer">The nodes that did not answer.</param>
internal sealed record HotKeysDocument(ImmutableArray<HotKeyDocument> Keys, ImmutableArray<UnansweredDocument> NoAnswer);

/// <summary>One key.</summary>
/// <param name="Service">Its service.</param>
/// <param name="Key">The key.</param>
/// <param name="Nodes">The nodes that receive its requests, busiest first.</param>
/// <param name="PerSecond">Upper bound of its requests per second.</param>
/// <param name="PerSecondAtLeast">Lower bound.</param>
/// <param name="Share">Its fraction of the service's requests with a key, 0 to 1.</param>
internal sealed record HotKeyDocument(
    string Service, string Key, ImmutableArray<string> Nodes, double PerSecond, double PerSecondAtLeast, double Share)
{
    /// <summary>Whether <c>shared-commits = on</c> would shorten the key's queue. Omitted if false.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool WaitsForCommits { get; init; }
}
