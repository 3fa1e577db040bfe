using Mesh.Background;
using Mesh.Gateway.Dashboard.Views;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Dashboard;

public sealed class JobChartTests
{
    [Fact]
    public void Draw_CountsOfSeveralNodes_AddsTheLastHourAndNamesMissingNodes()
    {
        var clock = new FakeTimeProvider();
        var (first, second) = (new JobCounts(clock), new JobCounts(clock));
        second.Add("mail", MeshJobState.Canceled);
        for (var minute = 0; minute < 200; minute++)
        {
            clock.Advance(TimeSpan.FromMinutes(1));
            first.Add("mail", MeshJobState.Succeeded);
        }

        second.Add("mail", MeshJobState.Succeeded);
        second.Add("reports", MeshJobState.Failed);

        var chart = JobChart.Draw(
            [new("node1", first.GetHistory(), null), new("node2", second.GetHistory(), null), new("node3", null, "no answer")], clock.GetUtcNow());

        Assert.Equal(
            "succeeded 61, canceled 0, discarded 0, replaced 0, failed 1",
            string.Join(", ", chart.Series.Select(area => $"{area.Name} {area.Now}")));
        Assert.Equal("16", chart.Table[1][1]);
        Assert.Contains("node3 are missing", chart.Summary, StringComparison.Ordinal);
        Assert.Equal(JobCounts.Minutes, first.GetHistory().Buckets.Length);
        Assert.Contains(("mail", MeshJobState.Succeeded, 200L), first.All);
        Assert.Contains(("mail", MeshJobState.Failed, 0L), first.All);
    }
}
