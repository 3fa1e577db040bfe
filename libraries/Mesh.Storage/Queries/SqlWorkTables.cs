using System.Data.Common;

namespace Mesh.Storage.Queries;

/// <summary>The statements of <see cref="IWorkTables"/>, in SQL that both databases accept. Parameters start at <c>$1</c>.</summary>
internal abstract class SqlWorkTables : IWorkTables
{
    private const string Places = "select key, seq, due from mesh_message where service = $1";

    /// <summary>Whether a failed row must be admitted again before it runs.</summary>
    private const string NeedsAdmission = "kind = 'cancellation' or (refused and (kind = 'job' or name is not null))";

    /// <summary>The statement of <see cref="MessageChange.RetryParked"/>, without its condition.</summary>
    public const string Retry = $"""
        update mesh_message
           set state = case when {NeedsAdmission} then 'new' else 'queued' end, due = case when {NeedsAdmission} then scheduled_for end,
               failures = 0, crashes = 0, refused = false
        """;

    /// <summary>The index of the new rows orders only their keys, so the subquery limits the rows to sort.</summary>
    private const string FindReady = $"""
        select * from ({Places} and {RowSql.IsReady} and due is null and (key, seq) > ($2, $3) order by key, seq limit $4) as ready
        union all
        {Places} and {RowSql.IsNew} and due is null and (key > $2 or seq > $3) and key between $2 and coalesce(
          (select max(key) from ({Places} and {RowSql.IsNew} and due is null and key > $2 order by key limit $4) as few), $2)
        """;

    /// <summary>Each search has its limit before its filter, so that rows of another count cannot make the search long.</summary>
    private string Count => $"""
        select q.n, l.scheduled, (select count(*) from ({SelectLeased("0")}) as few), l.retrying,
               (select count(*) from {Rows(RowSql.IsFailed, "key, seq")}),
               (select id from mesh_message where seq = q.oldest), q.earliest, case when l.n = $3 then l.latest end,
               (select id from mesh_message where seq = l.oldest)
          from (select count(*) as n, min(case when scheduled_for is null and seq not in ({RunningNumbers}) then seq end) as oldest,
                       min(case when scheduled_for is not null and seq not in ({RunningNumbers}) then due end) as earliest
                  from (select * from {Rows(RowSql.IsReady, "key, seq")} where due is null
                        union all select * from {Rows(RowSql.IsNew, "key")} where due is null
                        union all select * from {Rows("due <= $2", "due, key")} where lane <> 'leased') as queued) as q,
               (select count(*) as n, count(case when lane not in ('leased', 'retrying') then 1 end) as scheduled,
                       count(case when lane = 'retrying' then 1 end) as retrying, max(due) as latest,
                       min(case when lane = 'retrying' and scheduled_for is null then seq end) as oldest
                  from {Rows("due > $2", "due, key")}) as l
        """;

    /// <summary>The condition that <c>seq</c> is among the numbers in <c>$1</c>.</summary>
    protected abstract string IsAmongNumbers { get; }

    /// <summary>A query for the numbers in <c>$4</c>. The database hashes its result, but would search an array for each row.</summary>
    protected abstract string RunningNumbers { get; }

    public Task<IReadOnlyList<string>> ListServicesAsync() => QueryAsync(
        $"""
        with recursive
          {ScanServices("waiting", "mesh_message", RowSql.IsReady, "key")},
          {ScanServices("arrived", "mesh_message", RowSql.IsNew, "key")},
          {ScanServices("aside", "mesh_message", RowSql.IsSetAside, "key")}
        select service from (select service from waiting union select service from arrived union select service from aside) as s
         where service is not null
        """,
        [],
        row => row.GetString(0));

    public async Task<MessageCounts> CountAsync(string service, DateTimeOffset now, int limit, params long[] running)
    {
        var rows = await QueryAsync(
            Count,
            [service, now, (long)limit, running],
            row => new MessageCounts(Math.Min(row.GetInt64(0), limit), row.GetInt64(1), row.GetInt64(2), row.GetInt64(3), row.GetInt64(4))
            {
                OldestId = ReadId(row, 5),
                OldestRetryingId = ReadId(row, 8),
                OldestDelayedDue = row.IsDBNull(6) ? null : ReadTime(row, 6),
                CountedUntil = row.IsDBNull(7) ? null : ReadTime(row, 7),
            }).ConfigureAwait(false);
        return rows[0];
    }

    public Task<IReadOnlyList<MessagePlace>> FindReadyAsync(string service, string key, long number, int limit) => QueryAsync(
        $"select * from ({FindReady} limit {int.MaxValue}) as places order by key, seq limit $4", [service, key, number, (long)limit], ReadPlace);

    public Task<IReadOnlyList<MessagePlace>> FindParkedAsync(string service, string from, int limit) =>
        QueryAsync($"{Places} and {RowSql.IsFailed} and key >= $2 order by key, seq limit $3", [service, from, (long)limit], ReadPlace);

