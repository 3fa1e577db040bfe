using System.Runtime.InteropServices;

namespace Mesh.Hosting;

/// <summary>Notices a signal that asks the process to stop before its host has started. The host itself handles the signal. Thread-safe.</summary>
/// <remarks>The host's own token cannot tell this request from a failure: a service that fails to start also stops the host.</remarks>
internal sealed class StartupSignal : IDisposable
{
    private static readonly PosixSignal[] StopSignals = [PosixSignal.SIGTERM, PosixSignal.SIGINT, PosixSignal.SIGQUIT];

    /// <summary>The host's handler of a signal may run, and cancel the start, before the handler of this class does.</summary>
    private static readonly TimeSpan HandlerDelay = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource<bool> _hasArrived = new();
    private readonly PosixSignalRegistration[] _registrations;

    public StartupSignal() =>
        _registrations = [.. StopSignals.Select(signal => PosixSignalRegistration.Create(signal, _ => _hasArrived.TrySetResult(true)))];

    /// <summary>Returns whether a signal has arrived before <see cref="Dispose"/>. Blocks for up to a second.</summary>
    public bool HasArrived() => _hasArrived.Task.Wait(HandlerDelay) && _hasArrived.Task.Result;

    /// <summary>Stops watching, because the host has started.</summary>
    public void Dispose()
    {
        _hasArrived.TrySetResult(false);
        Array.ForEach(_registrations, registration => registration.Dispose());
    }
}
