namespace Mesh.Storage;

/// <summary>The columns and the indexes of <c>mesh_message</c>, in SQL that both databases accept. A stored format.</summary>
/// <remarks>
/// The indexes name the generated column <c>lane</c> instead of <c>state</c>. A key's take leaves the lane of a queued row unchanged,
/// so PostgreSQL writes no index entry for it (a HOT update). SQLite uses a partial index only if a statement repeats its condition.
/// </remarks>
internal static class RowSql
{
    /// <summary>The columns of a <see cref="StoredMessage"/>, apart from <c>commit_order</c>, which only PostgreSQL has.</summary>
    public const string Columns =
        "seq, id, service, key, kind, state, method, args, name, scheduled_for, due, lease_until, failures, crashes, refused, routed, "
        + "error, envelope";

    /// <summary>The expression of the generated column <c>lane</c>: new, ready, leased, scheduled, retrying or failed.</summary>
    public const string Lane = "case when lease_until is not null then 'leased' when state in ('queued', 'running') then 'ready' else state end";

    /// <summary>The row is queued or running, and has no lease. It may have a due time.</summary>
    public const string IsReady = "lane = 'ready'";

    public const string IsNew = "lane = 'new'";

    /// <summary>The row is leased, scheduled, retrying or failed. Each row is either ready, new or set aside.</summary>
    public const string IsSetAside = "lane <> 'ready' and lane <> 'new'";

    public const string IsLeased = "lane = 'leased'";

    public const string IsFailed = "lane = 'failed'";

    public const string OnlyMessages = "and kind = 'message'";

    public const string IsReadyJob = $"{IsReady} and kind = 'job' and due is null";

    public const string IsKeyDeletion = $"kind = 'cancellation' and method = '{CancellationMethods.Key}'";

    public const string IsNamed = "name is not null and lane <> 'new'";

    /// <summary>The key of a message, and null for a job. The name and the key of a job can together exceed the size of an index entry.</summary>
    public const string MessageKey = "(case when kind = 'message' then key end)";

    /// <inheritdoc cref="StoredMessage.IsHeld"/>
    public const string IsHeld = "(state = 'running' or (lease_until is not null and state <> 'new'))";

    /// <summary>Returns the name of each index, and its columns with its condition.</summary>
    /// <remarks>The column <c>kind</c> at the end of an index lets a search skip the rows of the other kind without reading them.</remarks>
    /// <param name="newOrder">The column, or the expression in parentheses, that orders the new rows of a key.</param>
    public static (string Name, string Definition)[] GetIndexes(string newOrder) =>
    [
        ("mesh_message_ready", $"(service, key, seq, kind) where {IsReady}"),
        ("mesh_message_new", $"(service, key, {newOrder}) where {IsNew}"),
        ("mesh_message_aside", $"(service, key, lane, due, seq, kind) where {IsSetAside}"),
        ("mesh_message_job", $"(service, seq) where {IsReadyJob}"),
        ("mesh_message_leased", $"(service, seq) where {IsLeased}"),
        ("mesh_message_due", "(service, due, key, kind) where due is not null"),
        ("mesh_message_failed", $"(service, key, seq) where {IsFailed}"),
        ("mesh_message_name", $"(service, name, {MessageKey}) where {IsNamed}"),
    ];

    /// <summary>Returns a query that searches the three indexes that begin with the service and the key. Together they have every row.</summary>
    public static string SelectAll(string columns, string condition, string table = "mesh_message") => $"""
        select {columns} from {table} where {condition} and {IsReady}
        union all select {columns} from {table} where {condition} and {IsNew}
        union all select {columns} from {table} where {condition} and {IsSetAside}
        """;

    public static string ToText(WorkKind kind) => kind switch
    {
        WorkKind.Message => "message",
        WorkKind.Job => "job",
        WorkKind.Cancellation => "cancellation",
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };

    public static string ToText(WorkState state) => state switch
    {
        WorkState.Queued => "queued",
        WorkState.New => "new",
        WorkState.Scheduled => "scheduled",
        WorkState.Running => "running",
        WorkState.Retrying => "retrying",
        WorkState.Failed => "failed",
        _ => throw new ArgumentOutOfRangeException(nameof(state)),
    };

    public static WorkKind ParseKind(string text) => Enum.Parse<WorkKind>(text, ignoreCase: true);

    public static WorkState ParseState(string text) => Enum.Parse<WorkState>(text, ignoreCase: true);
}
