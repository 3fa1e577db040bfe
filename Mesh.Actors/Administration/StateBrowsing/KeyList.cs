using System.Collections.Immutable;

namespace Mesh.Administration;

/// <summary>A page of the keys of a service.</summary>
/// <param name="Keys">The keys, each with the start of its state.</param>
/// <param name="ContinuationToken">Leads to the next page; null on the last page.</param>
internal sealed record KeyList(ImmutableArray<KeyPreview> Keys, string? ContinuationToken);

/// <summary>The key of a service or of an entry, with the start of its JSON.</summary>
internal sealed record KeyPreview(string Key, string Json);
