using System.Collections.Concurrent;
using System.Diagnostics;
using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>The spans of Npgsql in an application that traces its own commands.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresTracingTests(PostgresServer server) : StoreTest(new PostgresTestDatabase(server))
{
    [StoreFact]
    public Task Statements_OwnPool_AreTracedOnlyWithinATrace() => AssertTracedOnlyWithinATraceAsync(Database);

    [StoreFact]
    public async Task Statements_DataSourceOfTheApplication_AreTracedOnlyWithinATrace()
    {
        await using var source = NpgsqlDataSource.Create(((PostgresTestDatabase)Beside).ConnectionString);
        await using var database = new PostgresDatabase("", new PostgresAccess { DataSource = source });
        await database.OpenAsync(default);

        await AssertTracedOnlyWithinATraceAsync(database);
    }

    private static async Task AssertTracedOnlyWithinATraceAsync(IStateDatabase database)
    {
        var isThisTest = new AsyncLocal<bool> { Value = true };
        var spans = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Npgsql",

            // As OpenTelemetry's default sampler: record each root span, and follow the decision of a parent.
            Sample = (ref options) =>
                isThisTest.Value && (options.Parent == default || options.Parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded))
                    ? ActivitySamplingResult.AllDataAndRecorded
                    : ActivitySamplingResult.None,
            ActivityStarted = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);

        await database.Archive!.PingAsync(default);
        await database.Nodes!.ListAsync();
        await database.RemoveOldRepliesAsync(null);
        Assert.Empty(spans);

        using var request = new Activity("request") { ActivityTraceFlags = ActivityTraceFlags.Recorded };
        request.Start();
        await database.ReadAsync(Key("anna"));
        Assert.Equal(request.SpanId, Assert.Single(spans).ParentSpanId);
    }
}
