using System.Data;
using System.Data.Common;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Begins transactions on the application's connections. Thread-safe.</summary>
/// <param name="database">The store.</param>
/// <param name="connections">The store's own connections.</param>
internal sealed class PostgresApplicationTables(PostgresDatabase database, PostgresConnections connections) : IApplicationTables
{
    /// <summary>The remedy for a missing privilege.</summary>
    public const string PrivilegeAdvice =
        "Grant the role of the application's connection the privileges that `Mesh.Node --state-schema` lists.";

    /// <summary>A pooler does not report the size of its pool. PgBouncer's default is 20, and hosted poolers usually have more.</summary>
    private const int AssumedPoolerConnections = 30;

    private static readonly TimeSpan MaxCheckTime = TimeSpan.FromSeconds(5);

    private readonly ApplicationConnections _physical = new();
    private volatile Location? _location; // read on first use, so that other applications never run the query
    private volatile PostgresServerLimit? _limit; // of the application's role, or of Mesh's until the first transaction
    private volatile string? _otherRole; // the role of the first transaction, unless it is Mesh's
    private bool? _hasPooler; // of the application's connections; checked in the first transaction
    private int _openTransactions;
    private long _reportedOutages;
    private long _knownOutages;

    /// <inheritdoc/>
    public bool IsBusy => Volatile.Read(ref _openTransactions) > 0;

    /// <inheritdoc/>
    public bool IsPooled => connections.IsPooled;

    /// <inheritdoc/>
    /// <remarks>Until a transaction has checked the application's connections for a pooler, the result for Mesh's own applies.</remarks>
    public int? ServerConnections => (_hasPooler ?? _limit?.HasPooler) == true ? AssumedPoolerConnections : _limit?.Connections;

    /// <inheritdoc/>
    public int? RemainingConnections =>
        _hasPooler != true && _limit is { HasPooler: false } limit ? connections.Limit.GetRemaining(limit) : null;

    /// <inheritdoc/>
    public long KnownOutages => Volatile.Read(ref _knownOutages);

    private long Outages => connections.Lost + Volatile.Read(ref _reportedOutages);

    /// <summary>Reads <see cref="ServerConnections"/>, which a restart of the server or a failover can change.</summary>
    /// <exception cref="DatabaseException">The statement failed.</exception>
    public async Task ReadLimitAsync()
    {
        var own = await connections.ReadLimitAsync().ConfigureAwait(false);
        _limit = _otherRole is { } role ? await connections.ReadLimitAsync(role).ConfigureAwait(false) : own;
        connections.Limit.SetServerConnections(own.HasPooler ? null : own.Connections);
    }

    /// <inheritdoc/>
    public Task<List<T>> QueryAsync<T>(string sql, IReadOnlyList<object> values, Func<DbDataReader, T> read) => connections.QueryAsync(sql, values, read);

    /// <inheritdoc/>
    public async Task<IApplicationTransaction> BeginAsync(
        DbConnection connection, ApplicationTransactionOptions options, CancellationToken cancellationToken)
    {
        if (connection is not NpgsqlConnection npgsql)
        {
            throw new StoreRefusedException($"the connection is a {connection.GetType().Name}. It must be an NpgsqlConnection.");
        }

        var location = _location ??= await PrepareAsync(npgsql.UserName).WaitAsync(cancellationToken).ConfigureAwait(false);
        var transaction = await npgsql.BeginTransactionAsync(IsolationLevel.ReadCommitted, cancellationToken).ConfigureAwait(false);
        var (physical, outages) = (_physical.Get(npgsql), Outages);
        var isTrusted = physical.TrustedAt == outages;
        physical.TrustedAt = null;
        bool isReadOnly;

        // If a trusted connection leads to another database after all, the commit's guard does not find the key's claim there.
        if (isTrusted && options.FirstCommand is { } first)
        {
            first.CommandText = ApplicationStatements.AppendOpening(first.CommandText, options.TimeLeft);
            isReadOnly = IsReportedReadOnly(npgsql);
        }
        else
        {
            (var process, isReadOnly) = await OpenAsync(npgsql, location, options, cancellationToken)
                .ConfigureAwait(false);

            // A pooler invents the process ID that a client gets when it connects.
            physical.IsDirect = process == npgsql.ProcessID;
            _hasPooler ??= !physical.IsDirect;
            Volatile.Write(ref _knownOutages, Outages);
        }

        Interlocked.Increment(ref _openTransactions);
        return new PostgresApplicationTransaction(npgsql, transaction, options, database, connections)
        {
            SearchPath = location.SearchPath,
            BeganReadOnly = isReadOnly,

            // Preparing costs round trips, so it waits until a connection is used again.
            Prepared = isTrusted && physical.IsDirect && _physical.MayPrepare ? physical.Prepared : null,
            StopPreparing = () => _physical.MayPrepare = false,
            ReportOutage = ReportOutage,
            OnCommitted = () => physical.TrustedAt = outages,
            OnDisposed = () => Interlocked.Decrement(ref _openTransactions),
        };
    }

