using System.Collections.Concurrent;
using System.Diagnostics;
using Mesh.Faults.Services;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>More workflows fall due at once than fit into the memory of their node.</summary>
internal static class DueWorkflowScenarios
{
    /// <summary>The memory limit of the manifests in <c>deploy/kubernetes</c>.</summary>
    private const int Mebibytes = 512;

    private const string Service = BacklogServices.Sleeper;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    internal static Scenario[] All { get; } =
        [new("62", $"workflows fall due at once in a container of {Mebibytes} MiB", Tier.Night, Needs.Postgres | Needs.Docker, RunAsync)];

    private static async Task RunAsync(ScenarioContext context)
    {
        var instances = context.Size ?? context.FullOrShort(200_000, 5_000);
        var stage = await BacklogStage.StartAsync(context, mebibytes: Mebibytes);
        var node = stage.Cluster[1];
        using var caller = new RepeatingCaller([node.Address.Gateway]);
        await caller.CallAsync(new(Service, "original", "start", new { input = 0 }));
        await stage.Database.FillAsync(CreateCopyStatements(instances));

        var watch = Stopwatch.StartNew();
        var results = new ConcurrentQueue<CallResult>();
        var callers = context.DisposeAtEnd(new ClosedLoop(callers: 2, TimeSpan.FromMilliseconds(100), async (_, key) => results.Enqueue(
            await caller.CallAsync(new(BacklogServices.Receiver, key, "receive", new { number = 0 }) { GiveUpAfter = CallTimeout }))));
        callers.Start(context.Seed);
        try
        {
            await stage.WaitForCountAsync("unfinished instances", BacklogStage.CountInstances(Service, "Running"), maximum: 1);
            context.ReportFigure("time until the last instance or the node has ended", watch.Elapsed);
        }
        finally
        {
            await callers.EndAsync();
            context.Promise(
                "the node survives",
                node.IsRunning,
                node.IsRunning ? $"peak resident memory {stage.Container!.ReadPeakMebibytes()} MiB" : $"exit code {node.ExitCode}");
            CheckCalls(context, results, caller.FirstUnwanted);
        }

        await stage.CheckInstancesAsync(Service, instances);
    }

    private static void CheckCalls(ScenarioContext context, ConcurrentQueue<CallResult> results, string? firstError)
    {
        var answered = results.Count(result => result.IsReplied);
        context.Promise("each call is answered", answered == results.Count, $"{answered:N0} of {results.Count:N0} {firstError}".TrimEnd());
        var times = results.Select(result => result.Took).Order().ToArray();
        context.ReportFigure("median time of a call, whose method takes 200 ms", times[times.Length / 2]);
        context.ReportFigure("slowest call", times[^1]);
    }

    /// <summary>Copies the sleeping instance. Each copy has its own IDs, and is due. The original keeps sleeping.</summary>
    private static string CreateCopyStatements(int copies) => $"""
        set local session_replication_role = replica; -- no triggers, because the index entries are copied too
        insert into mesh_collection (service, key, name, id, size)
          select service, number, name, md5(name || number)::uuid, size
          from mesh_collection, generate_series(1, {copies}) number where key = 'original';
        insert into mesh_entry (collection, entry, value)
          select md5(name || number)::uuid, entry, value
          from mesh_collection join mesh_entry on collection = id, generate_series(1, {copies}) number where key = 'original';
        insert into mesh_index_entry (key, index_id, value)
          select number, index_id, value from mesh_index_entry, generate_series(1, {copies}) number where key = 'original';
        with original as materialized (
          select *, substring(state::text from '"id":"(\w+)"') as instance_id, reminders->'wake'->>'id' as reminder_id,
                 reminders->'wake'->>'due' as old_due, state->>'startedAt' as new_due
          from mesh_state where key = 'original')
        insert into mesh_state (service, key, claim, version, shape, state, reminders, wake)
          select service, number, claim, version, shape,
                 replace(replace(state::text, old_due, new_due), instance_id, md5('instance' || number))::json,
                 replace(replace(reminders::text, old_due, new_due), reminder_id, md5('reminder' || number)::uuid::text)::json,
                 new_due::timestamptz
          from original, generate_series(1, {copies}) number
        """;
}
