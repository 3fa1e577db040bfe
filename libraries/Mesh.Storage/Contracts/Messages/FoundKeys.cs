namespace Mesh.Storage;

/// <summary>A page of keys that have waiting messages.</summary>
/// <param name="Keys">The keys, without duplicates.</param>
/// <param name="Next">The start of the next page; null if this is the last page.</param>
internal sealed record MailFound(IReadOnlyList<WaitingMail> Keys, string? Next)
{
    /// <summary>The maximum number of keys in a page.</summary>
    public const int PageSize = 1_000;

    /// <summary>Creates a page from a query's result, which has one key more than the page size if there is another page.</summary>
    public static MailFound Of(IReadOnlyList<WaitingMail> keys) =>
        keys.Count > PageSize ? new([.. keys.Take(PageSize)], keys[PageSize].Key.Key) : new(keys, null);
}

/// <summary>A key that has waiting messages.</summary>
/// <param name="Key">The key.</param>
/// <param name="First">
/// The number of the key's first message. If two searches return the same number, the key's owner is not processing that message.
/// </param>
internal readonly record struct WaitingMail(DurableKey Key, long First);

/// <summary>A page of keys that have a due reminder or a due retry of a message.</summary>
/// <param name="Keys">The keys, without duplicates.</param>
/// <param name="Next">The start of the next page; null if this is the last page.</param>
internal sealed record DueFound(IReadOnlyList<DurableKey> Keys, DuePlace? Next)
{
    /// <summary>The maximum number of entries in a page.</summary>
    public const int PageSize = 1_000;

    /// <summary>The earliest due time in the page; null if the page is empty.</summary>
    public DateTimeOffset? FirstDue { get; private init; }

    /// <summary>Creates a page from a query's result, which has one entry more than the page size if there is another page.</summary>
    public static DueFound Of(string service, IReadOnlyList<DuePlace> places) => new(
        [.. places.Take(PageSize).Select(place => place.Key).Distinct().Select(key => new DurableKey(service, key))],
        places.Count > PageSize ? places[PageSize] : null)
    {
        FirstDue = places.Count > 0 ? places[0].Due : null,
    };
}

/// <summary>A cursor in the list of due work.</summary>
/// <param name="Due">The time at which the work is due.</param>
/// <param name="Key">The key that has the work.</param>
internal readonly record struct DuePlace(DateTimeOffset Due, string Key)
{
    /// <summary>The position before all due work.</summary>
    public static DuePlace First { get; } = new(DateTimeOffset.MinValue, "");
}
