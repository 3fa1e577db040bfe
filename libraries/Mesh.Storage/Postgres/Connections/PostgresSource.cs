using System.Diagnostics;
using System.Transactions;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>
/// Connections to the primary among some servers: a pool for each. Each connection has the settings that Mesh's statements need.
/// </summary>
internal sealed class PostgresSource : IAsyncDisposable
{
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1); // so that Npgsql times out first, with a more precise error

    // One source per server: given several, Npgsql begins with the first one every time.
    private readonly NpgsqlDataSource[] _servers;
    private readonly string[] _poolNames; // of each server
    private readonly PostgresAccess _access;
    private readonly TargetSessionAttributes _target;
    private int _next; // the server to try first: the last that worked, or the one after the last that failed
    private volatile bool _isPooled;

    /// <param name="settings">See <see cref="PostgresConnectionString"/>.</param>
    /// <param name="target">Which of the servers is wanted.</param>
    /// <param name="access">What the application supplies.</param>
    /// <exception cref="ArgumentException">The settings don't go together.</exception>
    public PostgresSource(NpgsqlConnectionStringBuilder settings, TargetSessionAttributes target, PostgresAccess access)
    {
        (_target, _access) = (target, access);
        Limit = settings.Timeout == 0 ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(settings.Timeout) + Margin;
        _servers = access.DataSource is { } borrowed
            ? [borrowed]
            : [.. (settings.Host ?? "").Split(',', StringSplitOptions.TrimEntries).Select(host => Build(settings, host))];
        _poolNames = [.. _servers.Select(server => HeldConnections.GetPoolName(server.ConnectionString))];
    }

    /// <summary>
    /// The database, once it was opened. Connections to any other are refused from then on: one that was dropped and recreated has none of
    /// the keys, and they would silently begin again.
    /// </summary>
    public DatabaseId? Database { get; set; }

    /// <summary>How long one server may take to open a connection.</summary>
    public TimeSpan Limit { get; }

    /// <summary>
    /// Whether the connections opened so far lead through a pooler: then each transaction may reach another process of the server.
    /// Connections of the application's data source are treated alike, because Mesh's settings must not stay on them.
    /// </summary>
    public bool IsPooled => _isPooled || IsBorrowed;

    private bool IsBorrowed => _access.DataSource is not null;

    /// <summary>Whether the current work belongs to a trace. A background job can inherit a span that has ended long ago.</summary>
    private static bool IsInTrace => Activity.Current is { IsStopped: false };

    /// <summary>Keeps statements outside of a trace from starting traces of their own, until the result is disposed.</summary>
    /// <remarks>
    /// Mesh's own pools filter such statements, but Mesh cannot configure the application's data source. There, the statements get a parent
    /// that is not sampled, so that OpenTelemetry's default sampler drops their spans.
    /// </remarks>
    public Activity? SuppressBackgroundSpans()
    {
        if (!IsBorrowed || IsInTrace)
        {
            return null;
        }

        var parent = new Activity("mesh.store.background");
        parent.SetParentId(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), ActivityTraceFlags.None);
        return parent.Start();
    }

    /// <summary>Returns a connection of the pool. Tries each server once.</summary>
    /// <exception cref="NpgsqlException">There is none.</exception>
    /// <exception cref="TimeoutException">None of them has answered.</exception>
    public async Task<NpgsqlConnection> ConnectAsync(CancellationToken cancellation)
    {
        var failures = new List<Exception>(0);
        var first = Volatile.Read(ref _next);
        for (var turn = 0; turn < _servers.Length; turn++)
        {
            var server = (first + turn) % _servers.Length;
            try
            {
                var connection = await ConnectAsync(_servers[server], cancellation).ConfigureAwait(false);
                Volatile.Write(ref _next, server);
                HeldConnections.Add(_poolNames[server], connection);
                return connection;
            }
            catch (Exception failure) when (failure is NpgsqlException or TimeoutException or OperationCanceledException)
            {
                Volatile.Write(ref _next, (server + 1) % _servers.Length); // also if the caller has timed out
                if (IsLoginRefused(failure))
                {
                    _access.Passwords?.OnLoginRefused();
                }

                if (cancellation.IsCancellationRequested && failure.InnerException is DatabaseException)
                {
                    throw; // a known cause says more than the cancellation
                }

                cancellation.ThrowIfCancellationRequested();
                failures.Add(failure);
            }
        }

        throw PostgresFaults.OfServers(failures);
    }

    /// <summary>Closes the connections, and forgets which server is the primary.</summary>
    public void Clear()
    {
        foreach (var server in _servers)
        {
            server.Clear();
            (server as NpgsqlMultiHostDataSource)?.ClearDatabaseStates();
        }
    }

    /// <summary>Closes the connections that are idle in Npgsql's pools, unless the application owns the pool.</summary>
    public void CloseIdle()
    {
        if (IsBorrowed)
        {
            return;
        }

        foreach (var server in _servers)
        {
            server.Clear();
        }
    }

    /// <summary>Makes sure that a connection leads to the database that was opened.</summary>
    /// <exception cref="NpgsqlException">It does not.</exception>
    public async Task IdentifyAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        if (Database is not null)
        {
            Identify(await ReadIdAsync(connection, cancellationToken).ConfigureAwait(false));
        }
    }

    /// <summary>Makes sure that an ID belongs to the database that was opened.</summary>
    /// <exception cref="NpgsqlException">It does not.</exception>
    public void Identify(Guid? id)
    {
        if (Database is { } known && id != known.Id)
        {
            var fault = PostgresFaults.Recreated(known);
            throw new NpgsqlException(fault.Message, fault);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (IsBorrowed)
        {
            return;
        }

        foreach (var server in _servers)
        {
            await server.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Class 28 is "invalid authorization specification". PgBouncer reports a refused login as a protocol violation.</summary>
    private static bool IsLoginRefused(Exception? failure) =>
        failure is PostgresException { SqlState: ['2', '8', ..] or PostgresErrorCodes.ProtocolViolation }
        || (failure is not null && IsLoginRefused(failure.InnerException));

    private NpgsqlMultiHostDataSource Build(NpgsqlConnectionStringBuilder settings, string host)
    {
        var builder = new NpgsqlDataSourceBuilder(settings.ConnectionString);
        builder.ConnectionStringBuilder.Host = host;
        builder.ConfigureTracing(tracing => tracing
            .ConfigureCommandFilter(_ => IsInTrace)
            .ConfigureBatchFilter(_ => IsInTrace)
            .EnablePhysicalOpenTracing(false));
        builder.UsePhysicalConnectionInitializer(
            _ => throw new NotSupportedException(
                "Cannot get the PostgreSQL password synchronously. Mesh opens connections only asynchronously, so report this as a bug in Mesh."),
            connection => Cancellations.RunWithinAsync(Limit, cancellationToken => SetAsync(connection, cancellationToken)));

        // A password in the connection string is the deployment's choice, and Npgsql refuses to have both.
        if (_access.Passwords is { } passwords && settings is { Password: null, Passfile: null })
        {
            builder.UsePasswordProvider(
                _ => throw new NotSupportedException("Connections are opened asynchronously."),
                (_, cancellationToken) => passwords.GetAsync(cancellationToken));
        }

        return builder.BuildMultiHost();
    }

    private async Task<NpgsqlConnection> ConnectAsync(NpgsqlDataSource server, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var opening = new CancellationTokenSource(); // Npgsql runs statements while it opens a connection
        limit.CancelAfter(Limit); // Npgsql's Timeout does not end a TLS handshake
        try
        {
            return await OpenWithFreshStateAsync(server, opening.Token).CancelWithAsync(opening.Cancel, limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is NpgsqlException or TimeoutException or OperationCanceledException
            && limit.IsCancellationRequested && _access.Passwords is { IsPending: true })
        {
            throw PostgresFaults.PasswordPending();
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new TimeoutException($"the connection attempt timed out after {Limit.TotalSeconds} s");
        }
    }

    private async Task<NpgsqlConnection> OpenWithFreshStateAsync(NpgsqlDataSource server, CancellationToken cancellationToken)
    {
        try
        {
            return await OpenAsync(server, cancellationToken).ConfigureAwait(false);
        }
        catch (NpgsqlException failure) when (failure is { InnerException: null } and not PostgresException)
        {
            // Npgsql remembers for ten seconds that a server is a standby or offline, and does not contact it. It may be the primary by now.
            (server as NpgsqlMultiHostDataSource)?.ClearDatabaseStates();
            return await OpenAsync(server, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<NpgsqlConnection> OpenAsync(NpgsqlDataSource server, CancellationToken cancellationToken)
    {
        if (!IsBorrowed)
        {
            return await ((NpgsqlMultiHostDataSource)server).OpenConnectionAsync(_target, cancellationToken).ConfigureAwait(false);
        }

        var connection = await OpenBorrowedAsync(server, cancellationToken).ConfigureAwait(false);
        try
        {
            await IdentifyAsync(connection, cancellationToken).ConfigureAwait(false);
            return connection;
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task<NpgsqlConnection> OpenBorrowedAsync(NpgsqlDataSource source, CancellationToken cancellationToken)
    {
        // The connection would enlist in a transaction that the caller of a request has open.
        using var scope = new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled);
        try
        {
            return source is NpgsqlMultiHostDataSource hosts
                ? await hosts.OpenConnectionAsync(_target, cancellationToken).ConfigureAwait(false)
                : await source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (ObjectDisposedException exception)
        {
            throw new NpgsqlException("the application has disposed the NpgsqlDataSource that it gave to Mesh", exception);
        }
    }

    /// <summary>Reads the id of the database; null if there is none.</summary>
    private static async Task<Guid?> ReadIdAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        try
        {
            await using var command = new NpgsqlCommand("select id from mesh_schema", connection);
            return await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) as Guid?;
        }
        catch (PostgresException error) when (error.SqlState is PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.UndefinedColumn)
        {
            return null; // it is empty, or was restored from a backup of Mesh 0.9.0
        }
    }

    /// <summary>
    /// Applies the settings to a connection. A pooler reports a process id of its own, and shares its connections with other clients.
    /// </summary>
    private async Task SetAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        await using var command = new NpgsqlCommand(PostgresStatements.SettingsOfConnection(connection.ProcessID), connection);
        if (await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false) is true)
        {
            _isPooled = true;
        }

        await IdentifyAsync(connection, cancellationToken).ConfigureAwait(false);
    }
}
