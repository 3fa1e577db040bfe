using System.Globalization;
using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Views;
using Mesh.Identity;
using Mesh.Primitives;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>Names a row of the page "Background work", and optionally a list of that row. Absent parts are null.</summary>
internal sealed record WorkAddress(WorkKind Kind, string Name)
{
    public static string OverviewUrl { get; } = OperatorPaths.CreateUrl(OperatorPaths.Background);

    public BackgroundState State { get; init; } = BackgroundState.Failed;

    public string? Key { get; init; }

    public string? Prefix { get; init; }

    public string? ErrorText { get; init; }

    public string? Group { get; init; }

    public string? Method { get; init; }

    public string? ArgumentText { get; init; }

    public string? Partition { get; init; }

    /// <summary>The valid text of <see cref="BackgroundFilter.CreatedFrom"/>.</summary>
    public string? From { get; init; }

    /// <summary>The valid text of <see cref="BackgroundFilter.CreatedBefore"/>.</summary>
    public string? Before { get; init; }

    /// <summary>The continuation token of the previous page.</summary>
    public string? After { get; init; }

    public bool IsFiltered => Filter.IsNarrow;

    public string ListUrl => OperatorPaths.CreateUrl(OperatorPaths.BackgroundList, Parameters);

    public string ActionUrl => OperatorPaths.CreateUrl(OperatorPaths.BackgroundAction, Parameters);

    public string SettingsUrl => OperatorPaths.CreateUrl(OperatorPaths.BackgroundSettings, ("kind", Kind.Name), ("name", Name));

    public string ControlUrl => OperatorPaths.CreateUrl(OperatorPaths.BackgroundControl, ("kind", Kind.Name), ("name", Name));

    public (string Name, string? Value)[] Parameters =>
    [
        ("kind", Kind.Name), ("name", Name), ("state", EnumNames.Of(State)), ("key", Key), ("prefix", Prefix), ("error", ErrorText),
        ("group", Group), ("method", Method), ("argument", ArgumentText), ("partition", Partition), ("from", From), ("before", Before),
        ("after", After),
    ];

    public BackgroundFilter Filter => new()
    {
        Name = Name,
        IsLimit = Kind.IsLimit,
        State = State,
        Key = Key,
        KeyPrefix = Prefix,
        ErrorText = ErrorText,
        ErrorGroup = Group,
        Method = Method,
        ArgumentText = ArgumentText,
        Partition = Partition,
        CreatedFrom = WorkArguments.TryParseTime(From ?? ""),
        CreatedBefore = WorkArguments.TryParseTime(Before ?? ""),
    };

    /// <summary>The filter's options in <c>pbm</c>, for the audit log. As in <c>pbm</c>, the log gets only the length of an error text.</summary>
    public string Options => (Kind.IsLimit ? " --limit" : "")
        + (Key is null ? "" : $" --key {Key}")
        + (Prefix is null ? "" : $" --prefix {Prefix}")
        + (Method is null ? "" : $" --method {Method}")
        + (Partition is null ? "" : $" --partition {Partition}")
        + (From is null ? "" : $" --from {From}")
        + (Before is null ? "" : $" --before {Before}")
        + (ArgumentText is null ? "" : string.Create(CultureInfo.InvariantCulture, $" --argument ({ArgumentText.Length} characters)"))
        + (ErrorText is null ? "" : string.Create(CultureInfo.InvariantCulture, $" --error ({ErrorText.Length} characters)"))
        + (Group is null ? "" : string.Create(CultureInfo.InvariantCulture, $" --group ({Group.Length} characters)"));

    /// <summary>Returns the address in a query, or why the query has none. Without a state, the address names failed work.</summary>
    public static (WorkAddress? Address, PageError? Error) Parse(IQueryCollection query)
    {
        if (WorkKind.Find(Find("kind")) is not { } kind || Find("name") is not { } name || !NameRules.IsService(name))
        {
            var kinds = string.Join(", ", WorkKind.All.Select(known => known.Name));
            return (null, PageErrors.CreateInvalid($"The request must contain a valid name, and one of these kinds: {kinds}."));
        }

        if (EnumNames.Parse<BackgroundState>(Find("state") ?? "failed") is not { } state)
        {
            var states = string.Join(", ", WorkLook.States.Select(EnumNames.Of));
            return (null, PageErrors.CreateInvalid($"The state must be one of these: {states}."));
        }

        if ($"{Find("key")}{Find("prefix")}".Contains('\0', StringComparison.Ordinal))
        {
            return (null, PageErrors.CreateInvalid("A key or a key prefix must not contain a null character."));
        }

        if (IsInvalidTime("from") || IsInvalidTime("before"))
        {
            return (null, PageErrors.CreateInvalid("A time must have the form 2027-01-31T14:30."));
        }

        var address = new WorkAddress(kind, name)
        {
            State = state,
            Key = Find("key"),
            Prefix = Find("prefix"),
            ErrorText = Find("error"),
            Group = Find("group"),
            Method = Find("method")?.Trim() is { Length: > 0 } method ? method : null,
            ArgumentText = Find("argument"),
            Partition = Find("partition"),
            From = Find("from"),
            Before = Find("before"),
            After = Find("after"),
        };
        return (address, null);

        // A form also sends its empty fields.
        string? Find(string field) => query[field] is [{ Length: > 0 } value, ..] ? value : null;

        bool IsInvalidTime(string field) => Find(field) is { } text && WorkArguments.TryParseTime(text) is null;
    }

    /// <summary>Returns the unfiltered list of a state.</summary>
    public string GetListUrl(BackgroundState state) => new WorkAddress(Kind, Name) { State = state }.ListUrl;
}
