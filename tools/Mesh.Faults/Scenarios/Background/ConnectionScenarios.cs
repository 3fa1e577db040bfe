using System.Diagnostics;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>A burst of jobs uses the application's <c>DbContext</c>, while an endpoint queries the same database.</summary>
internal static class ConnectionScenarios
{
    /// <summary>Less than the time for which a job holds its connection.</summary>
    private const double MaxQuerySeconds = 3;

    /// <summary>A busy machine can delay single queries. A lack of connections delays many.</summary>
    private const int MaxSlowQueries = 2;

    private const double StallSeconds = 45;
    private const int QueriesPerRound = 12;
    private const string Connections = "select count(*) from pg_stat_activity where backend_type = 'client backend'";

    internal static Scenario[] All { get; } = [new("67", "three replicas: 400 jobs use a DbContext", Tier.Night, Needs.Postgres, RunAsync)];

    private static async Task RunAsync(ScenarioContext context)
    {
        var jobs = context.Size ?? 400;
        var stage = await ContainmentStage.StartAsync(context);
        using var caller = stage.CreateCaller();

        // The first queries of a process compile code, and build the context's model.
        await Task.WhenAll(Enumerable.Range(0, QueriesPerRound).Select(turn => ContainmentStage.RequireReplyAsync(caller, CreateQuery(turn))));
        await ContainmentStage.RequireReplyAsync(caller, new(ReportServices.Endpoint, "any", "startJobs", new { count = jobs }));

        var watch = Stopwatch.StartNew();
        var sinceProgress = Stopwatch.StartNew();
        var queries = new List<QueryOutcome>();
        long completed = 0;
        long peakConnections = 0;
        while (completed < jobs && sinceProgress.Elapsed.TotalSeconds < StallSeconds && AreGood(queries))
        {
            for (var turn = 0; turn < QueriesPerRound && queries.Count(IsSlow) <= MaxSlowQueries; turn++)
            {
                queries.Add(await QueryAsync(caller, turn));
                await context.DelayAsync(0.1);
            }

            peakConnections = Math.Max(peakConnections, await stage.Backlog.Database.AskAsync(Connections) ?? 0);
            if (await stage.CountCompletedAsync(ReportServices.Job) is { } count && count > completed)
            {
                completed = count;
                sinceProgress.Restart();
            }
        }

        var errors = queries.Select(query => query.Error).OfType<string>().ToList();
        context.Promise(
            "no query of the endpoint fails", errors.Count == 0, $"{errors.Count} of {queries.Count} {errors.FirstOrDefault()}".TrimEnd());
        var slow = queries.Count(IsSlow);
        context.Promise($"at most {MaxSlowQueries} queries take more than {MaxQuerySeconds} s", slow <= MaxSlowQueries, $"{slow}");
        context.ReportFigure("slowest query", TimeSpan.FromSeconds(queries.Max(query => query.Seconds)));
        if (AreGood(queries))
        {
            await stage.Backlog.CheckInstancesAsync(ReportServices.Job, jobs);
        }

        stage.PromiseNoProcessEnded();
        context.ReportFigure("completed jobs", $"{completed} in {watch.Elapsed.TotalSeconds:0} s");
        context.ReportFigure("most connections to PostgreSQL", $"{peakConnections}");
    }

    private static bool IsSlow(QueryOutcome query) => query.Seconds > MaxQuerySeconds;

    private static bool AreGood(List<QueryOutcome> queries) =>
        queries.All(query => query.Error is null) && queries.Count(IsSlow) <= MaxSlowQueries;

    private static Call CreateQuery(int turn) => new(ReportServices.Endpoint, $"user-{turn}", "read", new { }) { Turn = turn };

    private static async Task<QueryOutcome> QueryAsync(RepeatingCaller caller, int turn)
    {
        var result = await caller.CallAsync(CreateQuery(turn) with { GiveUpAfter = TimeSpan.FromSeconds(20) });
        return result.IsReplied ? result.Read<QueryOutcome>() : new(result.Took.TotalSeconds, caller.FirstUnwanted ?? "no answer");
    }
}
