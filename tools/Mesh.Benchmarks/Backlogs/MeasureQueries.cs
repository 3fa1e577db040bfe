using System.Diagnostics;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Outbox;
using Mesh.Benchmarks.Jobs;
using Mesh.Benchmarks.Processes;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.Benchmarks.Backlogs;

/// <summary>Sends messages that write a table, and then runs the application's queries at a fixed rate (an open loop).</summary>
/// <param name="Messages">The number of messages.</param>
/// <param name="Window">How long queries are started.</param>
internal sealed record MeasureQueries(int Messages, TimeSpan Window) : NodeCommand
{
    internal const int PerSecond = 20;

    internal override async Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation)
    {
        var application = (MessageBacklogNode)node;
        foreach (var numbers in Enumerable.Range(0, Messages).Chunk(10_000))
        {
            await application.SendMessagesAsync(numbers, CreateBacklog.JobMilliseconds);
        }

        var handled = JobCounter.Count;
        var watch = Stopwatch.StartNew();
        var queries = new List<Task<QuerySample>>();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1) / PerSecond);
        do
        {
            queries.Add(QueryAsync(application.Services, cancellation));
        }
        while (await timer.WaitForNextTickAsync(cancellation) && watch.Elapsed < Window);

        var messagesPerSecond = (JobCounter.Count - handled) / watch.Elapsed.TotalSeconds;
        var left = Messages - JobCounter.Count;
        return new QueryFigures(await Task.WhenAll(queries), messagesPerSecond, left, JobCounter.TakeCounts().MaxRunning);
    }

    private static async Task<QuerySample> QueryAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        await using var scope = services.CreateAsyncScope();
        var database = scope.ServiceProvider.GetRequiredService<OrdersDb>().Database;
        var watch = Stopwatch.StartNew();
        try
        {
            await database.OpenConnectionAsync(cancellationToken);
            var opened = watch.Elapsed;
            await database.ExecuteSqlRawAsync("select * from orders limit 1", cancellationToken);
            return new(opened, watch.Elapsed, HasFailed: false);
        }
        catch (Exception exception) when (exception is NpgsqlException || exception.InnerException is NpgsqlException)
        {
            return new(watch.Elapsed, watch.Elapsed, HasFailed: true);
        }
    }
}

/// <summary>One query of the application.</summary>
/// <param name="OpenTime">The time until the query had a connection, or failed.</param>
/// <param name="TotalTime">The time until the query ended.</param>
/// <param name="HasFailed">Whether the query failed.</param>
internal sealed record QuerySample(TimeSpan OpenTime, TimeSpan TotalTime, bool HasFailed);

/// <summary>The answer to <see cref="MeasureQueries"/>.</summary>
/// <param name="Queries">All queries.</param>
/// <param name="MessagesPerSecond">The messages whose methods ended in a second.</param>
/// <param name="MessagesLeft">The backlog when the last query had started.</param>
/// <param name="MaxConnections">The most methods that held a connection at a time.</param>
internal sealed record QueryFigures(QuerySample[] Queries, double MessagesPerSecond, int MessagesLeft, int MaxConnections) : NodeAnswer;
