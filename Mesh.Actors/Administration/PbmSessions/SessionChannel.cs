using System.IO.Pipelines;
using Mesh.Inspection.Protocol;

namespace Mesh.Administration;

/// <summary>
/// The messages of one session, with time limits. The next message is always being read, so that a <see cref="Cancel"/> or a
/// disconnect is noticed while a command runs.
/// </summary>
/// <remarks>Not thread-safe: only the session's own loop uses it.</remarks>
internal sealed class SessionChannel(IDuplexPipe transport, PbmLimits limits, TimeProvider clock) : IAsyncDisposable
{
    private static readonly TimeSpan FinalSendTimeout = TimeSpan.FromSeconds(1);

    private readonly FrameReader _reader = new(transport.Input);
    private readonly FrameWriter _writer = new(transport.Output);
    private readonly CancellationTokenSource _closed = new();
    private Task<InspectionMessage?>? _next;

    /// <summary>The message that is being read; stays the same until <see cref="ReceiveAsync"/> has returned it.</summary>
    public Task<InspectionMessage?> Next => _next ??= _reader.ReadAsync(_closed.Token);

    /// <summary>Receives the client's first message; null when it disconnects without one.</summary>
    /// <exception cref="TimeoutException">It took too long.</exception>
    public Task<InspectionMessage?> ReceiveHelloAsync(CancellationToken stop) => TakeAsync(limits.HelloTimeout, stop);

    /// <summary>Receives the next message; null when the client has disconnected.</summary>
    /// <exception cref="TimeoutException">It took too long.</exception>
    public Task<InspectionMessage?> ReceiveAsync(CancellationToken stop) => TakeAsync(limits.IdleTimeout, stop);

    /// <summary>Sends a message, and waits until the client has read enough of the earlier ones.</summary>
    /// <exception cref="IOException">The client has disconnected, or does not read.</exception>
    public Task SendAsync(InspectionMessage message, CancellationToken stop) =>
        SendAsync(message, limits.IdleTimeout, stop);

    /// <summary>Sends the message that ends the session, with a short timeout.</summary>
    /// <exception cref="IOException">The client has disconnected, or does not read.</exception>
    public Task SendLastAsync(InspectionMessage message) =>
        SendAsync(message, FinalSendTimeout, CancellationToken.None);

    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        if (_next is { } pending)
        {
            // The caller completes the transport next, which must not happen during a read.
            await pending.ContinueWith(
                static read => _ = read.Exception,
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
        }

        _closed.Dispose();
    }

    private async Task<InspectionMessage?> TakeAsync(TimeSpan limit, CancellationToken stop)
    {
        var message = await Next.WaitAsync(limit, clock, stop);
        _next = null;
        return message;
    }

    private async Task SendAsync(InspectionMessage message, TimeSpan limit, CancellationToken stop)
    {
        try
        {
            await _writer.WriteAsync(message, _closed.Token).WaitAsync(limit, clock, stop);
        }
        catch (TimeoutException)
        {
            throw new IOException($"The client read no output for {limit}.");
        }
    }
}