    /// <inheritdoc/>
    public async Task<bool> HasOutageSinceAsync(long knownOutages)
    {
        try
        {
            using var timeLimit = new CancellationTokenSource(MaxCheckTime);
            await connections.PingAsync(timeLimit.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is DatabaseException or ObjectDisposedException)
        {
            return true;
        }

        // Npgsql empties a pool when one of its connections breaks, so this outage explains no later attempt.
        var outages = Outages;
        Volatile.Write(ref _knownOutages, outages);
        return outages != knownOutages;
    }

    /// <inheritdoc/>
    public void ReportOutage() => Interlocked.Increment(ref _reportedOutages);

    /// <summary>
    /// A pooler may not pass these parameters on. After a failed attempt, the connection is no longer trusted, so its next transaction asks
    /// the server.
    /// </summary>
    private static bool IsReportedReadOnly(NpgsqlConnection connection) =>
        connection.PostgresParameters.GetValueOrDefault("default_transaction_read_only") == "on"
        || connection.PostgresParameters.GetValueOrDefault("in_hot_standby") == "on";

    /// <summary>Reads what the first transaction needs: the location of Mesh's tables, and the limit of the application's role.</summary>
    private async Task<Location> PrepareAsync(string? role)
    {
        try
        {
            if (_limit is not null && role != connections.Role)
            {
                _otherRole = role;
                await ReadLimitAsync().ConfigureAwait(false);
            }

            var rows = await connections
                .QueryAsync(ApplicationStatements.ReadLocation, [], row => new Location(row.GetString(0), row.GetString(1)))
                .ConfigureAwait(false);
            return rows[0];
        }
        catch (DatabaseException failure)
        {
            throw new StoreUnavailableException(failure.Message, failure);
        }
    }

    /// <summary>Runs the opening statements, and checks the database, which an application can choose for each request.</summary>
    /// <returns>The ID of the server's process, and whether the transaction is read-only.</returns>
    private async Task<(int Process, bool IsReadOnly)> OpenAsync(
        NpgsqlConnection connection, Location location, ApplicationTransactionOptions options, CancellationToken cancellationToken)
    {
        var timeout = ApplicationStatements.FormatTimeout(options.TimeLeft);
        await using var batch = new NpgsqlBatch(connection);
        batch.BatchCommands.Add(ApplicationStatements.Create(ApplicationStatements.Identify(location.Schema), timeout));
        batch.BatchCommands.Add(new NpgsqlBatchCommand(ApplicationStatements.ForbidCommit));
        Guid? id;
        var (process, isReadOnly) = (0, false);
        try
        {
            await using var rows = await batch.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
            await rows.ReadAsync(cancellationToken).ConfigureAwait(false);
            (id, process, isReadOnly) = (rows.GetValue(0) as Guid?, rows.GetInt32(1), rows.GetBoolean(2));
            await rows.NextResultAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException error) when (error.SqlState is PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.InvalidSchemaName)
        {
            id = null;
        }
        catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.InsufficientPrivilege)
        {
            throw new StoreRefusedException($"the role {connection.UserName} cannot use Mesh's tables. {PrivilegeAdvice}", error);
        }

        if (id is null || id != database.Id?.Id)
        {
            throw new StoreRefusedException(
                $"the connection leads to the database {connection.Database} at {connection.Host}:{connection.Port}, but Mesh stores its "
                + $"state in {database.Id?.Name}. Use one database for both, or write to the other database in the method of a message."
                + (id is null ? $" {PostgresFaults.ResetAdvice}." : ""));
        }

        return (process, isReadOnly);
    }

    private sealed record Location(string Schema, string SearchPath);
}
