using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Mesh.Benchmarks.Contenders.Outbox;

/// <summary>Lets a sender wait until a handler has received its message. Thread-safe.</summary>
/// <remarks>A handler in another process reports with a datagram on the loopback interface.</remarks>
internal static class PendingMessages
{
    private static readonly ConcurrentDictionary<long, TaskCompletionSource> Pending = new();

    private static readonly Socket Reports = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private static readonly int Port = Listen();

    private static long _lastId;

    /// <summary>Sends a message with a new ID, and completes when the sender has returned and the handler has run.</summary>
    /// <exception cref="TimeoutException">The handler did not run in time.</exception>
    internal static async ValueTask SendAndWaitAsync(Func<OrderPlaced, ValueTask> send, TimeSpan timeout)
    {
        var message = new OrderPlaced(Interlocked.Increment(ref _lastId), Port, Typed.Order.Sample);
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
    internal static void OnHandled(OrderPlaced message)
    {
        if (message.Port == Port)
        {
            Complete(message.Id);
        }
        else
        {
            Reports.SendTo(BitConverter.GetBytes(message.Id), new IPEndPoint(IPAddress.Loopback, message.Port));
        }
    }

    private static void Complete(long id) => Pending.GetValueOrDefault(id)?.TrySetResult();

    private static int Listen()
    {
        Reports.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _ = ReceiveAsync();
        return ((IPEndPoint)Reports.LocalEndPoint!).Port;

        static async Task ReceiveAsync()
        {
            var id = new byte[sizeof(long)];
            while (await Reports.ReceiveAsync(id) == id.Length)
            {
                Complete(BitConverter.ToInt64(id));
            }
        }
    }
}

/// <summary>The message that every contender sends.</summary>
internal sealed record OrderPlaced(long Id, int Port, Typed.Order Order);
