using Mesh.Administration;
using Mesh.Storage;

namespace Mesh;

/// <summary>Selects the background work of one service, workflow or limit in one state. An item must match all conditions.</summary>
/// <remarks>A running message or reminder also matches by the arguments, the error and the time that it had while it was queued.</remarks>
public sealed record BackgroundFilter
{
    /// <summary>The group of the items that have no stored error, such as messages that release 1.6 has parked.</summary>
    internal const string NoErrorGroup = "(no stored error)";

    /// <summary>Names the items that <see cref="Keeps"/> protects, at the start of a sentence.</summary>
    internal const string KeptWork = "Workflow instances that have begun, signals, recurring reminders and delayed messages that are not due";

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
    /// <remarks>A message also matches the C# name of its method, if this node offers the service.</remarks>
    public string? Method { get; init; }

    /// <summary>Gets a text that the error's summary or details must contain, ignoring case. Null means any error, or none.</summary>
    public string? ErrorText { get; init; }

    /// <summary>Gets the only <see cref="BackgroundErrorGroup.Name"/>. Null means any error, or none.</summary>
    public string? ErrorGroup { get; init; }

    /// <summary>Gets the only IDs, of which there can be 1,000. Null means all items, and an empty list means no item.</summary>
    public IReadOnlyList<string>? Ids { get; init; }

    /// <summary>Gets a text that <see cref="BackgroundItem.Arguments"/> must contain, with the same case. Null means all items.</summary>
    /// <remarks>The text also matches characters that JSON has escaped, such as quotes and emojis.</remarks>
    public string? ArgumentText { get; init; }

    /// <summary>Gets the only partition. It selects instances that wait for a limit, or have its slot and wait for a worker.</summary>
    public string? Partition { get; init; }

    /// <summary>Gets the earliest <see cref="BackgroundItem.CreatedAt"/>. An item without that time does not match.</summary>
    public DateTimeOffset? CreatedFrom { get; init; }

    /// <summary>Gets the time before which <see cref="BackgroundItem.CreatedAt"/> must be. An item without that time does not match.</summary>
    /// <remarks>Without <see cref="CreatedFrom"/>, the filter selects by age. Delayed work is old on purpose, so it does not match.</remarks>
    public DateTimeOffset? CreatedBefore { get; init; }

    /// <summary>
    /// Gets a value that indicates whether a deletion of queued work includes instances that have completed a step or another operation,
    /// signals to instances, and recurring reminders. By default, such items are deleted only if
    /// <see cref="Ids"/> names them.
    /// </summary>
    public bool IncludesBegun { get; init; }

    /// <summary>Whether to also search where release 1.6 has indexed instances. An action must miss no instance, and a list must be quick.</summary>
    internal bool IsExhaustive { get; init; }

    /// <summary>Whether to select only jobs and messages that have a number, and no reminders or workflow instances.</summary>
    internal bool IsOnlyNumbered { get; init; }

    /// <summary>The names that messages have for the C# method that <see cref="Method"/> names; null until they are resolved.</summary>
    internal IReadOnlyList<string>? MethodAliases { get; init; }

    /// <summary>Selects only the items that an operator has confirmed; null for all items.</summary>
    internal Func<BackgroundItem, bool>? IsConfirmed { get; init; }

    internal TextRange Keys => Key is null ? TextRange.WithPrefix(KeyPrefix ?? "") : TextRange.Only(Key);

    /// <summary>Whether the filter selects by more than the state, so that a list may read more items than it returns.</summary>
    internal bool IsNarrow => (Key ?? KeyPrefix ?? Method ?? ErrorText ?? ErrorGroup ?? ArgumentText ?? Partition) is not null
        || (CreatedFrom ?? CreatedBefore) is not null || Ids is not null;

    internal static string GetGroup(BackgroundItem item) => item.Error?.Group ?? NoErrorGroup;

    /// <summary>Checks all conditions except the state.</summary>
    internal bool Matches(BackgroundItem item) =>
        (IsLimit ? item.Limit : item.Service) == Name
        && (Key is null || item.Key == Key)
        && (KeyPrefix is null || item.Key.StartsWith(KeyPrefix, StringComparison.Ordinal))
        && (Method is null || item.Method == Method || HasMethodAlias(item))
        && (ArgumentText is null || HasArgumentText(item.Arguments ?? ""))
        && (Partition is null || item.Partition == Partition)
        && (CreatedFrom is null || item.CreatedAt >= CreatedFrom)
        && (CreatedBefore is null || (item.CreatedAt < CreatedBefore && (CreatedFrom is not null || !item.IsDelayed)))
        && (Ids is null || Ids.Contains(item.Id))
        && (IsConfirmed is null || IsConfirmed(item))
        && (ErrorGroup is null || GetGroup(item) == ErrorGroup)
        && (ErrorText is null || HasErrorText(item.Error?.Summary) || HasErrorText(item.Error?.Details));

    /// <summary>Returns whether a deletion leaves a matching item. A pause makes healthy work queued, too.</summary>
    internal bool Keeps(BackgroundItem item) =>
        State == BackgroundState.Queued && (item.HasBegun || item.RunsLater) && !IncludesBegun && Ids is null;

    private bool HasMethodAlias(BackgroundItem item) =>
        item.Kind is BackgroundItemKind.Job or BackgroundItemKind.Message && MethodAliases?.Contains(item.Method) == true;

    private bool HasArgumentText(string json) =>
        json.Contains(ArgumentText!, StringComparison.Ordinal) || Excerpts.Unescape(json).Contains(ArgumentText!, StringComparison.Ordinal);

    private bool HasErrorText(string? text) => text?.Contains(ErrorText!, StringComparison.OrdinalIgnoreCase) == true;
}
