using System.Data.Common;

namespace Mesh.Storage;

/// <summary>Lets a key's commit share a transaction with the application's own tables, on a connection of the application.</summary>
internal interface IApplicationTables
{
    /// <summary>Whether a transaction is open.</summary>
    bool IsBusy { get; }

    /// <summary>Whether the store shares a pooler or a data source with the application, which can hold all of its connections.</summary>
    bool IsPooled { get; }

    /// <summary>The number of connections that the application's role may have on all nodes; null until a node has opened the store.</summary>
    int? ServerConnections { get; }

    /// <summary>See <see cref="ConnectionShare.GetRemaining"/>; null if no such limit applies, for example if the application uses a pooler.</summary>
    int? RemainingConnections => null;

    /// <summary>A count of outages, without the latest one while the application's pool may have connections from before it.</summary>
    long KnownOutages { get; }

    /// <summary>Returns whether the database is unavailable, or has been. The store's own connections are the evidence.</summary>
    /// <param name="knownOutages">An earlier value of <see cref="KnownOutages"/>.</param>
    Task<bool> HasOutageSinceAsync(long knownOutages);

    /// <summary>Notes that a method could not get a connection, through no fault of its statements.</summary>
    void ReportOutage();

    /// <summary>Runs a statement once, on a connection of the store.</summary>
    /// <exception cref="DatabaseException">The statement failed.</exception>
    Task<List<T>> QueryAsync<T>(string sql, IReadOnlyList<object> values, Func<DbDataReader, T> read);

    /// <summary>Begins a read-committed transaction. If that fails, the caller must close the connection.</summary>
    /// <param name="connection">An open connection without a transaction. It must stay open until the transaction is disposed.</param>
    /// <param name="options">The time limit and the safeguards.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="StoreRefusedException">The connection does not lead to this store, or its role cannot use the store.</exception>
    /// <exception cref="StoreUnavailableException">The store could not be reached.</exception>
    /// <exception cref="DbException">The connection failed.</exception>
    Task<IApplicationTransaction> BeginAsync(
        DbConnection connection, ApplicationTransactionOptions options, CancellationToken cancellationToken);
}

/// <summary>
/// A transaction that only <see cref="CommitAsync"/> can commit. Disposal waits for a commit in progress, and otherwise rolls back.
/// </summary>
internal interface IApplicationTransaction : IAsyncDisposable
{
    /// <summary>The transaction for the application's statements.</summary>
    DbTransaction Transaction { get; }

    ApplicationTransactionState State { get; }

    /// <summary>
    /// Whether the connection could not write when the transaction began. Otherwise a read-only error may be the method's own, or come
    /// from another connection.
    /// </summary>
    bool BeganReadOnly { get; }

    /// <summary>Reads collections on the transaction's connection, one read at a time. It throws the exceptions of Npgsql.</summary>
    IEntryReader Entries { get; }

    /// <summary>
    /// Stores a key's changes and commits the transaction, in one message that is never sent again. Call it at most once.
    /// </summary>
    /// <param name="commit">The key's changes.</param>
    /// <param name="cancellationToken">Ends the wait with <see cref="CommitOutcome.InDoubt"/>. The commit itself continues.</param>
    Task<CommitResult> CommitAsync(KeyCommit commit, CancellationToken cancellationToken);

    /// <summary>
    /// Rolls back and frees the connection while the application's code may still use it. Does nothing while a statement runs or a reader
    /// is open: the server then ends the transaction when it has been idle for its time limit. Doesn't throw.
    /// </summary>
    Task AbortAsync();
}

internal enum ApplicationTransactionState
{
    Open,

    /// <summary>The connection was lost, so the server rolls the transaction back.</summary>
    ConnectionLost,

    /// <summary>
    /// The application has tried to commit, has rolled back, or has closed the connection. The transaction is rolled back.
    /// </summary>
    EndedByApplication,
}

/// <summary>The settings of one <see cref="IApplicationTransaction"/>.</summary>
/// <param name="TimeLeft">The server ends the transaction when it is idle for this long, so that a frozen node releases its locks.</param>
internal sealed record ApplicationTransactionOptions(TimeSpan TimeLeft)
{
    /// <summary>
    /// A command with named parameters that runs next, before any code of the application; null for none. The store may append its opening
    /// statements to the command, which saves a round trip.
    /// </summary>
    public DbCommand? FirstCommand { get; init; }

    /// <summary>Whether a commit that has lost its claim rolls the transaction back. Only tests switch it off.</summary>
    public bool HasGuard { get; init; } = true;

    /// <summary>Whether a commit whose connection was lost is not sent again. Only tests switch it off.</summary>
    public bool SendsOnce { get; init; } = true;
}
