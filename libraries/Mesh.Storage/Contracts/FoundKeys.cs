namespace Mesh.Storage;

/// <summary>Keys that have mail.</summary>
/// <param name="Keys">The keys, each once.</param>
/// <param name="Next">Where the next page begins; null if this is the last one.</param>
internal sealed record MailFound(IReadOnlyList<WaitingMail> Keys, string? Next)
{
    /// <summary>The most keys of a page.</summary>
    public const int PageSize = 1_000;

    /// <summary>Creates a page from a query's result, which has one key more than the page size if there is another page.</summary>
    public static MailFound Of(IReadOnlyList<WaitingMail> keys) =>
        keys.Count > PageSize ? new([.. keys.Take(PageSize)], keys[PageSize].Key.Key) : new(keys, null);
}

/// <summary>A key that has mail.</summary>
/// <param name="Key">The key.</param>
/// <param name="First">
/// The number of its first message. If it stays the same from one search to the next, the key's owner is not processing it.
/// </param>
internal readonly record struct WaitingMail(DurableKey Key, long First);

/// <summary>Keys that have something due.</summary>
/// <param name="Keys">The keys, each once.</param>
/// <param name="Next">Where the next page begins; null if this is the last one.</param>
internal sealed record DueFound(IReadOnlyList<DurableKey> Keys, DuePlace? Next)
{
    /// <summary>The most entries of a page.</summary>
    public const int PageSize = 1_000;

    /// <summary>Creates a page from a query's result, which has one entry more than the page size if there is another page.</summary>
    public static DueFound Of(string service, IReadOnlyList<DuePlace> places) => new(
        [.. places.Take(PageSize).Select(place => place.Key).Distinct().Select(key => new DurableKey(service, key))],
        places.Count > PageSize ? places[PageSize] : null);
}

/// <summary>A cursor in the list of due work.</summary>
/// <param name="Due">When something is due.</param>
/// <param name="Key">The key that has it.</param>
internal readonly record struct DuePlace(DateTimeOffset Due, string Key)
{
    /// <summary>Before all others.</summary>
    public static DuePlace First { get; } = new(DateTimeOffset.MinValue, "");
}
