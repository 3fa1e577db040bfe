using System.Collections.Immutable;
using Akka.Actor;

namespace Mesh.Hosting;

/// <summary>
/// Sets the exit code of a process that ends by an unhandled exception of its node, so that a supervisor knows whether to restart it: by a
/// <see cref="MeshConfigurationException"/>, or by a start of the host that a signal or the node's exit has canceled. .NET's own code
/// means a crash.
/// </summary>
internal static class ExitCodeOnFault
{
    private static int _isRegistered;
    private static NodeLifecycle? _node;
    private static StartupSignal? _signal;

    /// <summary>Handles all unhandled exceptions from now on.</summary>
    internal static void Register()
    {
        if (Interlocked.Exchange(ref _isRegistered, 1) == 0)
        {
            Volatile.Write(ref _signal, new());
            AppDomain.CurrentDomain.UnhandledException += static (_, unhandled) =>
            {
                if (unhandled.ExceptionObject is PortHeldException held)
                {
                    Console.Error.WriteLine(held.Message);
                    Environment.Exit(ExitCode.Removed); // another start may find the port free
                }

                if (FaultsOf(unhandled.ExceptionObject) is { IsEmpty: false } faults)
                {
                    Console.Error.WriteLine(string.Join(Environment.NewLine, faults));
                    Environment.Exit(ExitCode.BadConfiguration);
                }

                if (CodeOf(unhandled.ExceptionObject, Volatile.Read(ref _node)?.ShutdownReason) is { } code)
                {
                    Environment.Exit(code); // the log says why the node ended
                }

                // A node's start takes seconds, and the web server that starts after it throws if the host is stopping by then.
                if (IsCancellation(unhandled.ExceptionObject) && Volatile.Read(ref _signal)?.HasArrived() == true)
                {
                    Environment.Exit(ExitCode.Stopped);
                }
            };
        }
    }

    /// <summary>Uses the exit code of this node if its end cancels the start of the host.</summary>
    internal static void Watch(NodeLifecycle node) => Volatile.Write(ref _node, node);

    /// <summary>Called when the host has started. A cancellation that follows a signal is then the application's own error.</summary>
    internal static void OnHostStarted() => Interlocked.Exchange(ref _signal, null)?.Dispose();

    /// <summary>Returns the exit code of a node whose end is the cause of an exception; null if it is not.</summary>
    /// <param name="exception">What nobody has caught.</param>
    /// <param name="reason">Why the node stopped; null if it did not.</param>
    internal static int? CodeOf(object exception, CoordinatedShutdown.Reason? reason) =>
        exception is not OperationCanceledException
            || reason is null or CoordinatedShutdown.ActorSystemTerminateReason or CoordinatedShutdown.ClrExitReason // the program ended it
            ? null
            : ExitCode.Of(reason);

    /// <summary>Returns the faults of the configuration that an exception is about; none for any other exception.</summary>
    internal static ImmutableArray<string> FaultsOf(object exception) => exception switch
    {
        MeshConfigurationException fault => fault.Faults,
        AggregateException several when several.Flatten().InnerExceptions is var all && all.All(one => one is MeshConfigurationException) =>
            [.. all.Cast<MeshConfigurationException>().SelectMany(fault => fault.Faults)],
        _ => [],
    };

    /// <summary>A host that starts its services concurrently reports their exceptions together.</summary>
    private static bool IsCancellation(object exception) => exception is AggregateException several
        ? several.Flatten().InnerExceptions.All(one => one is OperationCanceledException)
        : exception is OperationCanceledException;
}
