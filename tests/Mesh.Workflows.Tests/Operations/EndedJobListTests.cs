using Mesh.Administration;
using Mesh.Workflows.Tests.Cron;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class EndedJobListTests(ITestOutputHelper output) : ScheduleTest(output)
{
    [Theory]
    [InlineData(50, 1_000)]
    [InlineData(2, 1_000)]
    [InlineData(50, 2)]
    [InlineData(1, 1)]
    public async Task List_JobsAndScheduledRuns_PagesHaveEachMatchOnceWithTheLatestFirst(int pageSize, int scanLimit)
    {
        await StartAsync(Sweep(Hourly));
        foreach (var id in new[] { "a", "b", "c" })
        {
            await Cluster.SendAsync(messages =>
            {
                messages.Job<IChores>($"{id}1").Enqueue(chores => chores.Sweep("hall", CancellationToken.None));
                messages.Job<IChores>($"{id}2").Enqueue(chores => chores.Forward());
            });
            await Cluster.WaitUntilIdleAsync();
            await AdvanceAsync(0.5, times: 2);
            await AdvanceAsync(0.01);
        }

        var reader = new EndedJobReader(Cluster.Nodes[0].Services.GetRequiredService<WorkStore>(), pageSize, scanLimit);

        Assert.Equal("03:00 c2 c1 02:00 b2 b1 01:00 a2 a1", await ListAsync(new()));
        Assert.Equal("c2 b2 a2", await ListAsync(new("chores", "Forward", "succeeded")));
        Assert.Equal("01:00 a2 a1", await ListAsync(new(Before: new(new(2030, 1, 1, 1, 30, 0, TimeSpan.Zero)))));
        Assert.Equal("", await ListAsync(new(State: "canceled")));
        Assert.Equal("", await ListAsync(new(Service: "other")));

        await Cluster.Background.PauseAsync(PauseTarget.Schedule("sweep"));
        await AdvanceAsync(22.5);
        Assert.Equal("03:00 c2 c1 02:00 01:00", await ListAsync(new()));

        async Task<string> ListAsync(EndedJobFilter filter)
        {
            var names = new List<string>();
            do
            {
                var page = await reader.ListAsync(filter);
                Assert.InRange(page.Jobs.Count, 0, pageSize);
                names.AddRange(page.Jobs.Select(job => job.Id.Length == 2 ? job.Id : job.Id[^9..^4]));
                filter = filter with { Before = page.Next };
            }
            while (filter.Before is not null);
            return string.Join(' ', names);
        }
    }
}
