namespace Mesh.Background;

/// <summary>The function with which a test resets and seeds its own tables. A send can tell whether it runs in that function.</summary>
internal sealed class ResetFunction(Func<Task> function)
{
    private static readonly AsyncLocal<ResetFunction?> Current = new();

    private volatile bool _isRunning;

    /// <summary>Whether the function has tried to send through the outbox.</summary>
    public bool HasUsedOutbox { get; private set; }

    public static void OnOutboxUsed() => Current.Value?.HasUsedOutbox = true;

    /// <summary>Refuses a send that would wait for the end of the reset, or that the reset would delete.</summary>
    public static void ThrowIfRunning()
    {
        if (Current.Value is { _isRunning: true })
        {
            throw new InvalidOperationException(
                "Cannot call SendAsync in the function resetDatabase, because Mesh deletes its data after that function. Send after the "
                + "reset, or through db.Messages() or IMeshOutbox.");
        }
    }

    /// <summary>Runs the function outside of the test's synchronization context.</summary>
    public Task RunAsync() => Task.Run(async () =>
    {
        (Current.Value, _isRunning) = (this, true);
        try
        {
            await function().ConfigureAwait(false);
        }
        finally
        {
            _isRunning = false;
        }
    });
}
