namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>The median and the range of several measurements.</summary>
internal readonly record struct Spread(double Median, double Least, double Most)
{
    /// <param name="values">At least one.</param>
    internal static Spread Of(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        var middle = sorted.Length / 2;
        var median = sorted.Length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new Spread(median, sorted[0], sorted[^1]);
    }

    /// <summary>Formats the range, or a single value if both ends look the same.</summary>
    internal string ToRange(string format)
    {
        var (least, most) = (Least.ToString(format, null), Most.ToString(format, null));
        return least == most ? least : $"{least} to {most}";
    }
}
