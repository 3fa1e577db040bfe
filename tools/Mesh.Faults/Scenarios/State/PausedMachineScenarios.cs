using System.Collections.Immutable;
using Mesh.Faults.Bank;
using Mesh.Faults.Databases;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>
/// Nodes in virtual machines that are paused, as for a migration or a snapshot. The monotonic clock of such a machine does not count
/// that time, so the node cannot know that other nodes have done its work meanwhile.
/// </summary>
internal static class PausedMachineScenarios
{
    private const int Nodes = 3;
    private const int AnswersWithin = 10;
    private const int WholeWithin = 60;

    /// <summary>A node that was removed during its pause starts a new process, which can take long on saturated processors.</summary>
    private const int RestartedAnswersWithin = 30;

    /// <summary>How long the pauses of a round last, from and to, and how many machines each hits. A node is removed after 10 to 15 s.</summary>
    private static readonly ImmutableArray<(double Least, double Most, int Machines)> Round = [(2, 5, 1), (4, 8, 2), (8, 15, 1), (5, 8, 1)];

    internal static Scenario[] All { get; } =
    [
        new("47", "virtual machines are paused for 2 to 15 s", Tier.Night, Needs.Postgres | Needs.Compiler, PauseAsync),
    ];

    private static async Task PauseAsync(ScenarioContext context)
    {
        var lasts = context.For ?? TimeSpan.FromSeconds(context.FullOrShort(300, 0));
        var clocks = await MovableClock.MakeAsync(context.Folder, Nodes);
        var database = context.DisposeAtEnd(new ScenarioDatabase(Path.Combine(context.Folder, "postgres.log")));
        await database.StartAsync();
        var cluster = await context.StartAsync(
            Nodes, setUp: (setup, number) => setup.WithStore(database.ConnectionString) with { Clock = clocks[number - 1] });
        context.Supervise(cluster);
        var counters = context.Load(cluster.Nodes, 50, "counter", load => load with
        {
            IdempotentPercent = 50,
            Deadline = TimeSpan.FromSeconds(5),
        });

        // A removed node needs about three seconds of processor time to start again. The default load would saturate a small machine,
        // and the scenario would then measure the scheduler.
        var bank = new BankLoad(context, cluster, database.AskAsync)
        {
            Pause = TimeSpan.FromMilliseconds(400),
            RemindEvery = 20,
            IsAlwaysAnswered = false,
        };
        await bank.RunAsync(async book =>
        {
            var until = Monotonic.Now + lasts.Nanoseconds();
            var (random, pauses, answered) = (new Random(context.Seed), new List<string>(), new List<Answered>());
            do
            {
                foreach (var (least, most, machines) in Round)
                {
                    var seconds = Math.Round(least + (random.NextDouble() * (most - least)), 1);
                    FaultyNode[] paused = [.. Enumerable.Range(random.Next(Nodes), machines).Select(number => cluster.Nodes[number % Nodes])];
                    pauses.Add($"{string.Join(" and ", paused.Select(node => node.Name))} for {seconds} s");
                    await Task.WhenAll(paused.Select(node => PauseAndReadAsync(context, book, node, seconds)));
                    answered.AddRange(await Task.WhenAll(paused.Select(node => AnswersAsync(context, node, Monotonic.Now))));

                    // A node can answer before it learns that it was removed. Its restart must then be measured separately.
                    var measured = Monotonic.Now;
                    await cluster.AgreeWithinAsync(WholeWithin, cluster.Nodes);
                    var restarted = paused.Where(node => node.StartedAt > measured);
                    answered.AddRange(await Task.WhenAll(restarted.Select(node => AnswersAsync(context, node, node.StartedAt))));
                }
            }
            while (Monotonic.Now < until);

            context.ReportFigure("paused", string.Join(", ", pauses));
            foreach (var nodes in answered.GroupBy(node => node.WasRestarted, node => node.After))
            {
                var (kind, limit) = nodes.Key ? ("restarted", RestartedAnswersWithin) : ("resumed", AnswersWithin);
                context.Promise($"requests through a {kind} node are answered", limit, nodes.Contains(null) ? null : nodes.Max());
            }
        });
        context.PromiseStrict(await context.CheckAsync(cluster, await counters.EndAsync()));
    }

    /// <summary>Pauses a node, and sends it reads of recently changed accounts shortly before it resumes.</summary>
    /// <remarks>
    /// A resumed node can answer from outdated memory only until it hears from its peers, a few milliseconds later. The other callers avoid
    /// a gateway that is not ready, so they rarely reach the node in that time. These reads are already waiting in its sockets.
    /// </remarks>
    private static async Task PauseAndReadAsync(ScenarioContext context, BankBook book, FaultyNode node, double seconds)
    {
        const double ReadsWaitFor = 0.3;
        var pause = context.FreezeAsync(node, seconds);
        await context.DelayAsync(seconds - ReadsWaitFor);
        await Task.WhenAll(pause, book.ShowLatestPayersAsync(node.Address.Gateway));
    }

    /// <summary>
    /// Returns how long after its pause a node answers all requests; null if it doesn't. One that was removed meanwhile starts again.
    /// </summary>
    private static async Task<Answered> AnswersAsync(ScenarioContext context, FaultyNode node, long woken)
    {
        const int Requests = 20;
        while (!await node.AnswersAllAsync(Requests))
        {
            if (Monotonic.Duration(Monotonic.Now - woken).TotalSeconds > WholeWithin)
            {
                return new(node.StartedAt >= woken, After: null);
            }

            await context.DelayAsync(0.1);
        }

        return new(node.StartedAt >= woken, Monotonic.Duration(Monotonic.Now - Math.Max(woken, node.StartedAt)));
    }

    /// <param name="WasRestarted">Whether a new process has answered.</param>
    /// <param name="After">The time since the node has resumed or restarted; null if it has not answered.</param>
    private readonly record struct Answered(bool WasRestarted, TimeSpan? After);
}
