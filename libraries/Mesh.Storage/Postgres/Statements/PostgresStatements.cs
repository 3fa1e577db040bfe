using System.Globalization;

namespace Mesh.Storage.Postgres;

/// <summary>The SQL statements. Each is one transaction in one message, so that a node that freezes leaves no lock behind.</summary>
internal static class PostgresStatements
{
    /// <summary>
    /// Statistics that were taken on empty tables would make PostgreSQL read whole tables, or all of a mailbox for its first message; and
    /// only a nested loop locks rows in the order of the arrays. A statement that has waited for a lock must see what its holder committed.
    /// </summary>
    /// <remarks>
    /// A sort reads all rows before a limit applies. Without sorts, the planner must take the index that has a statement's order. So a
    /// statement with a limit needs an order that only the intended index has. PostgreSQL still sorts where no index has the order.
    /// </remarks>
    private static readonly (string Name, string Value)[] Settings =
    [
        ("enable_seqscan", "off"), ("enable_bitmapscan", "off"), ("enable_hashjoin", "off"), ("enable_mergejoin", "off"), ("jit", "off"),
        ("enable_sort", "off"), ("plan_cache_mode", "force_generic_plan"), ("default_transaction_isolation", "read committed"),
        ("lock_timeout", "2s"), ("statement_timeout", "5s"), ("idle_in_transaction_session_timeout", "30s"),
        (VersionSetting, "2"),
    ];

    /// <summary>The setting by which triggers tell the statements of this release from those of Mesh 1.x.</summary>
    public const string VersionSetting = "mesh.major_version";

    /// <summary>Whether commits wait for a standby.</summary>
    public const string AwaitsStandby =
        "current_setting('synchronous_standby_names') <> '' and current_setting('synchronous_commit') not in ('off', 'local')";

    /// <summary>Begins a statement whose commit waits neither for the disk nor for a standby. The statement must read from it.</summary>
    public const string Unsynced = "with unsynced as (select set_config('synchronous_commit', 'off', true))";

    /// <summary>The settings for one transaction.</summary>
    public static readonly string SettingsOfTransaction = $"select {Set("true")}";

    /// <summary>Makes a transaction that has no <see cref="SettingsOfTransaction"/> wait for the disk.</summary>
    public static readonly string WaitForDisk = $"select {SetSynchronousCommit("true")}";

    /// <summary>Whether a commit of this role has waited for a standby for so long.</summary>
    public static string WaitsForStandby(TimeSpan time) => string.Create(
        CultureInfo.InvariantCulture,
        $"select exists (select from pg_stat_activity "
        + $"where wait_event = 'SyncRep' and state_change < clock_timestamp() - interval '{time.TotalSeconds} s')");

    /// <summary>
    /// The settings for a connection. Returns whether it leads to another process than the one that was named when it was opened: then a
    /// pooler is in between, and the settings end with this statement, since others use the pooler's connections, too.
    /// </summary>
    /// <param name="processId">The process that was named.</param>
    public static string SettingsOfConnection(int processId) =>
        $"select pg_backend_pid() <> {processId}, {Set($"pg_backend_pid() <> {processId}")}";

    /// <summary>PostgreSQL 12 has no incremental sorts, and would refuse their setting.</summary>
    private static string Set(string isLocal) =>
        string.Join(", ", Settings.Select(setting => $"set_config('{setting.Name}', '{setting.Value}', {isLocal})"))
        + ", case when current_setting('enable_incremental_sort', true) is not null "
        + $"then set_config('enable_incremental_sort', 'off', {isLocal}) end, {SetSynchronousCommit(isLocal)}";

    /// <summary>Raises <c>off</c> to <c>local</c>. Any other level is set to itself, so that a reload of the server cannot turn it off.</summary>
    private static string SetSynchronousCommit(string isLocal) =>
        $"set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'local'), {isLocal})";

    /// <summary>
    /// Claims keys, and makes rows that are missing. It syncs nothing: a claim that a crash undoes is found by the check after a lost
    /// connection. But where commits wait for a standby, it waits as well: what it returns may be there, and not yet at the standby.
    /// </summary>
    public const string Claim = $"""
        with unsynced as (
          select set_config('synchronous_commit', case when {AwaitsStandby} then current_setting('synchronous_commit') else 'off' end, true)
        )
        insert into mesh_state as s (service, key, claim)
        select k.service, k.key, k.claim from unsynced, unnest($1, $2, $3) with ordinality as k(service, key, claim, n) order by k.n
        on conflict (service, key) do update set claim = excluded.claim
        returning s.service, s.key, s.version, s.shape, s.state, s.reminders, s.wake
        """;

