using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Mesh.EntityFrameworkCore.Tests.RoundTrips;

/// <summary>A proxy on loopback that records the statements of each round trip to a test's PostgreSQL. It does not support TLS.</summary>
/// <remarks>A round trip begins when a client sends a message while the server owes it no ReadyForQuery message.</remarks>
internal sealed class RoundTripProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public RoundTripProxy(PostgresServer server)
    {
        _listener.Start();
        _ = AcceptAsync(new UnixDomainSocketEndPoint(Path.Combine(server.SocketDirectory, ".s.PGSQL.5432")));
    }

    /// <summary>The part of a connection string that leads through the proxy.</summary>
    public string Settings =>
        $"Host=127.0.0.1;Port={((IPEndPoint)_listener.LocalEndpoint).Port};SSL Mode=Disable;GSS Encryption Mode=Disable";

    /// <summary>The statements of each round trip. They are recorded before the server gets them.</summary>
    public ConcurrentQueue<string[]> RoundTrips { get; } = new();

    public void Dispose() => _listener.Dispose();

    /// <summary>Shows the messages of each read to an observer, and then forwards them.</summary>
    private static async Task ForwardAsync(Socket from, Socket to, bool hasStartupMessage, Action<List<Message>> observe)
    {
        var buffer = new byte[64 * 1024];
        byte[] unparsed = hasStartupMessage ? [0] : []; // the startup message has no type
        while (await from.ReceiveAsync(buffer) is > 0 and var count)
        {
            unparsed = [.. unparsed, .. buffer.AsSpan(0, count)];
            var messages = new List<Message>();
            while (unparsed.Length >= 5 && BinaryPrimitives.ReadInt32BigEndian(unparsed.AsSpan(1)) + 1 is var end && end <= unparsed.Length)
            {
                messages.Add(new((char)unparsed[0], Encoding.UTF8.GetString(unparsed, 5, end - 5).Split('\0', 3)));
                unparsed = unparsed[end..];
            }

            observe(messages);
            await to.SendAsync(buffer.AsMemory(0, count));
        }
    }

    private async Task AcceptAsync(EndPoint server)
    {
        try
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptSocketAsync(), server);
            }
        }
        catch (Exception exception) when (exception is SocketException or InvalidOperationException)
        {
            // The proxy was disposed.
        }
    }

    private async Task ServeAsync(Socket accepted, EndPoint address)
    {
        using var client = accepted;
        using var server = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        client.NoDelay = true;
        await server.ConnectAsync(address);
        var prepared = new Dictionary<string, string>();
        var owedAnswers = 0;
        await Task.WhenAny(
            ForwardAsync(client, server, hasStartupMessage: true, OnRequests),
            ForwardAsync(server, client, hasStartupMessage: false, OnAnswers));

        void OnAnswers(List<Message> messages) => Interlocked.Add(ref owedAnswers, -messages.Count(message => message.Type == 'Z'));

        void OnRequests(List<Message> messages)
        {
            var statements = new List<string>();
            foreach (var (type, texts) in messages)
            {
                if (type == 'P')
                {
                    prepared[texts[0]] = texts[1];
                }
                else if (type is 'B' or 'Q')
                {
                    statements.Add(type == 'Q' ? texts[0] : prepared[texts[1]]);
                }
            }

            var requests = messages.Count(message => message.Type is 'S' or 'Q' or '\0');
            if (requests > 0 && Interlocked.Add(ref owedAnswers, requests) == requests)
            {
                RoundTrips.Enqueue([.. statements]);
            }
        }
    }

    private sealed record Message(char Type, string[] Texts);
}
