namespace Mesh.Storage;

/// <summary>Keys that have mail.</summary>
/// <param name="Keys">The keys, each once.</param>
/// <param name="Next">Where the next page begins; null if this is the last one.</param>
internal sealed record MailFound(IReadOnlyList<WaitingMail> Keys, string? Next)
{
    /// <summary>The most keys of a page.</summary>
    public const int PageSize = 1_000;

    /// <summary>Makes a page of what was found, which is one key more than the page has room for if there is another page.</summary>
    public static MailFound Of(IReadOnlyList<WaitingMail> keys) =>
        keys.Count > PageSize ? new([.. keys.Take(PageSize)], keys[PageSize].Key.Key) : new(keys, null);
}

/// <summary>A key that has mail.</summary>
/// <param name="Key">The key.</param>
/// <param name="First">The number of its first message. If it stays the same from one look to the next, the key's owner is not at work on it.</param>
internal readonly record struct WaitingMail(DurableKey Key, long First);

/// <summary>Keys that have something due.</summary>
/// <param name="Keys">The keys, each once.</param>
/// <param name="Next">Where the next page begins; null if this is the last one.</param>
internal sealed record DueFound(IReadOnlyList<DurableKey> Keys, DuePlace? Next)
{
    /// <summary>The most places of a page.</summary>
    public const int PageSize = 1_000;

    /// <summary>Makes a page of what was found, which is one place more than the page has room for if there is another page.</summary>
    public static DueFound Of(string service, IReadOnlyList<DuePlace> places) => new(
        [.. places.Take(PageSize).Select(place => place.Key).Distinct().Select(key => new DurableKey(service, key))],
        places.Count > PageSize ? places[PageSize] : null);
}

/// <summary>A place in the order of what is due.</summary>
/// <param name="Due">When something is due.</param>
/// <param name="Key">The key that has it.</param>
internal readonly record struct DuePlace(DateTimeOffset Due, string Key)
{
    /// <summary>Before all others.</summary>
    public static DuePlace First { get; } = new(DateTimeOffset.MinValue, "");
}