    /// <summary>Reads a row.</summary>
    public const string Read = "select claim, version, shape, state, reminders, wake from mesh_state where service = $1 and key = $2";

    /// <summary>
    /// Reads a row. Where commits wait for a standby it writes a line into the log, so that it waits until the standby has what it returns.
    /// </summary>
    public const string ReadConfirmed = $"""
        select claim, version, shape, state, reminders, wake, case when {AwaitsStandby} then pg_logical_emit_message(true, 'mesh', '') end
          from mesh_state where service = $1 and key = $2
        """;

    /// <summary>On a standby, this expression raises the same error as a write, so that the connections look for the primary.</summary>
    public const string FailsOnStandby = "case when pg_is_in_recovery() then txid_current() end";

    /// <summary>Does the same as <see cref="ReadConfirmed"/>, and fails on a standby. Returns a row of nulls if the key has no row.</summary>
    public const string ReadFromPrimary = $"select r.*, {FailsOnStandby} from (select) one left join ({ReadConfirmed}) r on true";

    /// <summary>Returns the places of the keys whose claim and version hold, and a null. Fails on a standby.</summary>
    /// <remarks>See <see cref="Commit"/> for <c>= any (array[…])</c>.</remarks>
    public const string Compare = $"""
        select i.n from unnest($1, $2, $3, $4) with ordinality as i(service, key, claim, version, n)
          join mesh_state s on s.service = any (array[i.service]) and s.key = i.key and s.claim = i.claim and s.version = i.version
        union all select {FailsOnStandby}
        """;

    /// <summary>Does the same as <see cref="Compare"/> for one key, whose parameters are values instead of arrays.</summary>
    public const string CompareOne = $"""
        select (select 1::bigint from mesh_state where service = $1 and key = $2 and claim = $3 and version = $4), {FailsOnStandby}
        """;

    /// <summary>
    /// Writes what requests write, with commits as safe as theirs. What it stores goes with the old replies, so that it leaves no dead
    /// rows; the update finds no row, and fails where those of requests do.
    /// </summary>
    public const string Check = """
        with stored as (
          insert into mesh_reply (id, slot, digest, answer) values ($1, 3 + (select period from mesh_schema) % 3, 1, '')
        )
        update mesh_state set claim = claim where service = '' and key = ''
        """;

    /// <summary>Reads the database's ID after <see cref="Check"/>. The ID is null in a backup of Mesh 0.9.0, which lacks the column.</summary>
    public const string CheckedId = "select (to_jsonb(mesh_schema) ->> 'id')::uuid from mesh_schema";

    /// <summary>Stores the replies of the commits that succeeded.</summary>
    private const string Replies = """
        , kept as (
          insert into mesh_reply (id, slot, digest, answer)
          select id, 3 + (select period from mesh_schema) % 3, digest, answer from won where id is not null
        )
        """;

    /// <summary>Stores the replies that are kept longer, because their request may be repeated at any time.</summary>
    private const string Answers = """
        , answered as (
          insert into mesh_answer (id, digest, answer, message, origin)
          select w.id, w.digest, w.answer, a.message, a.origin
            from unnest($15, $16, $17) as a(n, message, origin) join won w on w.n = a.n
              on conflict do nothing
        )
        """;

    /// <summary>Finds a reply.</summary>
    public const string FindReply = """
        select digest, answer from mesh_reply where id = $1
        union all select digest, answer from mesh_answer where id = $1 limit 1
        """;

    /// <summary>Finds which of several replies exist.</summary>
    public const string FindReplyIds = """
        select id from mesh_reply where id = any ($1)
        union all select id from mesh_answer where id = any ($1)
        """;

