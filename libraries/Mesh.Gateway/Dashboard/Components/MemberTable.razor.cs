using System.Collections.Immutable;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Views;
using Microsoft.AspNetCore.Components;

namespace Mesh.Gateway.Dashboard.Components;

/// <summary>The table of members, unhealthy ones first; its column headers change the order.</summary>
public sealed partial class MemberTable : ComponentBase
{
    private string? _find;
    private string? _asked;

    /// <summary>The rows, filtered and sorted.</summary>
    [Parameter, EditorRequired]
    public required ImmutableArray<MemberRow> Rows { get; set; }

    /// <summary>The number of members without a search.</summary>
    [Parameter, EditorRequired]
    public required int All { get; set; }

    /// <summary>Whether the ring has too many nodes to give each its own colour.</summary>
    [Parameter]
    public bool IsCrowded { get; set; }

    /// <summary>The query of the page's address.</summary>
    [Parameter, EditorRequired]
    public required PageQuery Query { get; set; }

    /// <summary>The user.</summary>
    [Parameter, EditorRequired]
    public required Viewer Viewer { get; set; }

    /// <summary>Opens another address of the page.</summary>
    [Parameter]
    public EventCallback<PageQuery> Go { get; set; }

    private bool IsReplicaMode => Rows.Any(row => row.IsReplica);

    private string Note => Rows.Length == All ? Figures.Count(All, "node") : $"{Rows.Length} of {Figures.Count(All, "node")}";

    /// <inheritdoc/>
    protected override void OnParametersSet()
    {
        if (_asked != Query.Find)
        {
            _find = _asked = Query.Find;
        }
    }

    private static string Lower(Tone tone) => tone.ToString().ToLowerInvariant();

    private Task FindAsync() => Go.InvokeAsync(Query with { Find = _find?.Trim() });

    private string PaintOf(MemberRow row) =>
        row.Look.Tone != Tone.Well ? $"tone-{Lower(row.Look.Tone)}"
        : row.Place is not { } place ? "no-place"
        : $"{(IsCrowded ? "grey" : "colour")}-{place}";

    private string? SortOf(string order) => (Query.Order ?? MemberOrder.Default) != order ? null
        : order is "node" ? "ascending" : "descending";

    private string LinkTo(string order) => (Query with { Order = order == MemberOrder.Default ? null : order }).Url;
}
