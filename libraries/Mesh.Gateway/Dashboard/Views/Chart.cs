using System.Collections.Immutable;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>A chart of some minutes, with stacked areas or with lines.</summary>
/// <param name="Name">Its title.</param>
/// <param name="Summary">What it shows, in words.</param>
/// <param name="Series">Its series; the newest values are at the right end.</param>
/// <param name="Scale">Marks of the vertical axis.</param>
/// <param name="Times">Marks of the horizontal axis.</param>
/// <param name="Table">The same in numbers: a heading, and a row for each period.</param>
public sealed record Chart(
    string Name,
    string Summary,
    ImmutableArray<ChartSeries> Series,
    ImmutableArray<ChartMark> Scale,
    ImmutableArray<ChartMark> Times,
    ImmutableArray<ImmutableArray<string>> Table)
{
    /// <summary>Width of the plot, without the marks of its axes.</summary>
    public const int Width = 640;

    /// <summary>Height of the plot.</summary>
    public const int Height = 150;
}

/// <summary>One series of a chart.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Style">Its name in the style sheet.</param>
/// <param name="Path">The outline of an area, or a line.</param>
/// <param name="IsArea">Whether it is an area.</param>
/// <param name="Now">Its value in the legend: the latest value, or the total.</param>
public sealed record ChartSeries(string Name, string Style, string Path, bool IsArea, string Now);

/// <summary>A mark of an axis.</summary>
/// <param name="Text">Its text.</param>
/// <param name="At">Its coordinate on the axis.</param>
public sealed record ChartMark(string Text, string At);
