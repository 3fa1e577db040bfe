using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Mesh.Faults.Processes;
using Npgsql;

namespace Mesh.Faults.Databases;

/// <summary>Returns the number that a query asks for; null while the database does not answer.</summary>
internal delegate Task<long?> AskDatabase(string sql);

/// <summary>
/// A PostgreSQL of a scenario's own, in a temporary directory and on a Unix socket. It ends with this process, however that ends.
/// </summary>
/// <param name="output">The file with its log.</param>
internal sealed class PostgresServer(string output) : IAsyncDisposable
{
    /// <summary>Interrupts the server when the standard input is closed, which happens at the latest when this process ends.</summary>
    private const string Script = "exec >>\"$0\" 2>&1; \"$@\" & cat; kill -INT $!; wait";

    private const string StandbyName = "standby";

    private static readonly TimeSpan StartsWithin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    private static readonly string? Binaries = Directory.Exists("/usr/lib/postgresql")
        ? Directory.GetDirectories("/usr/lib/postgresql").Select(version => Path.Combine(version, "bin")).Where(Directory.Exists).Max()
        : null;

    private NpgsqlDataSource? _source;
    private Process? _server;

    /// <summary>Whether this machine has PostgreSQL.</summary>
    internal static bool IsInstalled => Binaries is not null;

    /// <summary>Whether it was started, and has not been stopped.</summary>
    internal bool IsRunning => _server is not null;

    /// <summary>The socket on which it listens.</summary>
    internal string Socket => Path.Combine(Host, ".s.PGSQL.5432");

    /// <summary>The directory of its files and its socket, which connection strings name as the host.</summary>
    internal string Host { get; } = Directory.CreateTempSubdirectory("mesh-pg-").FullName;

    /// <summary>How a node reaches it directly.</summary>
    internal string ConnectionString => ConnectionTo(Host);

    private string Data => Path.Combine(Host, "data");

    /// <summary>Returns a connection string of Npgsql.</summary>
    /// <param name="host">The host, or the directory of a socket.</param>
    /// <param name="port">The port.</param>
    internal static string ConnectionTo(string host, int port = 5432) =>
        string.Create(CultureInfo.InvariantCulture, $"Host={host};Port={port};Database=postgres;Username=mesh");

    /// <summary>Starts the server, and waits until it answers. The first time it makes its files.</summary>
    internal async Task StartAsync()
    {
        if (!Directory.Exists(Data))
        {
            await MakeFilesAsync("initdb", "--auth=trust", "--username=mesh", "--encoding=UTF8", "--locale=C", "--no-sync", Data).ConfigureAwait(false);
        }

        _source ??= NpgsqlDataSource.Create($"{ConnectionString};Timeout=2;Command Timeout=10");
        _server = Process.Start(Command([
            "sh", "-c", Script, output,
            .. Unprivileged(), Path.Combine(Binaries!, "postgres"), "-D", Data, "-k", Host, "-c", "listen_addresses=",
        ]));
        var began = Stopwatch.GetTimestamp();
        while (await AskAsync("select 1").ConfigureAwait(false) is null)
        {
            if (Stopwatch.GetElapsedTime(began) > StartsWithin)
            {
                throw new InvalidOperationException($"PostgreSQL does not answer: see {output}");
            }

            await Task.Delay(Look).ConfigureAwait(false);
        }
    }

    /// <summary>Starts the server as a standby, which has what another one has, and follows it until it is promoted.</summary>
    internal async Task FollowAsync(PostgresServer primary)
    {
        await MakeFilesAsync(
            "pg_basebackup", "--pgdata", Data, "--dbname", $"host={primary.Host} user=mesh application_name={StandbyName}",
            "--write-recovery-conf", "--checkpoint=fast", "--no-sync").ConfigureAwait(false);
        await StartAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Lets a standby take writes, and waits until it does. Not by <c>pg_promote()</c>: as long as that query runs, the standby can't apply what would
    /// remove rows that the query could see.
    /// </summary>
    internal Task PromoteAsync() => RunAsync([.. Unprivileged(), Path.Combine(Binaries!, "pg_ctl"), "promote", "--wait", "--pgdata", Data]);

    /// <summary>Has each commit wait until the standby has it, too.</summary>
    internal async Task WaitForStandbyAsync()
    {
        await AskAsync($"alter system set synchronous_standby_names = '{StandbyName}'").ConfigureAwait(false);
        await AskAsync("select pg_reload_conf()::int").ConfigureAwait(false);
    }

    /// <summary>Ends the server and starts it again.</summary>
    /// <param name="isCrash">Whether it ends at once, as after a fault. What it had not written to its log then is lost.</param>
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
        catch (Exception fault) when (
            fault is SocketException or TimeoutException or IOException
            || (fault is NpgsqlException && fault is not PostgresException { SqlState: ['4', '2', ..] })) // 42: the query is wrong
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
        await StopAsync(isCrash: false).ConfigureAwait(false);
        if (_source is not null)
        {
            await _source.DisposeAsync().ConfigureAwait(false);
        }

        Directory.Delete(Host, recursive: true);
    }

    /// <summary>Ends the server. <see cref="StartAsync"/> starts it again.</summary>
    /// <param name="isCrash">Whether it ends at once, as after a fault.</param>
    internal async Task StopAsync(bool isCrash)
    {
        if (_server is null)
        {
            return;
        }

        if (isCrash)
        {
            var process = File.ReadLines(Path.Combine(Data, "postmaster.pid")).First();
            Signals.TrySend(int.Parse(process, CultureInfo.InvariantCulture), Signal.Quit);
            while (File.Exists(Socket))
            {
                await Task.Delay(Look).ConfigureAwait(false); // otherwise the interrupt below may come first, and lets it end in order
            }
        }

        _server.StandardInput.Close();
        await _server.WaitForExitAsync().ConfigureAwait(false);
        _server.Dispose();
        _server = null;
    }

    private async Task MakeFilesAsync(string program, params string[] arguments)
    {
        if (Environment.IsPrivilegedProcess)
        {
            await RunAsync("chown", "postgres", Host).ConfigureAwait(false);
        }

        await RunAsync([.. Unprivileged(), Path.Combine(Binaries!, program), .. arguments]).ConfigureAwait(false);
    }

    /// <summary>PostgreSQL does not run as root, nor does PgBouncer.</summary>
    internal static string[] Unprivileged() =>
        Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"] : [];

    private static async Task RunAsync(params string[] command)
    {
        var start = Command(command);
        (start.RedirectStandardOutput, start.RedirectStandardError) = (true, true);
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var said = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync()).ConfigureAwait(false);
        await process.WaitForExitAsync().ConfigureAwait(false);
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{string.Join(' ', command)} failed: {string.Concat(said).Trim()}");
        }
    }

    private static ProcessStartInfo Command(string[] command) => new(command[0], command[1..])
    {
        RedirectStandardInput = true,
        WorkingDirectory = "/", // which every user can enter
    };
}
