using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Orleans;
using Mesh.Benchmarks.Overload;

namespace Mesh.Benchmarks.Reports;

/// <summary>Draws a run of <c>overload</c> as an SVG image. A line is the median of the rounds, and its band is their range.</summary>
internal static class OverloadPlot
{
    /// <summary>The dashes keep both lines visible where they overlap.</summary>
    private static readonly Series[] AllSeries =
    [
        new(MeshContender.Waiting.Name, "Mesh", "#0072b2", Dashes: "none"),
        new(OrleansContender.Waiting.Name, "Orleans", "#d55e00", Dashes: "6 4"),
    ];

    /// <summary>Returns the lines of the SVG file.</summary>
    /// <param name="plan">The loads.</param>
    /// <param name="samples">At least one sample, with both situations.</param>
    internal static IEnumerable<string> Create(OverloadPlan plan, IReadOnlyList<OverloadSample> samples)
    {
        var overload = new Panel(plan.Overload, samples.ToLookup(sample => sample.Contender, sample => sample.Overload!));
        var starved = new Panel(plan.SteadyLoad, samples.ToLookup(sample => sample.Contender, sample => sample.Starvation));
        var overloadTitle = $"An overloaded key: {OverloadPlan.OverloadRate} calls/s, then {OverloadPlan.RecoveryRate}";
        var starvedTitle = $"A starved node: {OverloadPlan.SteadyRate} calls/s to {OverloadPlan.Nodes} nodes";
        return
        [
            "<svg xmlns='http://www.w3.org/2000/svg' width='880' height='320' viewBox='0 0 880 320' font-family='sans-serif' font-size='13'>",
            "<title>Replies per second of Mesh and Orleans, with an overloaded key and with a starved node</title>",
            "<rect width='880' height='320' fill='white'/>",
            .. overload.Draw(left: 60, overloadTitle, faultStartSeconds: 0, OverloadPlan.OverloadSteps * plan.StepSeconds),
            .. starved.Draw(left: 500, starvedTitle, plan.Starvation.AfterSeconds, plan.Starvation.Seconds),
            .. AllSeries.Select((series, index) => series.DrawLegend(left: 60 + (index * 100))),
            "<text x='860' y='308' text-anchor='end'>Line: median of the rounds. Band: their range. Gray: overload or starvation.</text>",
            "</svg>",
        ];
    }

    private sealed record Series(string Contender, string Label, string Color, string Dashes)
    {
        internal string Stroke => $"fill='none' stroke='{Color}' stroke-width='2.5' stroke-dasharray='{Dashes}'";

        internal string DrawLegend(int left) => $"<path d='M{left},304 h26' {Stroke}/><text x='{left + 32}' y='308'>{Label}</text>";
    }

    /// <summary>The chart of one situation. Its coordinates begin at the top left corner of the area between the axes.</summary>
    private sealed class Panel(RunTimeline load, ILookup<string, Timeline> contenders)
    {
        private const int Width = 360;
        private const int Height = 200;
        private const int GridLines = 4;

        /// <summary>The rate at the top of the chart, which is rounded up so that each grid line is at a multiple of five.</summary>
        private double MaxRate
        {
            get
            {
                var highest = contenders.SelectMany(rounds => rounds).SelectMany(round => round.Steps).Max(step => step.RepliesPerSecond);
                var unit = GridLines * (highest < 100 ? 5 : 25);
                return (Math.Floor(highest / unit) + 1) * unit;
            }
        }

        internal IEnumerable<string> Draw(int left, string title, double faultStartSeconds, double faultSeconds) =>
        [
            $"<g transform='translate({left},40)' text-anchor='middle'>",
            $"<text x='{Width / 2}' y='-16' font-weight='bold'>{title}</text>",
            $"<rect x='{GetX(faultStartSeconds)}' width='{GetX(faultSeconds)}' height='{Height}' fill='#f0f0f0'/>",
            .. DrawAxes(),
            .. AllSeries.Where(series => contenders.Contains(series.Contender)).SelectMany(DrawSeries),
            "</g>",
        ];

        private IEnumerable<string> DrawAxes()
        {
            for (var line = 0; line <= GridLines; line++)
            {
                var rate = MaxRate * line / GridLines;
                yield return $"<path d='M0,{GetY(rate)} h{Width}' stroke='#cccccc'/>";
                yield return $"<text x='-6' y='{GetY(rate)}' dy='4' text-anchor='end'>{rate}</text>";
            }

            for (var step = 0; step <= load.Steps; step += 2)
            {
                var seconds = step * load.StepSeconds;
                yield return $"<text x='{GetX(seconds)}' y='{Height + 18}'>{seconds:0.#}</text>";
            }

            yield return $"<text x='{Width / 2}' y='{Height + 38}'>Seconds</text>";
            yield return $"<text transform='translate(-40,{Height / 2}) rotate(-90)'>Replies per second</text>";
        }

        private IEnumerable<string> DrawSeries(Series series)
        {
            var rates = Enumerable.Range(0, load.Steps)
                .Select(step => Spread.Of(contenders[series.Contender].Select(round => round.Steps[step].RepliesPerSecond)))
                .ToList();
            var band = GetPoints(rates.Select(rate => rate.Most)).Concat(GetPoints(rates.Select(rate => rate.Least)).Reverse());
            var median = GetPoints(rates.Select(rate => rate.Median));
            yield return $"<polygon points='{string.Join(' ', band)}' fill='{series.Color}' fill-opacity='0.2'/>";
            yield return $"<polyline points='{string.Join(' ', median)}' {series.Stroke}/>";
        }

        /// <summary>Places each rate in the middle of its step.</summary>
        private IEnumerable<string> GetPoints(IEnumerable<double> rates) =>
            rates.Select((rate, step) => $"{GetX((step + 0.5) * load.StepSeconds)},{GetY(rate)}");

        private double GetX(double seconds) => Math.Round(Width * seconds / (load.Steps * load.StepSeconds), 1);

        private double GetY(double rate) => Math.Round(Height * (1 - (rate / MaxRate)), 1);
    }
}
