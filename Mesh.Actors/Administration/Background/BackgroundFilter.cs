using Mesh.Storage;

namespace Mesh;

/// <summary>Selects the background work of one service, workflow or limit in one state. An item must match all conditions.</summary>
public sealed record BackgroundFilter
{
    /// <summary>The group of the items that have no stored error, such as messages that release 1.6 has parked.</summary>
    internal const string NoErrorGroup = "(no stored error)";

    /// <summary>Gets the name of the service or the workflow, or that of a limit if <see cref="IsLimit"/> is set.</summary>
    public required string Name { get; init; }

    /// <summary>Gets a value that indicates whether <see cref="Name"/> is a limit. A limit has only queued and running work.</summary>
    public bool IsLimit { get; init; }

    /// <summary>Gets the state.</summary>
    public required BackgroundState State { get; init; }

    /// <summary>Gets the only key. Null means all keys.</summary>
    public string? Key { get; init; }

    /// <summary>Gets the start of the keys. Null means all keys.</summary>
    public string? KeyPrefix { get; init; }

    /// <summary>Gets the only <see cref="BackgroundItem.Method"/>. Null means all methods.</summary>
    public string? Method { get; init; }

    /// <summary>Gets a text that the error's summary or details must contain, ignoring case. Null means any error, or none.</summary>
    public string? ErrorText { get; init; }

    /// <summary>Gets the only <see cref="BackgroundErrorGroup.Name"/>. Null means any error, or none.</summary>
    public string? ErrorGroup { get; init; }

    /// <summary>Gets the only IDs, of which there can be 1,000. Null means all items, and an empty list means no item.</summary>
    public IReadOnlyList<string>? Ids { get; init; }

    internal TextRange Keys => Key is null ? TextRange.WithPrefix(KeyPrefix ?? "") : TextRange.Only(Key);

    /// <summary>Whether the filter selects by more than the state, so that a list may read more items than it returns.</summary>
    internal bool IsNarrow => (Key ?? KeyPrefix ?? Method ?? ErrorText ?? ErrorGroup) is not null || Ids is not null;

    internal static string GetGroup(BackgroundItem item) => item.Error?.Group ?? NoErrorGroup;

    /// <summary>Checks all conditions except the state.</summary>
    internal bool Matches(BackgroundItem item) =>
        (IsLimit ? item.Limit : item.Service) == Name
        && (Key is null || item.Key == Key)
        && (KeyPrefix is null || item.Key.StartsWith(KeyPrefix, StringComparison.Ordinal))
        && (Method is null || item.Method == Method)
        && (Ids is null || Ids.Contains(item.Id))
        && (ErrorGroup is null || GetGroup(item) == ErrorGroup)
        && (ErrorText is null || HasErrorText(item.Error?.Summary) || HasErrorText(item.Error?.Details));

    private bool HasErrorText(string? text) => text?.Contains(ErrorText!, StringComparison.OrdinalIgnoreCase) == true;
}
