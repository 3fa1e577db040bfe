using System.Collections.Immutable;

namespace Mesh.Administration;

/// <summary>A page of a collection, in the order in which it is shown.</summary>
internal sealed record EntryList(ImmutableArray<KeyPreview> Entries, bool HasPrevious, bool HasNext);

/// <summary>Selects a page of a collection.</summary>
/// <param name="IsDescending">Whether the collection is shown from its highest key.</param>
/// <param name="Entry">The key next to the page, which is not part of it; null for the first page. An empty key is valid.</param>
/// <param name="IsBackward">Whether the page is shown before <paramref name="Entry"/>, and not after it.</param>
internal readonly record struct EntryCursor(bool IsDescending, string? Entry = null, bool IsBackward = false);
