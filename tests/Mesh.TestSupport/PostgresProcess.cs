using System.Diagnostics;
using System.Globalization;

namespace Mesh.Tests.Support;

/// <summary>Runs a PostgreSQL server in a temporary directory. The server stops when this process exits, even after a crash.</summary>
/// <remarks>The fault suite and the benchmarks also compile this file, so it must not use xunit.</remarks>
internal sealed class PostgresProcess
{
    public const string NotInstalled = "PostgreSQL is not installed: apt-get install postgresql";

    /// <summary>The name by which a primary knows its standby.</summary>
    public const string StandbyName = "standby";

    /// <summary>Runs the server until the standard input is closed. The arguments are the directory, the log and the command.</summary>
    private const string Script = "exec >>\"$1\" 2>&1; shift; \"$@\" & cat; kill -INT $!; wait";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly string? Binaries = FindBinaries();

    private Process? _shell;

    public static bool IsInstalled => Binaries is not null;

    /// <summary>The prefix of a command that refuses to run as root, as PostgreSQL and PgBouncer do.</summary>
    public static string[] Unprivileged =>
        Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"] : [];

    /// <summary>The directory with the Unix socket and the data. Connection strings name it as the host.</summary>
    public string SocketDirectory { get; } = Directory.CreateTempSubdirectory("mesh-pg-").FullName;

    public string DataDirectory => Path.Combine(SocketDirectory, "data");

    /// <summary>The TCP port on 127.0.0.1, or null to listen only on the Unix socket.</summary>
    public int? TcpPort { get; init; }

    /// <summary>Server settings, each as <c>name=value</c>.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>The file to which the server appends its log, or null to discard the log.</summary>
    public string? LogFile { get; init; }

    /// <summary>Whether the files are deleted when the server stops, even after Ctrl+C. Such a server cannot be restarted.</summary>
    public bool DeletesFilesOnStop { get; init; }

    public bool IsRunning => _shell is not null;

    /// <summary>The ID of the running server's main process.</summary>
    public int ProcessId => int.Parse(File.ReadLines(Path.Combine(DataDirectory, "postmaster.pid")).First(), CultureInfo.InvariantCulture);

    private string Port => (TcpPort ?? 5432).ToString(CultureInfo.InvariantCulture);

    public static Task<string> GetVersionAsync() => RunAsync(GetProgram("postgres"), "--version");

    /// <summary>Creates the files of an empty server, whose user <c>mesh</c> needs no password.</summary>
    /// <param name="options">Further options of <c>initdb</c>.</param>
    public Task CreateAsync(params string[] options) =>
        CreateFilesAsync([GetProgram("initdb"), "--auth=trust", "--username=mesh", "--encoding=UTF8", .. options]);

    /// <summary>Creates the files of a standby, as a copy of a running server.</summary>
    public Task CreateStandbyAsync(PostgresProcess primary) => CreateFilesAsync([
        GetProgram("pg_basebackup"), "--dbname", $"host={primary.SocketDirectory} user=mesh application_name={StandbyName}",
        "--write-recovery-conf", "--checkpoint=fast", "--no-sync",
    ]);

    /// <summary>Starts the server, and waits until it accepts connections.</summary>
    /// <param name="isReady">Checks the server. The default runs <c>pg_isready</c>.</param>
    public async Task StartAsync(Func<Task<bool>>? isReady = null)
    {
        var script = DeletesFilesOnStop ? $"trap '' HUP INT TERM; {Script}; rm -rf \"$0\"" : Script;
        _shell = Process.Start(CreateStartInfo([
            "sh", "-c", script, SocketDirectory, LogFile ?? "/dev/null",
            .. Unprivileged, GetProgram("postgres"), "-D", DataDirectory, "-k", SocketDirectory, "-p", Port,
            "-h", TcpPort is null ? "" : "127.0.0.1", .. Settings.Select(setting => $"--{setting}"),
        ]));

        isReady ??= IsReadyAsync;
        var startedAt = Stopwatch.GetTimestamp();
        while (!await isReady().ConfigureAwait(false))
        {
            if (Stopwatch.GetElapsedTime(startedAt) > StartTimeout)
            {
                throw new InvalidOperationException($"PostgreSQL did not start within {StartTimeout}. Log file: {LogFile ?? "none"}");
            }

            await Task.Delay(PollInterval).ConfigureAwait(false);
        }
    }

    /// <summary>Promotes a standby, and waits until it accepts writes.</summary>
    /// <remarks>A query of <c>pg_promote()</c> would keep the standby from applying changes that remove rows.</remarks>
    public Task PromoteAsync() => RunAsync([.. Unprivileged, GetProgram("pg_ctl"), "promote", "--wait", "--pgdata", DataDirectory]);

    /// <summary>Shuts the server down if it is running. A standby receives all commits first.</summary>
    public async Task StopAsync()
    {
        using var shell = Interlocked.Exchange(ref _shell, null);
        if (shell is not null)
        {
            shell.StandardInput.Close();
            await shell.WaitForExitAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Stops the server, and deletes its files.</summary>
    public async Task DeleteAsync()
    {
        await StopAsync().ConfigureAwait(false);
        Directory.Delete(SocketDirectory, recursive: true);
    }

    /// <summary>Returns <c>POSTGRES_BIN</c> or else the directory of Debian's newest version. Returns null if there is no server.</summary>
    private static string? FindBinaries()
    {
        const string Versions = "/usr/lib/postgresql";
        if (Environment.GetEnvironmentVariable("POSTGRES_BIN") is { Length: > 0 } chosen)
        {
            return HasServer(chosen) ? chosen : null;
        }

        return Directory.Exists(Versions)
            ? Directory.GetDirectories(Versions).Select(version => Path.Combine(version, "bin")).Where(HasServer).Max()
            : null;

        // The package with only the client creates the same directory.
        static bool HasServer(string directory) => File.Exists(Path.Combine(directory, "initdb"));
    }

    private static string GetProgram(string name) => Path.Combine(Binaries ?? throw new InvalidOperationException(NotInstalled), name);

    private static async Task<string> RunAsync(params string[] command)
    {
        var (exitCode, output) = await TryRunAsync(command).ConfigureAwait(false);
        return exitCode == 0 ? output : throw new InvalidOperationException($"{string.Join(' ', command)} failed: {output}");
    }

    private static async Task<(int ExitCode, string Output)> TryRunAsync(params string[] command)
    {
        var startInfo = CreateStartInfo(command);
        startInfo.RedirectStandardOutput = true;
        startInfo.RedirectStandardError = true;
        using var process = Process.Start(startInfo)!;
        process.StandardInput.Close();
        var output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync())
            .ConfigureAwait(false);
        await process.WaitForExitAsync().ConfigureAwait(false);
        return (process.ExitCode, string.Concat(output).Trim());
    }

    private static ProcessStartInfo CreateStartInfo(string[] command) => new(command[0], command[1..])
    {
        RedirectStandardInput = true,
        WorkingDirectory = "/", // the user postgres may have no access to the current directory
    };

    private async Task CreateFilesAsync(string[] command)
    {
        if (Environment.IsPrivilegedProcess)
        {
            await RunAsync("chown", "postgres", SocketDirectory).ConfigureAwait(false);
        }

        await RunAsync([.. Unprivileged, .. command, "--pgdata", DataDirectory]).ConfigureAwait(false);
    }

    private async Task<bool> IsReadyAsync() =>
        (await TryRunAsync(GetProgram("pg_isready"), "-q", "-h", SocketDirectory, "-p", Port).ConfigureAwait(false)).ExitCode == 0;
}