    public Task<IReadOnlyList<MessagePlace>> FindPostponedAsync(string service, DuePlace from, DateTimeOffset until, int limit) =>
        QueryAsync(
            $"{Places} and (due, key) >= ($2, $3) and due <= $4 order by due, key limit $5",
            [service, from.Due, from.Key, until, (long)limit],
            ReadPlace);

    public Task<IReadOnlyList<MessagePlace>> FindLeasedAsync(string service, long after, int limit) =>
        QueryAsync(SelectLeased("$2"), [service, after, (long)limit], ReadPlace);

    public Task<IReadOnlyList<MessagePlace>> FindSetAsideAsync(DurableKey key) => QueryAsync(
        RowSql.SelectAll("key, seq, due", "service = $1 and key = $2 and case when due is null then state = 'failed' else true end"),
        [key.Service, key.Key],
        ReadPlace);

    public Task<IReadOnlyList<string>> FindRoutedKeysAsync(string service) => QueryAsync(
        $"select distinct key from ({RowSql.SelectAll("key", "service = $1 and routed and state <> 'failed'")}) as routed_rows",
        [service],
        row => row.GetString(0));

    public abstract Task<IReadOnlyList<MessageItem>> ReadAsync(long[] numbers);

    /// <remarks>The <c>case</c> leaves the planner only the primary key.</remarks>
    public Task<int> ChangeAsync(string service, MessageChange change, long[] numbers, DateTimeOffset now)
    {
        const string Delete = "delete from mesh_message", IsParked = "state = 'failed'", IsPostponed = "due > $3 and state <> 'running'";
        const string IsDue = "state <> 'failed' and (due is null or due <= $3)";
        var (statement, condition) = change switch
        {
            MessageChange.RetryParked => (Retry, IsParked),
            MessageChange.RunPostponed => ("update mesh_message set due = $3", IsPostponed),
            MessageChange.DeleteParked => (Delete, IsParked),
            MessageChange.DeletePostponed => (Delete, IsPostponed),
            MessageChange.DeleteQueued => (Delete, $"{IsDue} and state <> 'running'"),
            MessageChange.DeleteBlocked => (Delete, IsDue),
            _ => throw new ArgumentOutOfRangeException(nameof(change)),
        };
        return ExecuteAsync(
            $"{statement} where {IsAmongNumbers} and case when service = $2 and lease_until is null then {condition} end", [numbers, service, now]);
    }

    public Task<IReadOnlyList<ReminderRow>> ReadRemindersAsync(string service, DuePlace from, int limit) => QueryAsync(
        """
        select wake, key, reminders from mesh_state
         where service = $1 and wake is not null and (wake, key) >= ($2, $3) order by wake, key limit $4
        """,
        [service, from.Due, from.Key, (long)limit],
        row => new ReminderRow(new(ReadTime(row, 0), row.GetString(1)), row.IsDBNull(2) ? null : row.GetFieldValue<byte[]>(2)));

    public Task<IReadOnlyList<string>> ListServicesWithWakesAsync() => QueryAsync(
        $"with recursive {ScanServices("woken", "mesh_state", "wake is not null", "wake")} select service from woken where service is not null",
        [],
        row => row.GetString(0));

    public async Task<long> CountWakesAsync(string service, DuePlace from, DateTimeOffset until, int limit)
    {
        var rows = await QueryAsync(
            """
            select count(*) from (
              select 1 from mesh_state
               where service = $1 and wake is not null and (wake, key) >= ($2, $3) and wake <= $4 order by wake, key limit $5) as few
            """,
            [service, from.Due, from.Key, until, (long)limit],
            row => row.GetInt64(0)).ConfigureAwait(false);
        return rows[0];
    }

    protected abstract Task<IReadOnlyList<T>> QueryAsync<T>(string sql, object[] values, Func<DbDataReader, T> read);

    /// <summary>Runs a durable change once, and returns the number of changed rows.</summary>
    protected abstract Task<int> ExecuteAsync(string sql, object[] values);

    protected abstract DateTimeOffset ReadTime(DbDataReader row, int column);

    protected abstract Guid? ReadId(DbDataReader row, int column);

    /// <remarks>With <c>service = $1</c>, the primary key would also have this order.</remarks>
    private static string SelectLeased(string after) =>
        $"select key, seq, due from mesh_message where (service, seq) > ($1, {after}) and service <= $1 and {RowSql.IsLeased} "
        + "and state <> 'new' order by service, seq limit $3";

    private static string Rows(string condition, string order) =>
        $"(select seq, lane, due, scheduled_for from mesh_message where service = $1 and {condition} order by {order} limit $3) as few";

    /// <summary>Returns a recursive table of the services that have rows in an index. This loose index scan reads one entry for each.</summary>
    private static string ScanServices(string name, string table, string condition, string next) => $"""
        {name}(service) as (
            select (select service from {table} where {condition} order by service, {next} limit 1)
            union all
            select (select service from {table} where {condition} and service > {name}.service order by service, {next} limit 1)
              from {name} where service is not null)
        """;

    private MessagePlace ReadPlace(DbDataReader row) => new(row.GetString(0), row.GetInt64(1), row.IsDBNull(2) ? null : ReadTime(row, 2));
}
