using System.Collections.Concurrent;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>Lets a sender wait until a handler in the same process has received its message. Thread-safe.</summary>
internal static class PendingMessages
{
    private static readonly ConcurrentDictionary<long, TaskCompletionSource> Pending = new();

    private static long _lastId;

    /// <summary>Sends a message with a new ID, and completes when the sender has returned and the handler has run.</summary>
    /// <exception cref="TimeoutException">The handler did not run in time.</exception>
    internal static async ValueTask SendAndWaitAsync(Func<OrderPlaced, ValueTask> send, TimeSpan timeout)
    {
        var message = new OrderPlaced(Interlocked.Increment(ref _lastId), Typed.Order.Sample);
        var handled = Pending[message.Id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            await send(message);
            await handled.Task.WaitAsync(timeout);
        }
        finally
        {
            Pending.TryRemove(message.Id, out _);
        }
    }

    /// <summary>Records that the handler of a message has run.</summary>
    internal static void OnHandled(OrderPlaced message) => Pending.GetValueOrDefault(message.Id)?.TrySetResult();
}

/// <summary>The message that every contender sends.</summary>
internal sealed record OrderPlaced(long Id, Typed.Order Order);
