
namespace Mesh.Storage.Sqlite;

/// <summary>Lists and admits the rows of one key in SQLite, in the caller's transaction.</summary>
internal static class SqliteAdmissions
{
    /// <summary>Each search names its own index. The parameters are the service, the key, and <see cref="RowListing.DueBy"/>.</summary>
    private static readonly string ListRows = $"""
        with added as materialized (
          select seq, kind, method, name from mesh_message where service = $0 and key = $1 and {RowSql.IsNew} order by seq limit {RowListing.MaxNew})
        select {SqliteMailboxes.ColumnsWithoutArguments} from mesh_message where seq in (
          select seq from added
          union all select seq from mesh_message where service = $0 and key = $1 and {RowSql.IsReady} and kind = 'job'
          union all select seq from mesh_message where service = $0 and key = $1 and {RowSql.IsSetAside} and kind = 'job'
          union all select seq from mesh_message
           where service = $0 and name in (select name from added) and {RowSql.MessageKey} = $1 and {RowSql.IsNamed}
          union all select seq from (select seq from mesh_message
           where service = $0 and key = $1 and {RowSql.IsSetAside} and lane = 'scheduled' and due <= $2 and kind = 'message'
           order by due, seq limit {RowListing.MaxDue})
          union all {SelectDelayed(RowSql.IsReady)}
          union all {SelectDelayed(RowSql.IsSetAside)})
         order by seq
        """;

    /// <summary>The table's counter must see the new number, so the row is inserted again instead of updated.</summary>
    private static readonly string CopyToEnd =
        $"insert into mesh_message ({RowSql.Columns}) select null{RowSql.Columns["seq".Length..]} from mesh_message where seq = $0";

    /// <inheritdoc cref="IJobTables.ListAsync"/>
    public static List<StoredMessage> List(SqliteSession session, RowListing listing) =>
        session.All(ListRows, SqliteMailboxes.ReadMessage, listing.Key.Service, listing.Key.Key, listing.DueBy?.ToUnixTimeMilliseconds());

    /// <summary>Stores an admission. Returns false, and stores nothing, if one of its rows is not as expected.</summary>
    public static bool TryAdmit(SqliteSession session, Admission admission)
    {
        if (!admission.Changes.All(change => IsAsExpected(session, admission.Key, change)))
        {
            return false;
        }

        foreach (var change in admission.Changes)
        {
            if (change.Update is { } update)
            {
                SqliteMailboxes.Update(session, admission.Key, change.Row, update);
                if (!change.MovesToEnd)
                {
                    continue;
                }

                session.Execute(CopyToEnd, change.Row.Seq);
            }

            session.Execute("delete from mesh_message where seq = $0", change.Row.Seq);
        }

        SqliteJobs.Record(session, admission.Key, admission.Record);
        return true;
    }

    private static bool IsAsExpected(SqliteSession session, DurableKey key, AdmissionChange change) => session.First(
        $"select state = $4 and (lease_until is null or state = 'new') from mesh_message where {SqliteStatements.MessageCondition}",
        row => row.GetBoolean(0),
        change.Row.Seq, SqliteReplies.Bytes(change.Row.Id), key.Service, key.Key, RowSql.ToText(change.Expected));

    /// <summary>The cross join fixes the order of the tables, so that the messages are read only if a cancellation needs them.</summary>
    private static string SelectDelayed(string lane) => $"""
        select seq from (select 1 from added where kind = 'cancellation' and name is null and method <> '{CancellationMethods.Job}' limit 1)
         cross join mesh_message where service = $0 and key = $1 and {lane} and kind = 'message' and scheduled_for is not null
        """;
}
