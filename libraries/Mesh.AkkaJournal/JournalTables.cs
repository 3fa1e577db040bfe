using System.Text.Json;
using Akka.Persistence.Sql.Config;
using Akka.Persistence.Sql.Journal.Types;
using Mesh.Storage;

namespace Mesh.AkkaJournal;

/// <summary>The SQL for the tables of one journal.</summary>
/// <remarks>
/// Rows take their <c>ordering</c> in the statement that commits them, and only if the key's commit succeeds. A slow method or a lost claim
/// therefore leaves no gap, which would delay the projections or make them skip events.
/// </remarks>
internal sealed record JournalTables : IRowWriter
{
    /// <summary>The <see cref="HighestSequenceNumber"/> of an unused persistence ID. An actor without events saves its snapshots under 0.</summary>
    public const long Nothing = -1;

    /// <summary>How far back the first append after an actor's events looks for a writer that has returned.</summary>
    private const int CheckedEvents = 10_000;

    private readonly string _laterEvents;
    private readonly string _insertEvents;
    private readonly string _returning;
    private readonly string? _insertTags;
    private readonly string _chooseWriter = "null";

    /// <param name="config">The plugin's settings.</param>
    /// <param name="schema">The schema in which the plugin's connections find the tables, quoted.</param>
    /// <param name="lastSnapshot">An expression for the sequence number of the last snapshot of <c>$1</c>.</param>
    public JournalTables(JournalConfig config, string schema, string lastSnapshot)
    {
        var (tables, columns) = (config.TableConfig, config.TableConfig.EventJournalTable.ColumnNames);
        Journal = $"{schema}.{Quote(tables.EventJournalTable.Name)}";
        var (id, number) = (Quote(columns.PersistenceId), Quote(columns.SequenceNumber));

        // Only the unique index can answer a comparison of rows. Otherwise, the planner may choose the index of the sequence numbers.
        _laterEvents = $"from {Journal} j where (j.{id}, j.{number}) between (e.id, e.number) and (e.id, {long.MaxValue})";

        var newestFirst = $"{_laterEvents} order by j.{id} desc, j.{number} desc";

        // The plugin keeps the last deleted event as a marked row. Older plugins have moved its number into the metadata table instead.
        var metadata = tables.MetadataTable.ColumnNames;
        var deletedTo = config.DaoConfig.SqlCommonCompatibilityMode
            ? $"(select max({Quote(metadata.SequenceNumber)}) from {schema}.{Quote(tables.MetadataTable.Name)} where {Quote(metadata.PersistenceId)} = $1)"
            : "null";
        var lastEvent = $"(select (select j.{number} {newestFirst} limit 1) from (select $1, 0::bigint) as e(id, number))";
        HighestSequenceNumber = FormattableString.Invariant($"greatest({Nothing}::bigint, {deletedTo}, {lastEvent}, {lastSnapshot})");

        var (names, values) = ($"{id}, {number}, {Quote(columns.Created, columns.Message, columns.Manifest, columns.Identifier, columns.Deleted)}",
            "id, number, created, message, manifest, serializer, false");
        if (tables.EventJournalTable.UseWriterUuidColumn)
        {
            (names, values) = ($"{names}, {Quote(columns.WriterUuid)}", $"{values}, (select w.writer from writers w where w.n = e.n)");

            // A recovery discards the events of a writer that returns after another writer. Mesh therefore continues under the last writer's
            // ID, so that an actor which writes again loses nothing. If that writer has itself returned, Mesh takes a new ID.
            var history = $"select j.{number} as number, j.{Quote(columns.WriterUuid)} as writer {newestFirst}";
            _chooseWriter = $"""
                coalesce((select l.writer from ({history} limit 1) l where case when e.writer is null then true else (
                  select min(number) filter (where h.writer = l.writer) < max(number) filter (where h.writer is distinct from l.writer)
                    from ({history} limit {CheckedEvents}) h) is not true end), e.writer)
                """;
        }

        if (config.PluginConfig.TagMode != TagMode.TagTable)
        {
            (names, values) = ($"{names}, {Quote(columns.Tags)}", $"{values}, csv");
        }

        (_insertEvents, _returning) = ($"insert into {Journal} ({names}) select {values}", Quote(columns.Ordering));
        var tags = tables.TagTable.ColumnNames;
        _insertTags = config.PluginConfig.TagMode == TagMode.Csv
            ? null
            : $"insert into {schema}.{Quote(tables.TagTable.Name)} ({Quote(tags.OrderingId, tags.Tag, tags.PersistenceId, tags.SequenceNumber)})";
    }

    /// <summary>The table of the events with its schema, quoted.</summary>
    public string Journal { get; }

    /// <summary>An expression for the highest sequence number of the persistence ID <c>$1</c>, including deleted events and snapshots.</summary>
    public string HighestSequenceNumber { get; }

    public int ParameterCount => 10;

    /// <summary>The plugin quotes each name that needs it, so names keep their case.</summary>
    public static string Quote(params string[] names) =>
        string.Join(", ", names.Select(name => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\""));

    public string GetConflicts(int first) =>
        $"select e.n from unnest(${first}, ${first + 1}, ${first + 2}) as e(n, id, number) where (select true {_laterEvents} limit 1)";

    public string GetSql(int first)
    {
        var parameters = string.Join(", ", Enumerable.Range(first, ParameterCount).Select(number => $"${number}"));
        var events = $"""
            , events_{first} as materialized (
              select *, row_number() over (order by nth) as place
                from unnest({parameters}) with ordinality as e(n, id, number, created, message, manifest, serializer, writer, csv, tags, nth)
               where e.n = any (array(select n from won))
            ), appended_{first} as (
              with writers as materialized (
                select e.n, {_chooseWriter} as writer
                  from (select distinct on (n) n, id, 0::bigint as number, writer from events_{first} order by n, place) e)
              {_insertEvents} from events_{first} e order by place returning {_returning} as ordering
            )
            """;

        // The orderings ascend with the places. A join would be a nested loop under Mesh's settings, and take quadratic time.
        return _insertTags is null ? events : $"""
            {events}, tagged_{first} as (
              {_insertTags}
              select (array(select ordering from appended_{first} order by ordering))[e.place], t.tag, e.id, e.number
                from events_{first} e, json_array_elements_text(e.tags::json) as t(tag)
            )
            """;
    }

    public Array[] GetParameters(IReadOnlyList<(long Place, AddedRow Row)> rows)
    {
        var events = rows.Select(one => ((EventRow)one.Row).Event).ToArray();
        return
        [
            rows.Select(one => one.Place).ToArray(),
            Array.ConvertAll(events, row => row.PersistenceId),
            Array.ConvertAll(events, row => row.SequenceNumber),
            Array.ConvertAll(events, row => row.Timestamp),
            Array.ConvertAll(events, row => row.Message),
            Array.ConvertAll(events, row => row.Manifest),
            Array.ConvertAll(events, row => row.Identifier!.Value),
            Array.ConvertAll(events, row => row.WriterUuid),
            Array.ConvertAll(events, row => row.Tags),
            Array.ConvertAll(events, row => JsonSerializer.Serialize(row.TagArray)),
        ];
    }

    internal sealed record EventRow(IRowWriter Writer, JournalRow Event) : AddedRow(Writer, Event.Message.Length);
}
