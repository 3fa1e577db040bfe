using System.Runtime.CompilerServices;

namespace Mesh.Transport;

/// <summary>Awaits a read, and runs a batch meanwhile.</summary>
/// <remarks>
/// The batch runs on the thread that would only wait for more to read, which saves waking another one. If a piece blocks it, another thread
/// continues reading. If there is more to read at once, or the last batch was slow, the batch goes to another thread.
/// </remarks>
/// <param name="read">The read in progress.</param>
/// <param name="batch">The work from the previous read; null if there was none.</param>
internal readonly struct ReadAwaitable(ValueTask<bool> read, ReadBatch? batch) : ICriticalNotifyCompletion
{
    /// <summary>Whether the batch runs on this thread, as soon as the read is awaited.</summary>
    public bool RunsBatch => batch is not null;

    /// <summary>Always false with a batch: <see cref="UnsafeOnCompleted"/> runs it.</summary>
    public bool IsCompleted => batch is null && read.IsCompleted;

    public ReadAwaitable GetAwaiter() => this;

    public bool GetResult() => read.GetAwaiter().GetResult();

    public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

    public void UnsafeOnCompleted(Action continuation)
    {
        var mine = batch; // this struct belongs to the continuation, which may start before the batch does
        read.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(continuation);
        mine?.RunHere();
    }
}
