using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Mesh.Faults.HttpCases;

/// <summary>An HTTP/1.1 server behind a proxy. It records the bytes that arrive, and sends those that a case sets.</summary>
internal sealed class ScriptedServer : IAsyncDisposable
{
    private readonly List<TcpClient> _queue = [];
    private TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentDictionary<TcpClient, bool> _open = [];
    private Task _accepting;

    internal ScriptedServer()
    {
        _listener.Start();
        Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        _accepting = AcceptAsync();
    }

    internal int Port { get; }

    /// <summary>All requests since the last reset, in the order of arrival.</summary>
    internal ConcurrentQueue<SeenRequest> Seen { get; } = [];

    /// <summary>Returns the answer to a request.</summary>
    internal Func<SeenRequest, ScriptedReply> Answer { get; set; } = _ => ScriptedReply.Ok();

    /// <summary>Whether it answers once it has the headers, without reading the body, and closes.</summary>
    internal bool AnswersEarly { get; set; }

    /// <summary>Listens on, but takes no connection any more, as a machine does that is overwhelmed.</summary>
    internal async Task StopAcceptingAsync()
    {
        await CloseAsync().ConfigureAwait(false);
        _listener = new TcpListener(IPAddress.Loopback, Port);
        _listener.Start(backlog: 1);
        for (var waiting = 0; waiting < 2; waiting++)
        {
            _queue.Add(new TcpClient());
            await _queue[^1].ConnectAsync(IPAddress.Loopback, Port).ConfigureAwait(false); // the system queues one more than asked
        }
    }

    /// <summary>Forgets what a case has set, and closes all connections.</summary>
    internal async Task ResetAsync()
    {
        if (_queue.Count > 0)
        {
            _queue.ForEach(waiting => waiting.Dispose());
            _queue.Clear();
            _listener.Stop();
            _listener = new TcpListener(IPAddress.Loopback, Port);
            _listener.Start();
            _accepting = AcceptAsync();
        }

        (Answer, AnswersEarly) = (_ => ScriptedReply.Ok(), false);
        CloseAll();
        Seen.Clear();
    }

    public async ValueTask DisposeAsync() => await CloseAsync().ConfigureAwait(false);

    private async Task CloseAsync()
    {
        _listener.Stop();
        CloseAll();
        await _accepting.ConfigureAwait(false);
    }

    private void CloseAll()
    {
        foreach (var client in _open.Keys)
        {
            client.Dispose();
        }
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptTcpClientAsync().ConfigureAwait(false));
            }
        }
        catch (Exception stopped) when (stopped is SocketException or ObjectDisposedException)
        {
            // the case is over
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        _open[client] = true;
        try
        {
            using (client)
            {
                var input = new RawInput(client.GetStream());
                for (var number = 1; await input.HeadAsync().ConfigureAwait(false) is { } head; number++)
                {
                    if (!AnswersEarly && RawInput.Header(head, "Expect") is not null)
                    {
                        await client.GetStream().WriteAsync("HTTP/1.1 100 Continue\r\n\r\n"u8.ToArray()).ConfigureAwait(false);
                    }

                    var body = AnswersEarly ? string.Empty : await input.BodyAsync(head).ConfigureAwait(false);
                    var request = new SeenRequest(head, body, number);
                    Seen.Enqueue(request);
                    if (!await SendAsync(client, Answer(request)).ConfigureAwait(false) || AnswersEarly)
                    {
                        return;
                    }
                }
            }
        }
        catch (Exception broken) when (broken is IOException or SocketException or ObjectDisposedException or FormatException)
        {
            // the proxy or the case has closed the connection
        }
        finally
        {
            _open.TryRemove(client, out _);
        }
    }

    /// <summary>Sends an answer; false if the connection ends with it.</summary>
    private static async Task<bool> SendAsync(TcpClient client, ScriptedReply reply)
    {
        if (reply.Resets)
        {
            client.LingerState = new LingerOption(enable: true, seconds: 0);
            return false;
        }

        var stream = client.GetStream();
        await stream.WriteAsync(Encoding.Latin1.GetBytes(reply.Bytes)).ConfigureAwait(false);
        if (reply.Echoes)
        {
            await stream.CopyToAsync(stream).ConfigureAwait(false);
        }

        return !reply.Closes;
    }
}

/// <summary>A request as it arrived. Each character is one byte.</summary>
/// <param name="Head">The request line and the headers.</param>
/// <param name="Body">The body, without chunks.</param>
/// <param name="Number">Its number on its connection, from 1.</param>
internal sealed record SeenRequest(string Head, string Body, int Number)
{
    internal string Method => Head.Split(' ')[0];

    /// <summary>The request target: usually a path and query.</summary>
    internal string Target => Head.Split("\r\n")[0].Split(' ')[1];

    /// <summary>The values of a header, in their order, joined with commas; null without one.</summary>
    internal string? Header(string name) => RawInput.Header(Head, name);
}

/// <summary>What a server sends. Each character is one byte.</summary>
/// <param name="Bytes">The whole response.</param>
/// <param name="Closes">Whether it then closes the connection.</param>
/// <param name="Resets">Whether it resets the connection instead.</param>
/// <param name="Echoes">Whether it then sends back what it receives, until the other side closes.</param>
internal sealed record ScriptedReply(string Bytes, bool Closes = false, bool Resets = false, bool Echoes = false)
{
    internal static ScriptedReply Lost { get; } = new(string.Empty, Resets: true);

    /// <summary>Returns a response with a length.</summary>
    internal static ScriptedReply Of(string status, string headers = "", string body = "") =>
        new(string.Create(CultureInfo.InvariantCulture, $"HTTP/1.1 {status}\r\n{headers}Content-Length: {body.Length}\r\n\r\n{body}"));

    internal static ScriptedReply Ok(string headers = "") => Of("200 OK", headers, "ok");
}
