using System.Globalization;
using System.Net.Sockets;
using Mesh.Faults.Processes;
using Mesh.Tests.Support;
using Npgsql;

namespace Mesh.Faults.Databases;

/// <summary>Returns the number that a query asks for; null while the database does not answer.</summary>
internal delegate Task<long?> AskDatabase(string sql);

/// <summary>A scenario's PostgreSQL server, which the scenario can query, crash and restart.</summary>
/// <param name="logFile">The file for the server's log.</param>
internal sealed class ScenarioDatabase(string logFile) : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly PostgresProcess _process = new() { LogFile = logFile };
    private NpgsqlDataSource? _source;

    /// <summary>Whether this machine has PostgreSQL.</summary>
    internal static bool IsInstalled => PostgresProcess.IsInstalled;

    /// <summary>Whether the server was started, and has not been stopped.</summary>
    internal bool IsRunning => _process.IsRunning;

    /// <summary>The socket on which the server listens.</summary>
    internal string Socket => Path.Combine(Host, ".s.PGSQL.5432");

    /// <summary>The directory of its files and its socket, which connection strings name as the host.</summary>
    internal string Host => _process.SocketDirectory;

    /// <summary>The connection string without a relay or a pooler.</summary>
    internal string ConnectionString => ConnectionTo(Host);

    /// <summary>Returns a connection string of Npgsql.</summary>
    /// <param name="host">The host, or the directory of a socket.</param>
    /// <param name="port">The port.</param>
    internal static string ConnectionTo(string host, int port = 5432) =>
        string.Create(CultureInfo.InvariantCulture, $"Host={host};Port={port};Database=postgres;Username=mesh");

    /// <summary>Starts the server, and waits until it answers. The first start creates its files.</summary>
    internal async Task StartAsync()
    {
        if (!Directory.Exists(_process.DataDirectory))
        {
            await _process.CreateAsync("--locale=C", "--no-sync").ConfigureAwait(false);
        }

        _source ??= NpgsqlDataSource.Create($"{ConnectionString};Timeout=2;Command Timeout=10");
        await _process.StartAsync(async () => await AskAsync("select 1").ConfigureAwait(false) is not null).ConfigureAwait(false);
    }

    /// <summary>Starts the server as a standby, which replicates the primary until it is promoted.</summary>
    internal async Task FollowAsync(ScenarioDatabase primary)
    {
        await _process.CreateStandbyAsync(primary._process).ConfigureAwait(false);
        await StartAsync().ConfigureAwait(false);
    }

    /// <inheritdoc cref="PostgresProcess.PromoteAsync"/>
    internal Task PromoteAsync() => _process.PromoteAsync();

    /// <summary>Makes each commit wait for the standby.</summary>
    internal async Task WaitForStandbyAsync()
    {
        await AskAsync($"alter system set synchronous_standby_names = '{PostgresProcess.StandbyName}'").ConfigureAwait(false);
        await AskAsync("select pg_reload_conf()::int").ConfigureAwait(false);
    }

    /// <summary>Stops the server and starts it again.</summary>
    /// <param name="isCrash">Whether the server crashes. A crash loses what is not in the write-ahead log.</param>
    internal async Task RestartAsync(bool isCrash)
    {
        await StopAsync(isCrash).ConfigureAwait(false);
        await StartAsync().ConfigureAwait(false);
    }

    /// <summary>Returns the number that a query asks for; null while the server does not answer.</summary>
    internal async Task<long?> AskAsync(string sql)
    {
        try
        {
            var command = _source!.CreateCommand(sql);
            await using (command.ConfigureAwait(false))
            {
                return Convert.ToInt64(await command.ExecuteScalarAsync().ConfigureAwait(false), CultureInfo.InvariantCulture);
            }
        }
        catch (Exception exception) when (
            exception is SocketException or TimeoutException or IOException
            || (exception is NpgsqlException && exception is not PostgresException { SqlState: ['4', '2', ..] })) // 42: the query is wrong
        {
            return null;
        }
    }

    /// <summary>Returns the text that a query asks for.</summary>
    internal async Task<string> ReadTextAsync(string sql)
    {
        var command = _source!.CreateCommand(sql);
        await using (command.ConfigureAwait(false))
        {
            return (string)(await command.ExecuteScalarAsync().ConfigureAwait(false))!;
        }
    }

    /// <summary>Runs a statement that may take minutes.</summary>
    internal async Task FillAsync(string sql)
    {
        var command = _source!.CreateCommand(sql);
        await using (command.ConfigureAwait(false))
        {
            command.CommandTimeout = 0;
            await command.ExecuteNonQueryAsync().ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DeleteAsync().ConfigureAwait(false);
        if (_source is not null)
        {
            await _source.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Stops the server. <see cref="StartAsync"/> starts it again.</summary>
    /// <param name="isCrash">Whether the server crashes.</param>
    internal async Task StopAsync(bool isCrash)
    {
        if (isCrash && IsRunning)
        {
            Signals.TrySend(_process.ProcessId, Signal.Quit);
            while (File.Exists(Socket))
            {
                await Task.Delay(PollInterval).ConfigureAwait(false); // otherwise, the clean shutdown below could come first
            }
        }

        await _process.StopAsync().ConfigureAwait(false);
    }
}
