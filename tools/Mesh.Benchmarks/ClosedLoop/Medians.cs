using System.Collections.Immutable;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>Summarizes samples: the median of each run's rounds, and the spread of those medians over the runs. Immutable.</summary>
/// <param name="samples">What was measured.</param>
internal sealed class Medians(ImmutableArray<Sample> samples)
{
    private readonly ILookup<(string Contender, Cell Cell), Sample> _samples = samples.ToLookup(sample => (sample.Contender, sample.Cell));

    /// <summary>The loads that were measured, in the order of the tables.</summary>
    internal ImmutableArray<Cell> Cells =>
    [
        .. samples.Select(sample => sample.Cell).Distinct()
            .OrderBy(cell => (!cell.Inside, cell.IsCold, cell.LatencyMilliseconds, cell.InFlight)),
    ];

    /// <summary>The contenders that were measured, in the order of their first turn.</summary>
    internal ImmutableArray<string> Contenders => [.. samples.Select(sample => sample.Contender).Distinct()];

    /// <summary>Returns a figure over all runs; null if it was not measured.</summary>
    internal Spread? Of(string contender, Cell cell, Func<LoopFigures, double> figure) =>
        SpreadOverRuns(_samples[(contender, cell)].Select(sample => (sample.Run, figure(sample.Figures))));

    /// <summary>Returns how many requests failed in all rounds.</summary>
    internal long CountFailed(string contender, Cell cell) => _samples[(contender, cell)].Sum(sample => sample.Figures.Failed);

    /// <summary>
    /// Returns the ratio between two contenders over all runs; null if no round has both. Each round has its own ratio, because the speed
    /// of a machine drifts.
    /// </summary>
    internal Spread? Ratio(string contender, string other, Cell cell, Func<LoopFigures, double> figure) => SpreadOverRuns(
        from own in _samples[(contender, cell)]
        join its in _samples[(other, cell)] on (own.Run, own.Round) equals (its.Run, its.Round)
        where figure(its.Figures) > 0
        select (own.Run, figure(own.Figures) / figure(its.Figures)));

    private static Spread? SpreadOverRuns(IEnumerable<(int Run, double Value)> values)
    {
        double[] medians = [.. values.GroupBy(value => value.Run, value => value.Value).Select(run => Spread.Of(run).Median)];
        return medians.Length == 0 ? null : Spread.Of(medians);
    }
}
