using Mesh.Storage;

namespace Mesh.TestKit.Fixtures;

/// <summary>Limits an operation in real time, and remembers what the operation is waiting for.</summary>
internal sealed class TestDeadline(CancellationToken token)
{
    /// <summary>Most waits end within a few turns of the thread pool, which is sooner than the shortest timer.</summary>
    private const int QuickRounds = 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(2);

    public CancellationToken Token => token;

    /// <summary>What the exception names if the time is up.</summary>
    public string Awaited { get; set; } = "the store";

    /// <summary>Runs an operation outside of the test's synchronization context.</summary>
    /// <param name="timeout">The time limit.</param>
    /// <param name="operation">The operation.</param>
    /// <param name="describeTimeout">Returns the message of the exception, given what was awaited.</param>
    public static async Task RunAsync(TimeSpan timeout, Func<TestDeadline, Task> operation, Func<string, string> describeTimeout)
    {
        using var source = new CancellationTokenSource(timeout);
        var deadline = new TestDeadline(source.Token);
        try
        {
            await Task.Run(() => operation(deadline)).ConfigureAwait(false);
        }
        catch (Exception exception) when (
            source.IsCancellationRequested && exception is OperationCanceledException or StoreUnavailableException)
        {
            throw new TimeoutException(describeTimeout(deadline.Awaited), exception);
        }
    }

    /// <summary>Repeats a search until it finds nothing.</summary>
    public async Task WaitUntilNoneAsync(Func<Task<string[]>> findRemaining)
    {
        for (var round = 0; await findRemaining().ConfigureAwait(false) is { Length: > 0 } remaining; round++)
        {
            Awaited = string.Join(", ", remaining.Distinct());
            await Task.Delay(round < QuickRounds ? TimeSpan.Zero : Interval, token).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }
    }
}
