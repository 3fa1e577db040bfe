using System.Globalization;
using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Primitives;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>An action that an operator has requested for items of a list. Pure.</summary>
/// <remarks>
/// The form's field <c>do</c> is <c>ACTION all</c>, <c>ACTION item ID</c>, or <c>ACTION selected</c> with fields named <c>id</c>. IDs are
/// percent-encoded, because browsers change the line breaks in a field.
/// </remarks>
internal sealed record ItemRequest(WorkAddress Address, BackgroundAction Action)
{
    private const int MaxRate = 100_000;

    /// <summary>The selected items; null for all items that match the address.</summary>
    public string[]? Ids { get; private init; }

    /// <summary>The maximum number of items to change in a second; null for no limit.</summary>
    public int? Rate { get; private init; }

    /// <inheritdoc cref="BackgroundFilter.IncludesBegun"/>
    public bool IncludesBegun { get; private init; }

    public BackgroundFilter Filter => Address.Filter with { Ids = Ids, IncludesBegun = IncludesBegun };

    /// <summary>The corresponding <c>pbm</c> command, for the audit log.</summary>
    public string Command => $"background {EnumNames.Of(Action)} {Address.Name}"
        + (Action == BackgroundAction.Retry ? "" : $" {EnumNames.Of(Address.State)}")
        + Address.Options
        + (IncludesBegun ? " --include-begun" : "")
        + (Rate is null ? "" : $" --rate {Rate}")
        + string.Concat((Ids ?? []).Select(id => $" --id {id}"));

    public static string ForAll(BackgroundAction action) => $"{EnumNames.Of(action)} all";

    public static string ForSelected(BackgroundAction action) => $"{EnumNames.Of(action)} selected";

    public static string ForItem(BackgroundAction action, string id) => $"{EnumNames.Of(action)} item {Uri.EscapeDataString(id)}";

    public static bool Applies(BackgroundAction action, BackgroundState state) => BackgroundChanger.GetStates(action).Contains(state);

    public static (ItemRequest? Request, PageError? Error) Parse(WorkAddress address, IFormCollection form)
    {
        var words = $"{form["do"]}".Split(' ');
        if (EnumNames.Parse<BackgroundAction>(words[0]) is not { } action || words is not ([_, "all" or "selected"] or [_, "item", _]))
        {
            return Fail("The action must be run-now, retry or delete, for one item, the selected items or all items.");
        }

        if (!Applies(action, address.State))
        {
            return Fail($"The action {words[0]} does not apply to {EnumNames.Of(address.State)} work.");
        }

        string[]? ids = words[1] switch
        {
            "all" => null,
            "item" => [Uri.UnescapeDataString(words[2])],
            _ => [.. form["id"].OfType<string>().Select(id => Uri.UnescapeDataString(id))],
        };
        if (ids is [])
        {
            return Fail("No item is selected. Go back, and select at least one item.");
        }

        var (rateText, rate) = ($"{form["rate"]}", 0);
        if (rateText.Length > 0 && !(int.TryParse(rateText, NumberStyles.None, CultureInfo.InvariantCulture, out rate) && rate is >= 1 and <= MaxRate))
        {
            return Fail($"The number of items per second must be from 1 to {MaxRate}, or empty.");
        }

        var includesBegun = action == BackgroundAction.Delete && form["begun"] == "yes";
        return (new(address with { After = null }, action) { Ids = ids, Rate = rate > 0 ? rate : null, IncludesBegun = includesBegun }, null);

        static (ItemRequest?, PageError?) Fail(string message) => (null, WorkPageErrors.CreateInvalid(message));
    }
}
