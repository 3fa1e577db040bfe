using Akka.Actor;
using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>
/// Gives the process the exit code of a node that has ended itself, so that a supervisor knows whether to restart it. A program
/// that sets its own, or returns one from its <c>Main</c>, keeps that. Also prints the cause of code 78 on standard error.
/// </summary>
/// <remarks>A program may never stop its host, or not even dispose of it, so the code is set at each of these points.</remarks>
/// <param name="runtime">The node.</param>
/// <param name="process">Holds the exit code; null for that of this process.</param>
internal sealed class ExitCodeOnStop(MeshRuntime runtime, ProcessExitCode? process = null) : IHostedLifecycleService, IDisposable
{
    /// <summary>What Akka.Hosting sets when a node leaves or is removed: it is not the program's own.</summary>
    private const int OfAkka = -1;

    private static readonly TimeSpan PrintTimeout = TimeSpan.FromSeconds(1);

    private readonly ProcessExitCode _process = process ?? new();
    private int _hasPrinted;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        runtime.Lifecycle.Exited += _ => SetExitCode();
        ExitCodeOnFault.Watch(runtime.Lifecycle);
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        ExitCodeOnFault.OnHostStarted();
        return Task.CompletedTask;
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken)
    {
        SetExitCode();
        return Task.CompletedTask;
    }

    public void Dispose() => SetExitCode();

    /// <summary>Returns the exit code that the process gets.</summary>
    /// <param name="current">The one that it has.</param>
    /// <param name="reason">Why the node stopped; null if it never ran.</param>
    internal static int Choose(int current, CoordinatedShutdown.Reason? reason) => reason switch
    {
        null or CoordinatedShutdown.ActorSystemTerminateReason => current, // the program ended its actor system
        CoordinatedShutdown.ClusterLeavingReason or CoordinatedShutdown.ClusterDowningReason when current == OfAkka => ExitCode.Of(reason),
        _ => current == ExitCode.Stopped ? ExitCode.Of(reason) : current,
    };

    private void SetExitCode()
    {
        _process.Value = runtime.Lifecycle.AdjustExitCode(Choose(_process.Value, runtime.Lifecycle.ShutdownReason));
        if (runtime.Lifecycle.Ending is { ExitCode: ExitCode.BadConfiguration } end && Interlocked.Exchange(ref _hasPrinted, 1) == 0)
        {
            // While nobody reads standard output, the console's lock blocks standard error too.
            var printing = new Thread(() => _process.PrintError(end.Why)) { IsBackground = true };
            printing.Start();
            printing.Join(PrintTimeout);
        }
    }
}

/// <summary>The exit code and standard error of this process. Tests replace them, because they share one process.</summary>
internal class ProcessExitCode
{
    public virtual int Value
    {
        get => Environment.ExitCode;
        set => Environment.ExitCode = value;
    }

    public virtual void PrintError(string text) => Console.Error.WriteLine(text);
}
