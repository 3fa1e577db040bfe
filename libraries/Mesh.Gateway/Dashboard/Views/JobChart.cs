using System.Collections.Immutable;
using System.Globalization;
using Mesh.Administration;
using Mesh.Background;
using Mesh.Primitives;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>The chart of the jobs that have ended or failed in the cluster in the last hour. Pure.</summary>
internal static class JobChart
{
    private const int RowMinutes = 15;
    private const int Rows = JobCounts.Minutes / RowMinutes;

    internal static Chart Draw(ImmutableArray<NodeAnswer<JobHistory>> answers, DateTimeOffset now)
    {
        var counts = Merge(answers, JobCounts.GetMinute(now));
        var largest = Enumerable.Range(0, JobCounts.Minutes).Max(index => counts.Values.Sum(values => values[index]));
        var scale = ChartScale.Of(Math.Max(largest, 2), JobCounts.Minutes);
        var lower = new double[JobCounts.Minutes];
        var series = ImmutableArray.CreateBuilder<ChartSeries>();
        foreach (var state in JobCounts.States)
        {
            double[] upper = [.. lower.Zip(counts[state], (below, own) => below + own)];
            series.Add(new(EnumNames.Of(state), EnumNames.Of(state), scale.Area(lower, upper), true, Format(counts[state].Sum())));
            lower = upper;
        }

        var times = ImmutableArray.CreateBuilder<ChartMark>();
        var table = ImmutableArray.CreateBuilder<ImmutableArray<string>>();
        table.Add(["Period", .. series.Select(area => area.Name)]);
        foreach (var age in Enumerable.Range(0, Rows).Select(row => row * RowMinutes))
        {
            times.Add(new(age == 0 ? "now" : $"{age} min ago", Figures.Place(scale.X(age))));
            var cells = JobCounts.States.Select(state => Format(counts[state].SkipLast(age).TakeLast(RowMinutes).Sum()));
            table.Add([$"{age} to {age + RowMinutes} min ago", .. cells]);
        }

        string[] missing = [.. answers.Where(answer => answer.Value is null).Select(answer => answer.Node)];
        var summary = $"In the last hour, {Format(counts[MeshJobState.Succeeded].Sum())} succeeded and "
            + $"{Format(counts[MeshJobState.Failed].Sum())} failed. The counts of a node are lost when it stops."
            + (missing.Length == 0 ? "" : $" The counts of {Figures.Names(missing)} are missing (no answer).");
        return new("Jobs per minute", summary, series.ToImmutable(), scale.Marks(Format), times.ToImmutable(), table.ToImmutable());
    }

    /// <summary>Returns the counts of each state, with the current minute last.</summary>
    private static Dictionary<MeshJobState, double[]> Merge(ImmutableArray<NodeAnswer<JobHistory>> answers, long minute)
    {
        var counts = JobCounts.States.ToDictionary(state => state, _ => new double[JobCounts.Minutes]);
        foreach (var bucket in answers.Select(answer => answer.Value).OfType<JobHistory>().SelectMany(history => history.Buckets))
        {
            var age = Math.Max(0, minute - bucket.Minute); // another node's clock can be ahead
            if (age < JobCounts.Minutes && counts.TryGetValue(bucket.State, out var values))
            {
                values[JobCounts.Minutes - 1 - age] += bucket.Count;
            }
        }

        return counts;
    }

    private static string Format(double count) => count.ToString("#,0.#", CultureInfo.InvariantCulture);
}
