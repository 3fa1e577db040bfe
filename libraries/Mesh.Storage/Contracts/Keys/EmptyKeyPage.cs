namespace Mesh.Storage;

/// <summary>The keys without state, reminders and collections in one page of a service's rows.</summary>
/// <param name="Keys">The keys.</param>
/// <param name="Next">The start of the next page; null if this is the last page.</param>
internal sealed record EmptyKeyPage(IReadOnlyList<KeyVersion> Keys, string? Next)
{
    /// <summary>The number of rows that a page reads, however few of them are empty.</summary>
    public const int RowCount = 1_000;

    /// <summary>Creates a page from at most <see cref="RowCount"/> rows in the order of their keys.</summary>
    public static EmptyKeyPage Create(IReadOnlyList<(KeyVersion Version, bool IsEmpty)> rows) => new(
        [.. rows.Where(row => row.IsEmpty).Select(row => row.Version)],
        rows.Count == RowCount ? TextRange.GetSuccessor(rows[^1].Version.Key.Key) : null);
}
