using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Akka.Actor;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.FailureDetection;

/// <summary>Ends a process whose node has decided to exit, and whose starved thread pool cannot run the shutdown. Not thread-safe.</summary>
/// <param name="node">The node's clock and log.</param>
/// <param name="drainTimeout">The value of <c>mesh.drain.timeout</c>.</param>
/// <param name="exit">Ends the process with an exit code.</param>
internal sealed class ForcedExit(NodeContext node, TimeSpan drainTimeout, Action<int> exit)
{
    /// <summary>The phases of the shutdown that follow the drain: see <c>akka-defaults.conf</c>.</summary>
    private static readonly TimeSpan AfterDrain = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ExitHandlerTimeout = TimeSpan.FromSeconds(3);

    private TimeSpan? _decidedAt;
    private int? _loggedCode;

    /// <summary>Ends this process, even if a handler of <see cref="AppDomain.ProcessExit"/> waits for the thread pool.</summary>
    public static void EndProcess(int exitCode)
    {
        var exiting = new Thread(() => Environment.Exit(exitCode)) { IsBackground = true };
        exiting.UnsafeStart();
        exiting.Join(ExitHandlerTimeout);
        if (OperatingSystem.IsLinux() && Environment.ProcessId == 1)
        {
            ExitWithoutHandlers(exitCode); // Linux ignores a SIGKILL that the first process of a container sends to itself
        }

        using var process = Process.GetCurrentProcess();
        process.Kill();
    }

    /// <param name="reason">Why the node has decided to exit; null if it has not.</param>
    /// <param name="pool">The state of the thread pool.</param>
    public void Check(CoordinatedShutdown.Reason? reason, PoolHealth pool)
    {
        if (_loggedCode is { } code)
        {
            exit(code); // one check after the log line, so that the logger's thread has written it
            return;
        }

        if (reason is null)
        {
            return;
        }

        var (now, limit) = (node.Clock.Monotonic(), drainTimeout + AfterDrain);
        _decidedAt ??= now;
        if (now - _decidedAt >= limit && pool.StarvedFor is not null)
        {
            _loggedCode = ExitCode.Of(reason);
            node.Log.ExitForced(_loggedCode.Value, limit.TotalSeconds);
        }
    }

    [DllImport("libc", EntryPoint = "_exit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    [SuppressMessage("Interoperability", "SYSLIB1054", Justification = "LibraryImport needs unsafe code, which this assembly does not allow.")]
    private static extern void ExitWithoutHandlers(int exitCode);
}
