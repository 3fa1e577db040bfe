using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Storage;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>state backlog</c>: how much work waits, and for how long.</summary>
internal static class StateBacklogCommand
{
    public static CommandDefinition Definition { get; } = new(
        "backlog",
        "Shows how much background work waits in the cluster, and for how long.",
        [],
        context => RunAsync(context).ExplainFailuresAsync());

    private static async IAsyncEnumerable<Output> RunAsync(CommandContext context)
    {
        StoreAccess.GetStore(context);
        var counts = context.Services.GetRequiredService<WorkCountCache>();
        var services = await counts.Services.CountAsync(context.Cancellation);
        var (workflows, errors) = await counts.Workflows.CountAsync(context.Cancellation);
        var tables = BacklogTable.Create(services, workflows);
        yield return new(
            new JsonObject
            {
                ["services"] = new JsonArray([.. services.Select(CreateDocument)]),
                ["workflows"] = new JsonArray([.. workflows.Select(workflow => CreateDocument(workflow.Key, workflow.Value))]),
            },
            tables.IsEmpty && errors.Count == 0 ? [Output.LineOf("No work is waiting.")] : [.. tables.SelectMany(Format).Skip(1)]);
        if (errors.Count > 0)
        {
            throw new CommandFailedException(string.Join('\n', errors));
        }
    }

    /// <summary>Returns an empty line and the table.</summary>
    private static IEnumerable<OutputPart> Format(BacklogTable table) => Output.Table(
        [.. table.Columns.Select((column, index) => new OutputColumn(column.ToUpperInvariant(), ToTheRight: index > 0))],
        table.Rows.Select(row => row.Select(cell => new OutputSpan(cell)).ToImmutableArray())).Prepend(Output.LineOf(""));

    private static JsonObject CreateDocument(Backlog backlog) => new()
    {
        ["service"] = backlog.Service,
        ["waiting"] = CreateDocument(backlog.Waiting, backlog.MessageAge),
        ["parked"] = backlog.Parked,
        ["lateReminders"] = CreateDocument(backlog.Late, backlog.ReminderAge),
    };

    private static JsonObject CreateDocument(string service, WorkflowBacklog backlog) => new()
    {
        ["service"] = service,
        ["scheduled"] = backlog.Scheduled,
        ["queuedForWorker"] = CreateDocument(backlog.ForWorker.Count, backlog.ForWorker.Age),
        ["queuedForLimit"] = CreateDocument(backlog.ForLimit.Count, backlog.ForLimit.Age),
        ["running"] = backlog.Running,
    };

    private static JsonObject CreateDocument(long count, TimeSpan? age) =>
        new() { ["count"] = count, ["ageSeconds"] = (long?)age?.TotalSeconds };
}
