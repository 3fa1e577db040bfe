using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary><c>state indexes</c>: the indexes in the store, and whether queries can use them.</summary>
internal static class StateIndexesCommand
{
    public static CommandDefinition Definition { get; } = new(
        "indexes",
        "Lists the indexes of services, and shows whether they are complete.",
        [StoreAccess.Service("show only the indexes of this service") with { Mandatory = false }],
        Run);

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var indexes = await context.UseStoreAsync(async store =>
            store.CollectionTablesError is null ? await store.Indexes.Tables.ListAsync(context.Arguments.Value("service")) : []);
        yield return new(
            new JsonObject { ["indexes"] = new JsonArray([.. indexes.Select(ToDocument)]) },
            indexes.Count == 0
                ? [Output.LineOf("There is no index. Add [Indexed] to a member of a service's state.")]
                : [.. Output.Table([new("SERVICE"), new("MEMBER"), new("TYPE"), new("LAST DECLARED (UTC)"), new("STATUS")], indexes.Select(ToRow))]);
    }

    private static JsonObject ToDocument(IndexStatus index) => new()
    {
        ["service"] = index.Service,
        ["member"] = index.Definition.Member,
        ["type"] = index.Definition.Encoding,
        ["isComplete"] = index.IsComplete,
        ["scannedThrough"] = IndexSummary.GetLastScannedKey(index),
        ["firstWaitingKey"] = index.FirstBacklogKey,
        ["lastDeclaredAt"] = index.UsedAt,
    };

    private static ImmutableArray<OutputSpan> ToRow(IndexStatus index) =>
    [
        index.Service,
        index.Definition.Member,
        index.Definition.Encoding,
        StoredKeyOutput.TimeOf(index.UsedAt),
        IndexSummary.DescribeStatus(index),
    ];
}
