using System.Globalization;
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

    public string? Prefix { get; init; }

    public string? ErrorText { get; init; }

    public string? Group { get; init; }

    /// <summary>The continuation token of the previous page.</summary>
    public string? After { get; init; }

    public bool IsFiltered => (Prefix ?? ErrorText ?? Group) is not null;

    public string ListUrl => CreateListUrl(OperatorPaths.BackgroundList);

    public string ActionUrl => CreateListUrl(OperatorPaths.BackgroundAction);

    public string SettingsUrl => OperatorPaths.CreateUrl(OperatorPaths.BackgroundSettings, ("kind", Kind.Name), ("name", Name));

    public string ControlUrl => OperatorPaths.CreateUrl(OperatorPaths.BackgroundControl, ("kind", Kind.Name), ("name", Name));

    public BackgroundFilter Filter =>
        new() { Name = Name, IsLimit = Kind.IsLimit, State = State, KeyPrefix = Prefix, ErrorText = ErrorText, ErrorGroup = Group };

    /// <summary>The filter's options in <c>pbm</c>, for the audit log. As in <c>pbm</c>, the log gets only the length of an error text.</summary>
    public string Options => (Kind.IsLimit ? " --limit" : "")
        + (Prefix is null ? "" : $" --prefix {Prefix}")
        + (ErrorText is null ? "" : string.Create(CultureInfo.InvariantCulture, $" --error ({ErrorText.Length} characters)"))
        + (Group is null ? "" : string.Create(CultureInfo.InvariantCulture, $" --group ({Group.Length} characters)"));

    /// <summary>Returns the address in a query, or why the query has none. Without a state, the address names failed work.</summary>
    public static (WorkAddress? Address, PageError? Error) Parse(IQueryCollection query)
    {
        if (WorkKind.Find(Find("kind")) is not { } kind || Find("name") is not { } name || !NameRules.IsService(name))
        {
            var kinds = string.Join(", ", WorkKind.All.Select(known => known.Name));
            return (null, WorkPageErrors.CreateInvalid($"The request must contain a valid name, and one of these kinds: {kinds}."));
        }

        if (EnumNames.Parse<BackgroundState>(Find("state") ?? "failed") is not { } state)
        {
            var states = string.Join(", ", WorkLook.States.Select(EnumNames.Of));
            return (null, WorkPageErrors.CreateInvalid($"The state must be one of these: {states}."));
        }

        if (Find("prefix")?.Contains('\0', StringComparison.Ordinal) == true)
        {
            return (null, WorkPageErrors.CreateInvalid("The key prefix must not contain a null character."));
        }

        var address = new WorkAddress(kind, name)
        {
            State = state,
            Prefix = Find("prefix"),
            ErrorText = Find("error"),
            Group = Find("group"),
            After = Find("after"),
        };
        return (address, null);

        // A form also sends its empty fields.
        string? Find(string field) => query[field] is [{ Length: > 0 } value, ..] ? value : null;
    }

    /// <summary>Returns the unfiltered list of a state.</summary>
    public string GetListUrl(BackgroundState state) => new WorkAddress(Kind, Name) { State = state }.ListUrl;

    private string CreateListUrl(string path) => OperatorPaths.CreateUrl(
        path, ("kind", Kind.Name), ("name", Name), ("state", EnumNames.Of(State)), ("prefix", Prefix), ("error", ErrorText), ("group", Group), ("after", After));
}
