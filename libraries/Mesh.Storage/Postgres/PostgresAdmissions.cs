using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The statements that find, list and admit new rows in PostgreSQL.</summary>
internal static class PostgresAdmissions
{
    /// <summary>Goes from key to key in the index, however many new rows each key has.</summary>
    public static readonly string FindNew = $"""
        with recursive found as (
          (select key, 1 as n from mesh_message where service = $1 and key >= $2 and {RowSql.IsNew} order by key limit 1)
          union all
          select next.key, found.n + 1
            from found cross join lateral (
              select key from mesh_message where service = $1 and key > found.key and {RowSql.IsNew} order by key limit 1) as next
           where found.n < {IJobTables.PageSize}
        )
        select key from found
        """;

    /// <summary>Each search returns only numbers, so a row that several searches find is read once.</summary>
    /// <remarks>See <see cref="PostgresMailboxes.Take"/> for the pair.</remarks>
    public static readonly string List = $"""
        select m.*, k.n from unnest($1, $2, $3) with ordinality as k(service, key, due_by, n) cross join lateral (
          with arrived as materialized (
            select seq, kind, method, name from mesh_message where {IsOfKey} and {RowSql.IsNew}
             order by {PostgresMessageSchema.NewOrder} limit {RowListing.MaxNew}
          )
          select {PostgresRows.ColumnsWithoutArgs} from mesh_message where seq = any (array(
            select seq from arrived
            union all
            {SelectAdmitted("kind = 'job'")}
            union all
            select unnest(array(select seq from mesh_message
                                 where service = k.service and name = a.name and {RowSql.MessageKey} = k.key and {RowSql.IsNamed}))
              from (select distinct name from arrived where name is not null) as a
            union all
            (select seq from mesh_message where {IsOfKey} and lane = 'scheduled' and (due, 0) <= (k.due_by, 0) and kind = 'message'
              order by due, seq limit {RowListing.MaxDue})
            union all
            select seq from ({SelectAdmitted("kind = 'message' and scheduled_for is not null")}) as delayed
             where exists (select from arrived where kind = 'cancellation' and name is null and method <> '{CancellationMethods.Job}')))
        ) as m
        """;

    /// <summary>A crash of the server undoes the admission together with all later writes, and the new rows are then admitted again.</summary>
    public static readonly string Admit = CreateAdmit($"{PostgresStatements.Unsynced},", source: "unsynced,", records: "");

    /// <summary>An application can read a record, so this statement waits for the disk.</summary>
    public static readonly string AdmitWithRecords = CreateAdmit("with", source: "", JobRecordCommit.GetSql(first: 16, "e.n not in (select n from lost)"));

    private const string IsOfKey = "service = k.service and key = k.key";

    /// <inheritdoc cref="IJobTables.ListAsync"/>
    public static SqlStatement<IReadOnlyList<IReadOnlyList<StoredMessage>>> CreateList(IReadOnlyList<RowListing> keys) => new(
        List,
        parameters =>
        {
            CommitArrays.Add(parameters, NpgsqlDbType.Text, keys, listing => listing.Key.Service);
            CommitArrays.Add(parameters, NpgsqlDbType.Text, keys, listing => listing.Key.Key);
            CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, keys, listing => listing.DueBy?.UtcDateTime);
        },
        rows => PostgresRows.ReadListsAsync(rows, keys.Count));

    /// <inheritdoc cref="IJobTables.AdmitAsync"/>
    public static SqlStatement<IReadOnlyList<bool>> CreateAdmit(IReadOnlyList<Admission> admissions)
    {
        var hasRecords = admissions.Any(admission => admission.Record is not null);
        return new(
            hasRecords ? AdmitWithRecords : Admit,
            parameters =>
            {
                var changes = CommitArrays.Flatten(admissions, admission => admission.Changes);
                CommitArrays.Add(parameters, NpgsqlDbType.Bigint, changes, one => one.Place);
                CommitArrays.Add(parameters, NpgsqlDbType.Text, changes, one => admissions[(int)one.Place - 1].Key.Service);
                CommitArrays.Add(parameters, NpgsqlDbType.Text, changes, one => admissions[(int)one.Place - 1].Key.Key);
                CommitArrays.Add(parameters, NpgsqlDbType.Bigint, changes, one => one.Item.Row.Seq);
                CommitArrays.Add(parameters, NpgsqlDbType.Uuid, changes, one => one.Item.Row.Id);
                CommitArrays.Add(parameters, NpgsqlDbType.Text, changes, one => RowSql.ToText(one.Item.Expected));
                CommitArrays.Add(parameters, NpgsqlDbType.Boolean, changes, one => one.Item.MovesToEnd);
                PostgresRows.AddUpdates(parameters, changes.ConvertAll(one => one.Item.Update));
                if (hasRecords)
                {
                    JobRecordCommit.AddParameters(parameters, [.. admissions.Select(admission => (admission.Key, admission.Record))]);
                }
            },
            async rows => [.. (await PostgresDatabase.ReadPlacesAsync(rows, admissions.Count).ConfigureAwait(false)).Select(isLost => !isLost)]);
    }

    private static string SelectAdmitted(string condition) => $"""
        select seq from mesh_message where {IsOfKey} and {RowSql.IsReady} and {condition}
        union all select seq from mesh_message where {IsOfKey} and {RowSql.IsSetAside} and {condition}
        """;

    /// <summary>Locks all rows first, and returns the positions of the admissions that lack a row. A change without a state is a deletion.</summary>
    private static string CreateAdmit(string start, string source, string records) => $"""
        {start} changes as materialized (
          select i.*, (select true from mesh_message m
                        where m.seq = i.seq and m.id is not distinct from i.id and m.service = i.service and m.key = i.key
                          and m.state = i.expected and (m.lease_until is null or m.state = 'new') for update skip locked) as is_locked
            from {source} unnest({PostgresRows.ListParameters(1, 15)}) as i(n, service, key, seq, id, expected, moves, {PostgresRows.UpdateColumns})
        ), lost as materialized (
          select n from changes where is_locked is null
        ), won as materialized (
          select * from changes where n not in (select n from lost)
        ), deleted as (
          delete from mesh_message where seq = any (array(select seq from won where state is null))
        ), changed as (
          update mesh_message m set {PostgresRows.SetColumns}
            from won i where m.seq = any (array[i.seq]) and i.state is not null and not i.moves
        ), moved as (
          update mesh_message m set seq = default, {PostgresRows.SetColumns}
            from won i where m.seq = any (array[i.seq]) and i.state is not null and i.moves
        )
        {records}
        select n from lost
        """;
}
