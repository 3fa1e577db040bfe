using System.Collections.Immutable;
using Mesh.Benchmarks.Contenders;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>The results of all rounds, for each contender and load. Immutable.</summary>
/// <param name="samples">What was measured.</param>
internal sealed class Medians(ImmutableArray<Sample> samples)
{
    private readonly ILookup<(string Contender, Cell Cell), LoopFigures> _figures =
        samples.ToLookup(sample => (sample.Contender, sample.Cell), sample => sample.Figures);

    /// <summary>The loads that were measured, those with the caller inside first.</summary>
    internal ImmutableArray<Cell> Cells =>
    [
        .. samples.Select(sample => sample.Cell).Distinct()
            .OrderByDescending(cell => cell.Inside).ThenBy(cell => cell.InFlight),
    ];

    /// <summary>The contenders that were measured, in the order of their first turn.</summary>
    internal ImmutableArray<string> Contenders => [.. samples.Select(sample => sample.Contender).Distinct()];

    /// <summary>How many rounds measured this; 0 or more.</summary>
    internal int RoundsOf(string contender, Cell cell) => _figures[(contender, cell)].Count();

    /// <summary>A figure over all rounds; null if there is none.</summary>
    internal Spread? Of(string contender, Cell cell, Func<LoopFigures, double> figure) =>
        RoundsOf(contender, cell) == 0 ? null : Spread.Of(_figures[(contender, cell)].Select(figure));

    /// <summary>
    /// The median over the rounds of the ratio between two contenders. Each round has its own ratio, because the speed of a
    /// machine may drift. Null if no round has both.
    /// </summary>
    internal double? Ratio(string contender, string other, Cell cell, Func<LoopFigures, double> figure)
    {
        var ratios =
            from own in samples
            where own.Contender == contender && own.Cell == cell
            from its in samples
            where its.Contender == other && its.Cell == cell && its.Round == own.Round && figure(its.Figures) > 0
            select figure(own.Figures) / figure(its.Figures);
        return ratios.ToArray() is { Length: > 0 } each ? Spread.Of(each).Median : null;
    }

    /// <summary>The same ratio to each peer that was measured; empty if there is none.</summary>
    internal IEnumerable<double?> RatiosToPeers(string contender, Cell cell, Func<LoopFigures, double> figure) =>
        PeersOf(contender).Select(peer => Ratio(contender, peer, cell, figure));

    /// <summary>The highest median of a peer; null if no peer was measured.</summary>
    internal double? MostOfPeers(string contender, Cell cell, Func<LoopFigures, double> figure) =>
        PeersOf(contender).Max(peer => Of(peer, cell, figure)?.Median);

    /// <summary>The peers that were measured, and with which a contender is compared.</summary>
    internal IEnumerable<string> PeersOf(string contender) => Contenders.Where(peer => Contestants.IsPeerOf(peer, contender));
}
