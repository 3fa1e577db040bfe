using Mesh.Faults.Databases;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Databases as people run them: with a standby that takes over, and behind a pooler.</summary>
internal static class DatabaseScenarios
{
    private const int Nodes = 3;

    internal static Scenario[] All { get; } =
    [
        new("48", "PostgreSQL fails over to a synchronous standby", Tier.Night, Needs.Postgres, SynchronousAsync),
        new("48b", "PostgreSQL fails over to a standby that lags", Tier.Night, Needs.Postgres, LaggingAsync),
        new("49", "a bank behind PgBouncer in transaction mode", Tier.Night, Needs.Postgres | Needs.PgBouncer, PooledAsync),
    ];

    /// <summary>Each commit waits for the standby, also for one that is away. So whatever was acknowledged is there after the failover.</summary>
    private static async Task SynchronousAsync(ScenarioContext context)
    {
        const double AwayBriefly = 4;
        const double Away = 14; // longer than a commit takes in any other case
        var (database, cluster) = await StartAsync(context, isSynchronous: true);
        var counters = context.Load(cluster.Nodes, 50, "counter", load => load with { Deadline = TimeSpan.FromSeconds(5) });
        await new BankLoad(context, cluster, database.AskAsync) { RemindEvery = 10, IsAlwaysAnswered = false }.RunAsync(async _ =>
        {
            await context.DelayAsync(3);
            await database.Standby.StopAsync(isCrash: true);
            await context.DelayAsync(AwayBriefly);
            await database.Standby.StartAsync();
            await context.DelayAsync(3);

            await database.Standby.StopAsync(isCrash: true);
            await context.DelayAsync(Away);
            await database.FailOverAsync(() => Task.CompletedTask);
            await context.DelayAsync(context.FullOrShort(30, 10));
        });
        await CheckCountersAsync(context, cluster, await counters.EndAsync());
    }

    /// <summary>
    /// The standby lacks the last seconds, and nobody can bring them back. But numbers that the database gives come again, while nodes
    /// still work on what had them before. What is acknowledged after the failover holds all the same.
    /// </summary>
    private static async Task LaggingAsync(ScenarioContext context)
    {
        const double Lag = 1;
        const double Spare = 1; // for what has not arrived when the standby stops, and for answers that are on their way when the primary ends
        const double Slow = 18; // until the nodes have reached the new primary, and stored others under the same numbers
        var (database, cluster) = await StartAsync(context, isSynchronous: false);
        var counters = context.Load(cluster.Nodes, 50, "counter", load => load with { Deadline = TimeSpan.FromSeconds(5) });
        var bank = new BankLoad(context, cluster, database.AskAsync) { IsAlwaysAnswered = false };
        await bank.RunAsync(async book =>
        {
            await context.DelayAsync(context.FullOrShort(10, 4));
            var lags = Monotonic.Now;
            await database.Standby.StopAsync(isCrash: true);
            await book.PaySlowlyAsync(..100, Slow);
            await context.DelayAsync(Lag);
            await database.FailOverAsync(async () =>
            {
                await context.DelayAsync(Spare);
                book.ForgetSince(lags.After(-Spare));
            });
            await book.PaySlowlyAsync(100..300, Slow);
            book.CompareAnswers();
            context.ReportFigure(
                "transfers that the standby had not received", $"up to {book.Payments.Count(payment => payment.Number is null)}");
            await context.DelayAsync(context.FullOrShort(30, 20));
        });
        await CheckCountersAsync(context, cluster, await counters.EndAsync());
    }

    /// <summary>Each transaction may get another connection to the database, and all nodes share a few.</summary>
    private static async Task PooledAsync(ScenarioContext context)
    {
        const int Servers = 10;
        var database = context.DisposeAtEnd(new ScenarioDatabase(Path.Combine(context.Folder, "postgres.log")));
        await database.StartAsync();
        var pooler = context.DisposeAtEnd(await PgBouncer.StartAsync(database, Servers, Path.Combine(context.Folder, "pgbouncer.log")));
        var cluster = await context.StartAsync(Nodes, setUp: (setup, _) => setup.WithStore(pooler.ConnectionString));
        await new BankLoad(context, cluster, database.AskAsync) { RemindEvery = 10 }
            .RunAsync(_ => context.DelayAsync(context.FullOrShort(60, 20)));
    }

    private static async Task<(PostgresPair Database, Cluster Cluster)> StartAsync(ScenarioContext context, bool isSynchronous)
    {
        var database = context.DisposeAtEnd(new PostgresPair(context.Folder));
        await database.StartAsync(isSynchronous);
        return (database, await context.StartAsync(Nodes, setUp: (setup, _) => setup.WithStore(database.ConnectionString)));
    }

    /// <summary>Counters are in memory. Neither they nor their nodes may care for a database that all nodes lack.</summary>
    private static async Task CheckCountersAsync(ScenarioContext context, Cluster cluster, History history)
    {
        context.ReportFigure("failed counter requests", history.Failures());
        context.Promise("no node leaves", cluster.Running.Count == Nodes, $"{cluster.Running.Count} of {Nodes} run");
        context.PromiseStrict(await context.CheckAsync(cluster, history));
    }
}
