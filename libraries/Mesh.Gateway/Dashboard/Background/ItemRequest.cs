using System.Globalization;
using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Forms;
using Mesh.Primitives;
using Microsoft.Extensions.Primitives;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>An action that an operator has requested for items of a list. Pure.</summary>
/// <remarks>
/// The field <c>do</c> is <c>ACTION all</c>, <c>ACTION item PICK</c>, or <c>ACTION selected</c> with fields named <c>pick</c>. A pick is the
/// fingerprint of an item, because the address of a confirmation has no room for long keys. The confirmation's form adds the IDs, which
/// are percent-encoded, because browsers change the line breaks in a field.
/// </remarks>
internal sealed record ItemRequest(WorkAddress Address, BackgroundAction Action)
{
    private const int MaxRate = 100_000;

    /// <summary>The fingerprints of the selected items; null for all items that match the address.</summary>
    public string[]? Picks { get; private init; }

    /// <summary>The IDs of the selected items; null until the confirmation has found them.</summary>
    public string[]? Ids { get; private init; }

    /// <summary>When the confirmation was shown. An action for all items leaves out the work that has reached its state later.</summary>
    public DateTimeOffset AsOf { get; init; }

    /// <summary>The maximum number of items to change in a second; null for no limit.</summary>
    public int? Rate { get; private init; }

    /// <inheritdoc cref="BackgroundFilter.IncludesBegun"/>
    public bool IncludesBegun { get; private init; }

    public BackgroundFilter Filter => Address.Filter with { Ids = Ids, IncludesBegun = IncludesBegun, IsConfirmed = IsConfirmed };

    /// <summary>The corresponding <c>pbm</c> command, for the audit log.</summary>
    public string Command => $"background {EnumNames.Of(Action)} {Address.Name}"
        + (Action == BackgroundAction.Retry ? "" : $" {EnumNames.Of(Address.State)}")
        + Address.Options
        + (IncludesBegun ? " --include-begun" : "")
        + (Rate is null ? "" : $" --rate {Rate}")
        + string.Concat((Ids ?? []).Select(id => $" --id {id}"));

    public static string ForAll(BackgroundAction action) => $"{EnumNames.Of(action)} all";

    public static string ForSelected(BackgroundAction action) => $"{EnumNames.Of(action)} selected";

    public static string ForItem(BackgroundAction action, BackgroundItem item) => $"{EnumNames.Of(action)} item {GetFingerprint(item)}";

    /// <summary>Differs for a later run with the same key. A recurring reminder stays the same item for all its occurrences.</summary>
    public static string GetFingerprint(BackgroundItem item) => Change.GetFingerprint(item.Service, item.Id, item.RunsLater ? null : item.Run);

    public static bool Applies(BackgroundAction action, BackgroundState state) => BackgroundChanger.GetStates(action).Contains(state);

    /// <summary>Parses the form of a confirmation, or without a form the address of that confirmation.</summary>
    public static (ItemRequest? Request, PageError? Error) Parse(IQueryCollection query, IFormCollection? form)
    {
        var (address, error) = WorkAddress.Parse(query);
        if (address is null)
        {
            return (null, error);
        }

        var words = $"{Get("do")}".Split(' ');
        if (EnumNames.Parse<BackgroundAction>(words[0]) is not { } action || words is not ([_, "all" or "selected"] or [_, "item", _]))
        {
            return Fail("The action must be run-now, retry or delete, for one item, the selected items or all items.");
        }

        if (!Applies(action, address.State))
        {
            return Fail($"The action {words[0]} does not apply to {EnumNames.Of(address.State)} work.");
        }

        string[]? picks = words[1] switch
        {
            "all" => null,
            "item" => [words[2]],
            _ => [.. Get("pick").OfType<string>().Distinct()],
        };
        if (picks is [])
        {
            return Fail("No item is selected. Go back, and select at least one item.");
        }

        var (rateText, rate) = ($"{Get("rate")}", 0);
        if (rateText.Length > 0 && !(int.TryParse(rateText, NumberStyles.None, CultureInfo.InvariantCulture, out rate) && rate is >= 1 and <= MaxRate))
        {
            return Fail($"The number of items per second must be from 1 to {MaxRate}, or empty.");
        }

        if (!DateTimeOffset.TryParse(Get("as-of"), CultureInfo.InvariantCulture, out var asOf) && form is not null)
        {
            return Fail("The form must come from a confirmation.");
        }

        var request = new ItemRequest(address, action)
        {
            Picks = picks,
            Ids = picks is null ? null : form?["id"].Select(id => Uri.UnescapeDataString(id!)).ToArray(),
            AsOf = asOf,
            Rate = rate > 0 ? rate : null,
            IncludesBegun = action == BackgroundAction.Delete && Get("begun") == "yes",
        };
        return (request, null);

        StringValues Get(string field) => form is null ? query[field] : form[field];

        static (ItemRequest?, PageError?) Fail(string message) => (null, PageErrors.CreateInvalid(message));
    }

    /// <summary>Retrying work has only the time of its last failure, which each attempt renews, so its creation counts.</summary>
    private bool IsConfirmed(BackgroundItem item) => Picks?.Contains(GetFingerprint(item))
        ?? !((item.State == BackgroundState.Retrying ? item.CreatedAt : item.Since ?? item.CreatedAt) > AsOf);
}
