using Mesh.Configuration;

namespace Mesh.Routing;

/// <summary>Lets the requests of a program wait while its node starts. Thread-safe.</summary>
/// <param name="limits">How many may wait, and for how long.</param>
/// <param name="clock">The clock of their deadlines.</param>
internal sealed class StartGate(RequestLimits limits, TimeProvider clock)
{
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _waiting;
    private string? _exitDescription;

    /// <summary>Whether the node has been in a cluster, or has stopped. It never closes again.</summary>
    public bool IsOpen => _opened.Task.IsCompleted;

    /// <summary>Completes when the gate opens.</summary>
    public Task Opened => _opened.Task;

    /// <summary>Why the node has exited, for the requests that follow; null while it starts, runs or drains.</summary>
    public string? ExitDescription => Volatile.Read(ref _exitDescription);

    public void Open() => _opened.TrySetResult();

    /// <summary>Records that the node has exited, and releases the requests that wait for its start.</summary>
    public void MarkExited(string description)
    {
        Volatile.Write(ref _exitDescription, description);
        Open();
    }

    /// <summary>
    /// Waits until the gate is open. Returns the request's result if it stays closed until the deadline; null if the request can be sent.
    /// </summary>
    /// <param name="options">The request's options, with the time that is left of its deadline when it can be sent.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public async Task<(RequestResult? End, RequestOptions Options)> WaitAsync(RequestOptions options, CancellationToken cancellation)
    {
        var deadline = options.Deadline ?? limits.DefaultDeadline;
        if (deadline <= TimeSpan.Zero || deadline > limits.MaxDeadline)
        {
            return (null, options); // it is refused
        }

        var began = clock.GetTimestamp();
        try
        {
            if (Interlocked.Increment(ref _waiting) > limits.MaxInFlight)
            {
                return (RequestResults.TooManyInFlight(limits.MaxInFlight), options);
            }

            await _opened.Task.WaitAsync(deadline, clock, cancellation).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return (RequestResults.NotStarted, options);
        }
        catch (OperationCanceledException)
        {
            return (RequestResults.CancelledAtStart, options);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }

        if (options.Deadline is null)
        {
            return (null, options); // the service may have another default, which this node did not know before
        }

        var left = deadline - clock.GetElapsedTime(began);
        return (left > TimeSpan.Zero ? null : RequestResults.NotStarted, options with { Deadline = left });
    }
}