    /// <summary>
    /// Stores those commits whose claim and version hold, whose requests have no stored reply, and whose messages are there, each with all
    /// that belongs to it. Returns their places in the group.
    /// </summary>
    /// <remarks>
    /// <c>= any (array[…])</c> is for the planner. With a plain <c>=</c> it may walk through the whole index beside the arrays, and does so
    /// while a table has few rows. A connection keeps that plan until the table is analyzed again: up to a minute in which each commit
    /// reads all that was stored since.
    /// </remarks>
    /// <param name="group">The group's contents: the fewer, the less PostgreSQL has to prepare each time.</param>
    /// <param name="result">The expression to return, in terms of the places <c>n</c>.</param>
    /// <param name="added">The writers of the group's added rows.</param>
    public static string Commit(CommitGroup group, string result = "n", AddedRowCommit? added = null)
    {
        if (group.HasFlag(CommitGroup.OnlyConsumes))
        {
            return ConsumeCommit.GetSql(hasArrays: group.HasFlag(CommitGroup.States), result, GetJobRecords(group, first: 12));
        }

        var hasMessages = group.HasFlag(CommitGroup.WithMessages);
        var (rest, nextParameter) = (Replies, 12);
        if (hasMessages)
        {
            var arePlain = !group.HasFlag(CommitGroup.WithRowDetails);
            rest += ConsumeCommit.GetDelete(first: 12) + Answers
                + SentRows.GetSql("mesh_message", first: 18, arePlain, "o.sender = any (array(select n from won))");
            nextParameter = 18 + SentRows.CountParameters(arePlain);
        }

        if (group.HasFlag(CommitGroup.WithJobRecords))
        {
            rest += GetJobRecords(group, nextParameter);
            nextParameter += JobRecordCommit.ParameterCount;
        }

        var moreAreNew = "";
        if (group.HasFlag(CommitGroup.WithMoreReplies))
        {
            moreAreNew = MoreRepliesCommit.GetCondition(nextParameter);
            rest += MoreRepliesCommit.GetSql(nextParameter);
            nextParameter += MoreRepliesCommit.ParameterCount;
        }

        if (group.HasFlag(CommitGroup.WithCollections))
        {
            rest += CollectionCommit.GetSql(nextParameter);
            nextParameter += CollectionCommit.ParameterCount;
        }

        var hasNoConflict = "";
        for (; added is not null; added = added.Next)
        {
            hasNoConflict += $" and i.n <> all (array({added.Writer.GetConflicts(nextParameter)}))";
            rest += added.Writer.GetSql(nextParameter);
            nextParameter += added.Writer.ParameterCount;
        }

        var hasIndexes = group.HasFlag(CommitGroup.WithIndexes);
        rest += hasIndexes ? IndexCommit.GetSql(nextParameter) : "";
        var isNew = "not exists (select from mesh_reply k where k.id = any (array[i.id]))"
            + (hasMessages ? " and not exists (select from mesh_answer a where a.id = any (array[i.id]))" : "");
        var messagesAreThere = hasMessages ? ConsumeCommit.GetCondition(first: 12) : "";
        var source = group == CommitGroup.One
            ? "(select $1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, 1::bigint)"
            : "unnest($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11) with ordinality";
        return $"""
            with won as (
              update mesh_state s
                 set version = s.version + 1, shape = i.shape, state = i.state, reminders = i.reminders, wake = i.wake
                from {source} as i(service, key, claim, version, shape, state, reminders, wake, id, digest, answer, n)
               where s.service = any (array[i.service]) and s.key = i.key
                 and s.claim = i.claim
                 and s.version = i.version
                 and {isNew}
                 {moreAreNew}{hasNoConflict}
                 {messagesAreThere}
              returning i.n, i.id, i.digest, i.answer{(group >= CommitGroup.WithCollections ? ", i.service, i.key" : "")}
            )
            {rest}
            select {result} from won{(hasIndexes ? $" where {IndexCommit.Declared}" : "")}
            """;
    }

    /// <summary>Counting <c>done</c> first locks a job's row before its record, as every other statement does.</summary>
    private static string GetJobRecords(CommitGroup group, int first) => group.HasFlag(CommitGroup.WithJobRecords)
        ? JobRecordCommit.GetSql(first, "(select count(*) from done) >= 0 and e.n = any (array(select n from won))")
        : "";
}

/// <summary>The contents of a group of commits.</summary>
[Flags]
internal enum CommitGroup
{
    /// <summary>One commit with only state and a reply. Each parameter is then a value, not an array.</summary>
    One = 0,

    /// <summary>The parameters are arrays. Every other flag except <see cref="OnlyConsumes"/> implies this one.</summary>
    States = 1,

    /// <summary>Messages, or calls that messages and reminders have made.</summary>
    WithMessages = 2,

    WithCollections = 4,

    WithIndexes = 8,

    /// <summary>Several requests to one key that share a commit.</summary>
    WithMoreReplies = 16,

    /// <summary>Only states and consumed messages. Without <see cref="States"/>, the group has one key and one message.</summary>
    OnlyConsumes = 32,

    /// <summary>A sent row is not plain. See <see cref="SentRows"/>.</summary>
    WithRowDetails = 64,

    /// <summary>The ends of jobs are recorded.</summary>
    WithJobRecords = 128,

    WithAddedRows = 256,
}
