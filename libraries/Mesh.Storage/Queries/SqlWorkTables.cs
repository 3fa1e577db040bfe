using System.Data.Common;

namespace Mesh.Storage.Queries;

/// <summary>The statements of <see cref="IWorkTables"/>, in SQL that both databases accept. Parameters start at <c>$1</c>.</summary>
internal abstract class SqlWorkTables : IWorkTables
{
    private const string Places = "select key, seq, due from mesh_message where service = $1";
    private const string Rows = "select seq, key, method, tries, due from mesh_message where service = $1";

    private string IsWaiting => $"seq not in ({RunningNumbers})";

    private string Count => $"""
        select r.n, d.n, l.n,
          (select count(*) from (select 1 from mesh_message where service = $1 and parked and due is null order by key limit $3) as few),
          (select id from mesh_message where seq = case when d.oldest is null or r.oldest < d.oldest then r.oldest else d.oldest end),
          l.untried - {PostponedRows.CountRetryLater("$1", "$2", "$5")},
          l.leased, d.earliest, case when l.n = $3 then l.latest end
          from (select count(*) as n, min(case when {IsWaiting} then seq end) as oldest
                  from (select seq from mesh_message where service = $1 and not parked order by key, seq limit $3) as few) as r,
               (select count(*) as n, min(case when {IsWaiting} and not {PostponedRows.IsDeferredSql} then seq end) as oldest,
                       min(case when {IsWaiting} and {PostponedRows.IsDeferredSql} then due end) as earliest
                  from ({Rows} and due <= $2 order by due, key limit $3) as few) as d,
               (select count(*) as n, count(case when {PostponedRows.IsUntriedSql} then 1 end) as untried,
                       count(case when {PostponedRows.IsLeasedSql} then 1 end) as leased, max(due) as latest
                  from ({Rows} and due > $2 order by due, key limit $3) as few) as l
        """;

    /// <summary>The condition that <c>seq</c> is among the numbers in <c>$1</c>.</summary>
    protected abstract string IsAmongNumbers { get; }

    /// <summary>A query for the numbers in <c>$4</c>. The database hashes its result, but would search an array for each row.</summary>
    protected abstract string RunningNumbers { get; }

    public Task<IReadOnlyList<string>> ListServicesAsync() => QueryAsync(
        $"""
        with recursive
          {BacklogSql.Services("waiting", "mesh_message", "not parked", "key")},
          {BacklogSql.Services("aside", "mesh_message", "parked", "key")}
        select service from (select service from waiting union select service from aside) as s where service is not null
        """,
        [],
        row => row.GetString(0));

    public async Task<MessageCounts> CountAsync(string service, DateTimeOffset now, int limit, params long[] running)
    {
        var rows = await QueryAsync(
            Count,
            [service, now, (long)limit, running, (long)Math.Min(limit, PostponedRows.MaxInspected)],
            row => new MessageCounts(row.GetInt64(0), row.GetInt64(1), row.GetInt64(2), row.GetInt64(3), ReadId(row, 4))
            {
                Scheduled = row.GetInt64(5),
                Leased = row.GetInt64(6),
                OldestJobDue = row.IsDBNull(7) ? null : ReadTime(row, 7),
                CountedUntil = row.IsDBNull(8) ? null : ReadTime(row, 8),
            }).ConfigureAwait(false);
        return rows[0];
    }

    public Task<IReadOnlyList<MessagePlace>> FindReadyAsync(string service, string key, long number, int limit) => QueryAsync(
        $"{Places} and not parked and (key, seq) > ($2, $3) order by key, seq limit $4", [service, key, number, (long)limit], ReadPlace);

    public Task<IReadOnlyList<MessagePlace>> FindParkedAsync(string service, string from, int limit) =>
        QueryAsync($"{Places} and parked and due is null and key >= $2 order by key limit $3", [service, from, (long)limit], ReadPlace);

    public Task<IReadOnlyList<MessagePlace>> FindPostponedAsync(string service, DuePlace from, DateTimeOffset until, int limit) =>
        QueryAsync(
            $"{Places} and (due, key) >= ($2, $3) and due <= $4 order by due, key limit $5",
            [service, from.Due, from.Key, until, (long)limit],
            ReadPlace);

    public Task<IReadOnlyList<MessagePlace>> FindSetAsideAsync(DurableKey key) =>
        QueryAsync($"{Places} and key = $2 and parked", [key.Service, key.Key], ReadPlace);

    public async Task<long?> FindFirstAsync(DurableKey key)
    {
        var rows = await QueryAsync<long?>(
            $"select min(seq) from {JobSql.RowsOfKey("$1", "$2")} as m", [key.Service, key.Key], row => row.IsDBNull(0) ? null : row.GetInt64(0))
            .ConfigureAwait(false);
        return rows[0];
    }

    public Task<IReadOnlyList<string>> FindKeysAsync(string service, string methodPrefix) => QueryAsync(
        """
        select key from mesh_message where service = $1 and not parked and method like $2
        union
        select key from mesh_message where service = $1 and due is not null and method like $2
        """,
        [service, methodPrefix + "%"],
        row => row.GetString(0));

    public abstract Task<IReadOnlyList<MessageItem>> ReadAsync(long[] numbers);

    /// <remarks>The <c>case</c> leaves the planner only the primary key. A negative <c>tries</c> marks a message that is taken.</remarks>
    public Task<int> ChangeAsync(string service, MessageChange change, long[] numbers, DateTimeOffset now)
    {
        const string Delete = "delete from mesh_message", IsParked = "parked and due is null", IsPostponed = "due > $3 and tries >= 0";
        var (statement, condition) = change switch
        {
            MessageChange.RetryParked => ("update mesh_message set parked = false, tries = 0", IsParked),
            MessageChange.RunPostponed => ("update mesh_message set due = $3", IsPostponed),
            MessageChange.DeleteParked => (Delete, IsParked),
            MessageChange.DeletePostponed => (Delete, IsPostponed),
            MessageChange.DeleteQueued => (Delete, "(not parked or due <= $3) and tries >= 0"),
            MessageChange.DeleteBlocked => (Delete, "not parked or due <= $3"),
            _ => throw new ArgumentOutOfRangeException(nameof(change)),
        };
        return ExecuteAsync($"{statement} where {IsAmongNumbers} and case when service = $2 then {condition} end", [numbers, service, now]);
    }

    public Task<IReadOnlyList<ReminderRow>> ReadRemindersAsync(string service, DuePlace from, int limit) => QueryAsync(
        """
        select wake, key, reminders from mesh_state
         where service = $1 and wake is not null and (wake, key) >= ($2, $3) order by wake, key limit $4
        """,
        [service, from.Due, from.Key, (long)limit],
        row => new ReminderRow(new(ReadTime(row, 0), row.GetString(1)), row.IsDBNull(2) ? null : row.GetFieldValue<byte[]>(2)));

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

    private MessagePlace ReadPlace(DbDataReader row) => new(row.GetString(0), row.GetInt64(1), row.IsDBNull(2) ? null : ReadTime(row, 2));
}
