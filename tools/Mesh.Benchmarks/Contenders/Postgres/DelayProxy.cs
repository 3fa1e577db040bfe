using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Mesh.Benchmarks.Contenders.Postgres;

/// <summary>A TCP proxy on loopback that delays a server's answers. As in a network, the delays of packets in flight overlap.</summary>
/// <remarks>It uses blocking threads, because .NET's timers are too coarse, and the thread pool spins. It ends with its process.</remarks>
internal sealed partial class DelayProxy
{
    private const int BufferBytes = 32 * 1024;
    private const int MaxPacketsInFlight = 1_024;
    private const short PollIn = 1;

    private long _delayTicks;

    internal TimeSpan Delay
    {
        get => new(Volatile.Read(ref _delayTicks));
        set => Volatile.Write(ref _delayTicks, value.Ticks);
    }

    private static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    /// <summary>Starts forwarding to a port on loopback, and returns the proxy's port.</summary>
    internal int Start(int serverPort)
    {
        var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        StartThread(() =>
        {
            while (true)
            {
                var client = listener.AcceptSocket();
                StartThread(() => Serve(client, serverPort));
            }
        });
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private static void StartThread(Action action)
    {
        new Thread(Run) { IsBackground = true }.Start();

        void Run()
        {
            try
            {
                action();
            }
            catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
            {
                // One side has closed its connection.
            }
        }
    }

    private static void ForwardRequests(Socket client, Socket server)
    {
        var buffer = new byte[BufferBytes];
        try
        {
            while (client.Receive(buffer) is > 0 and var length)
            {
                server.Send(buffer.AsSpan(0, length));
            }
        }
        finally
        {
            server.Shutdown(SocketShutdown.Send);
        }
    }

    /// <summary>Waits for data, and returns false after the timeout. Without a socket, it only waits.</summary>
    private static bool WaitForData(Socket? socket, TimeSpan timeout)
    {
        var request = new PollRequest((int)(socket?.Handle ?? -1), PollIn, ReturnedEvents: 0);
        var (seconds, ticks) = Math.DivRem(Math.Max(0, timeout.Ticks), TimeSpan.TicksPerSecond);
        return Poll(ref request, 1, new(seconds, ticks * TimeSpan.NanosecondsPerTick), signals: 0) > 0;
    }

    [LibraryImport("libc", EntryPoint = "ppoll")]
    private static partial int Poll(ref PollRequest request, nuint count, in PollTimeout timeout, nint signals);

    private void Serve(Socket client, int serverPort)
    {
        using (client)
        {
            using var server = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            client.NoDelay = true;
            server.Connect(IPAddress.Loopback, serverPort);
            StartThread(() => ForwardRequests(client, server));
            ForwardAnswers(server, client);
            client.Shutdown(SocketShutdown.Both);
        }
    }

    private void ForwardAnswers(Socket server, Socket client)
    {
        var buffer = new byte[BufferBytes];
        var inFlight = new Queue<(TimeSpan Due, byte[] Bytes)>();
        var isOpen = true;
        while (isOpen || inFlight.Count > 0)
        {
            var canReceive = isOpen && inFlight.Count < MaxPacketsInFlight;
            if (inFlight.Count == 0 || WaitForData(canReceive ? server : null, inFlight.Peek().Due - Now))
            {
                var length = server.Receive(buffer);
                isOpen = length > 0;
                inFlight.Enqueue((Now + Delay, buffer[..length]));
            }

            while (inFlight.Count > 0 && inFlight.Peek().Due <= Now)
            {
                client.Send(inFlight.Dequeue().Bytes);
            }
        }
    }

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollRequest(int Descriptor, short Events, short ReturnedEvents);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollTimeout(long Seconds, long Nanoseconds);
}
