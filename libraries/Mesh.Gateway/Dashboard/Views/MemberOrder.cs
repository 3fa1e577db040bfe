using System.Collections.Immutable;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>Filters and sorts the members. Pure.</summary>
internal static class MemberOrder
{
    /// <summary>The default order: unhealthy members first.</summary>
    internal const string Default = "state";

    /// <summary>All orders.</summary>
    internal static ImmutableArray<string> All { get; } = [Default, "node", "phi", "doubt", "share", "rate", "in-flight", "p50", "p99"];

    /// <summary>Returns the rows whose names contain a text, sorted.</summary>
    internal static ImmutableArray<MemberRow> Arrange(ImmutableArray<MemberRow> rows, string? order, string? find)
    {
        var found = rows.Where(row => string.IsNullOrEmpty(find) || row.Name.Contains(find, StringComparison.OrdinalIgnoreCase));
        return order switch
        {
            "node" => [.. found],
            "phi" => By(found, row => row.Phi),
            "doubt" => By(found, row => row.Doubt),
            "share" => By(found, row => row.Share),
            "rate" => By(found, row => row.Rate),
            "in-flight" => By(found, row => row.InFlight),
            "p50" => By(found, row => row.P50?.TotalMilliseconds),
            "p99" => By(found, row => row.P99?.TotalMilliseconds),
            _ => [.. found.OrderByDescending(row => row.Look.Tone)],
        };
    }

    private static ImmutableArray<MemberRow> By(IEnumerable<MemberRow> rows, Func<MemberRow, double?> what) =>
        [.. rows.OrderByDescending(row => what(row) ?? double.NegativeInfinity)];
}
