using System.Data.Common;

namespace Mesh.Storage.Queries;

/// <summary>The query for the <see cref="Backlog"/> of each service, in SQL that both databases accept.</summary>
/// <remarks>
/// The query finds the services through the indexes, and has a limit for each service, so that one service's backlog cannot hide
/// another's. Scheduled and leased jobs do not wait, but count toward the limit of the postponed messages.
/// </remarks>
internal static class BacklogSql
{
    /// <summary>Returns the query. It ends with the ID of the oldest message, and the times of the oldest reminder and delayed job.</summary>
    /// <param name="late">The parameter with the time before which reminders are late.</param>
    /// <param name="earliest">The parameter with <see cref="KeyWake.Earliest"/>.</param>
    /// <param name="now">The parameter with the current time.</param>
    /// <param name="limit">The number at which each count stops.</param>
    public static string Create(string late, string earliest, string now, int limit = Backlog.MaxCount)
    {
        // These stay separate, because SQLite would evaluate their union only for the first service.
        var ready = $"from ({Rows("seq, due", "mesh_message", RowSql.IsReady, "key, seq", limit)}) as few where due is null";
        var arrived = $"from ({Rows("due", "mesh_message", RowSql.IsNew, "key", limit)}) as few where due is null";
        var postponed = $"from ({Rows("seq, state, scheduled_for, due", "mesh_message", "due is not null", "due, key", limit)}) as few "
            + $"where (due <= {now} or state = 'retrying')";
        var isLate = $"wake between {earliest} and {late}";
        return $"""
            with recursive
              {Services("waiting", "mesh_message", RowSql.IsReady, "key")},
              {Services("arrived", "mesh_message", RowSql.IsNew, "key")},
              {Services("aside", "mesh_message", RowSql.IsSetAside, "key")},
              {Services("reminded", "mesh_state", "wake is not null", "wake")}
            select service,
              (select count(*) {ready}) + (select count(*) {postponed}) + (select count(*) {arrived}),
              (select count(*) from ({Rows("1", "mesh_message", RowSql.IsFailed, "key, seq", limit)}) as few),
              (select count(*) from ({Rows("1", "mesh_state", isLate, "wake, key", limit)}) as few),
              (select id from mesh_message
                where seq in ((select min(seq) {ready}), (select min(seq) {postponed} and scheduled_for is null))
                order by seq limit 1),
              ({Rows("wake", "mesh_state", isLate, "wake, key", 1)}),
              (select min(due) from ({Rows("scheduled_for, due", "mesh_message", $"due <= {now}", "due, key", limit)}) as few
                where scheduled_for is not null)
              from (select service from waiting union select service from arrived
                    union select service from aside union select service from reminded) as s
             where service is not null order by service
            """;
    }

    /// <summary>Reads a row. The caller reads the last three columns, because their types depend on the database.</summary>
    public static Backlog Read(DbDataReader row, Guid? oldestMessage, DateTimeOffset? oldestReminder, DateTimeOffset? oldestJob, DateTimeOffset now)
    {
        var waiting = Math.Min(row.GetInt64(1), Backlog.MaxCount);
        TimeSpan?[] ages = [MessageIds.GetAge(oldestMessage, now), now - oldestJob];
        return new(row.GetString(0), waiting, row.GetInt64(2), row.GetInt64(3))
        {
            MessageAge = waiting == 0 ? TimeSpan.Zero : ages.Max(),
            ReminderAge = now - (oldestReminder ?? now),
        };
    }

    /// <summary>Returns a recursive table of the services that have rows in an index. It reads one entry for each.</summary>
    public static string Services(string name, string table, string condition, string next) => $"""
        {name}(service) as (
            select (select service from {table} where {condition} order by service, {next} limit 1)
            union all
            select (select service from {table} where {condition} and service > {name}.service order by service, {next} limit 1)
              from {name} where service is not null)
        """;

    private static string Rows(string column, string table, string condition, string order, int limit) =>
        $"select {column} from {table} where service = s.service and {condition} order by {order} limit {limit}";
}
