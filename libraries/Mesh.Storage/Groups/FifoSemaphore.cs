namespace Mesh.Storage;

/// <summary>An asynchronous semaphore that admits waiting callers in order of arrival. Thread-safe.</summary>
/// <param name="places">How many callers it admits at a time.</param>
/// <param name="resumption">See <see cref="StoreOptions.Resumption"/>.</param>
internal sealed class FifoSemaphore(int places, TaskCreationOptions resumption)
{
    private readonly Lock _lock = new();
    private LinkedList<TaskCompletionSource<bool>>? _waiting; // with those that have given up
    private int _free = places; // negative while callers hold places that were removed

    /// <summary>Waits for a place, which the caller then has to <see cref="Release"/>; false if it has given up.</summary>
    public ValueTask<bool> TakeAsync(CancellationToken giveUp) => TakeAsync(isUrgent: false, giveUp);

    /// <summary>Waits for a place; an urgent caller goes to the front of the queue.</summary>
    public ValueTask<bool> TakeAsync(bool isUrgent, CancellationToken giveUp)
    {
        TaskCompletionSource<bool> turn;
        lock (_lock)
        {
            if (TryTake())
            {
                return new(true);
            }

            turn = new(resumption);
            _waiting ??= new();
            _ = isUrgent ? _waiting.AddFirst(turn) : _waiting.AddLast(turn);
        }

        return WaitAsync(turn, giveUp);
    }

    /// <summary>Takes a place if there is one at once.</summary>
    public bool TryTake()
    {
        lock (_lock)
        {
            if (_free <= 0)
            {
                return false;
            }

            _free--;
            return true;
        }
    }

    /// <summary>Gives the place to the next one.</summary>
    public void Release()
    {
        TaskCompletionSource<bool>? next;
        do
        {
            lock (_lock)
            {
                next = _waiting?.First?.Value;
                if (next is null || _free < 0)
                {
                    _free++;
                    return;
                }

                _waiting!.RemoveFirst();
            }
        }
        while (!next.TrySetResult(true));
    }

    /// <summary>Adds places, or removes places if the number is negative. A place in use is removed when it is released.</summary>
    public void AddPlaces(int count)
    {
        lock (_lock)
        {
            _free += Math.Min(count, 0);
        }

        for (var added = 0; added < count; added++)
        {
            Release();
        }
    }

    private static async ValueTask<bool> WaitAsync(TaskCompletionSource<bool> turn, CancellationToken giveUp)
    {
        using (giveUp.UnsafeRegister(static turn => ((TaskCompletionSource<bool>)turn!).TrySetResult(false), turn))
        {
            return await turn.Task.ConfigureAwait(false);
        }
    }
}
