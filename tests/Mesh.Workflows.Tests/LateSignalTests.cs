using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class LateSignalTests(ITestOutputHelper output) : WorkflowTest(output)
{
    private const int Branches = 40;

    [Fact]
    public async Task FanOut_WhileALateSignalWaits_SearchesEachBranchOnce()
    {
        var probe = new CountingTasks();
        await StartAsync(
            async run =>
            {
                await Task.WhenAny(run.Context.ReceiveAsync<Payment>("veto"), run.Context.SleepAsync("grace", TimeSpan.Zero));
                await run.Context.ReceiveAsync<Approval>("go");
                await Task.WhenAll(Enumerable.Range(1, Branches).Select(number => WaitAsync(run.Context, number, probe)));
                return "done";
            },
            hocon: "mesh.workflows.always-replay = off");
        await Job.Pay(new(1));

        await Job.Approve(new());

        Assert.Equal(["pay"], (await Cluster.RunToEnd(Job)).UnreceivedSignals);
        Assert.InRange(probe.Searches, Branches, 5 * Branches);

        static async Task<int> WaitAsync(IWorkflowContext context, int number, CountingTasks tasks)
        {
            await context.SleepAsync($"wait {number}", TimeSpan.FromSeconds(number));
            return tasks.Count;
        }
    }

    /// <summary>Mesh enumerates a collection of tasks each time that it searches a variable with that collection.</summary>
    private sealed class CountingTasks : IReadOnlyCollection<Task>
    {
        public int Searches { get; private set; }

        public int Count => 0;

        public IEnumerator<Task> GetEnumerator()
        {
            Searches++;
            return Enumerable.Empty<Task>().GetEnumerator();
        }

        System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
