using System.Collections.Immutable;
using System.Net.Sockets;
using System.Text;

namespace Mesh.Faults.HttpCases;

/// <summary>A client, a proxy, and two servers behind it, for one case at a time.</summary>
/// <param name="proxyPort">The port that the proxy listens on.</param>
/// <param name="servers">The servers.</param>
internal sealed class HttpTrial(int proxyPort, ImmutableArray<ScriptedServer> servers)
{
    /// <summary>The name that the proxy knows the servers by.</summary>
    internal const string Host = "echo.mesh";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>The requests that have arrived at either server.</summary>
    internal ImmutableArray<SeenRequest> Seen => [.. servers.SelectMany(server => server.Seen)];

    /// <summary>Has the first server take no connection any more.</summary>
    internal Task OverwhelmAsync() => servers[0].StopAcceptingAsync();

    /// <summary>Sets what both servers answer.</summary>
    internal void Answer(Func<SeenRequest, ScriptedReply> answer, bool early = false)
    {
        foreach (var server in servers)
        {
            (server.Answer, server.AnswersEarly) = (answer, early);
        }
    }

    /// <summary>Sets the answer of all requests to both servers.</summary>
    internal void Answer(ScriptedReply reply) => Answer(_ => reply);

    /// <summary>Sets the answer of the first request that arrives; all others get a good one.</summary>
    internal void AnswerFirst(ScriptedReply reply)
    {
        var arrived = 0;
        Answer(_ => Interlocked.Increment(ref arrived) == 1 ? reply : ScriptedReply.Ok());
    }

    /// <summary>Sends a request on a connection of its own, and reads until the proxy closes it.</summary>
    internal Task<RawResponse> SendAsync(string line, string headers = "", string body = "") =>
        SendRawAsync($"{line} HTTP/1.1\r\nHost: {Host}\r\n{headers}Connection: close\r\n\r\n{body}");

    /// <inheritdoc cref="SendAsync"/>
    internal async Task<RawResponse> SendRawAsync(string request)
    {
        using var client = await ConnectAsync().ConfigureAwait(false);
        using var patience = new CancellationTokenSource(Patience);
        var stream = client.GetStream();
        var input = new RawInput(stream);
        var sending = stream.WriteAsync(Encoding.Latin1.GetBytes(request), patience.Token).AsTask();
        try
        {
            return await RawResponse.OfAsync(await input.RestAsync(patience.Token).ConfigureAwait(false), request.StartsWith("HEAD", StringComparison.Ordinal)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return RawResponse.None("no answer within 10 s");
        }
        catch (IOException)
        {
            return RawResponse.None("a reset connection");
        }
        finally
        {
            await Task.WhenAny(sending).ConfigureAwait(false); // a proxy may close before it has read everything
        }
    }

    /// <summary>Connects to the proxy.</summary>
    internal async Task<TcpClient> ConnectAsync()
    {
        var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", proxyPort).ConfigureAwait(false);
        return client;
    }

    /// <summary>Runs a case.</summary>
    /// <returns>What came instead of what is right; null if it was right.</returns>
    internal async Task<string?> RunAsync(HttpCase what)
    {
        foreach (var server in servers)
        {
            await server.ResetAsync().ConfigureAwait(false);
        }

        try
        {
            return await what.Check(this).ConfigureAwait(false);
        }
        catch (Exception fault) when (fault is IOException or SocketException or OperationCanceledException)
        {
            return fault is OperationCanceledException ? "no answer in time" : fault.Message;
        }
    }
}

/// <summary>A response as it came. Each character is one byte.</summary>
/// <param name="Status">The status; 0 without a response.</param>
/// <param name="Head">The status line and the headers.</param>
/// <param name="Body">The body, without chunks.</param>
/// <param name="IsWhole">Whether the response is complete, as far as a client can determine.</param>
internal sealed record RawResponse(int Status, string Head, string Body, bool IsWhole)
{
    internal static RawResponse None(string why) => new(0, why, string.Empty, IsWhole: false);

    /// <summary>Parses the last response of a connection.</summary>
    internal static async Task<RawResponse> OfAsync(string text, bool hasNoBody)
    {
        while (true)
        {
            var end = text.IndexOf("\r\n\r\n", StringComparison.Ordinal);
            if (end < 0 || !int.TryParse(text.Split(' ').ElementAtOrDefault(1), out var status))
            {
                return None(text.Length == 0 ? "a closed connection" : "no HTTP");
            }

            var (head, body) = (text[..(end + 2)], text[(end + 4)..]);
            if (status is >= 200 or 101)
            {
                return hasNoBody ? new(status, head, body, IsWhole: body.Length == 0) : await WithBodyAsync(status, head, body).ConfigureAwait(false);
            }

            text = body; // an interim response comes first
        }
    }

    internal string? Header(string name) => RawInput.Header(Head, name);

    private static async Task<RawResponse> WithBodyAsync(int status, string head, string body)
    {
        if (RawInput.Header(head, "Transfer-Encoding") is not null)
        {
            try
            {
                using var chunks = new MemoryStream(Encoding.Latin1.GetBytes(body));
                return new(status, head, await new RawInput(chunks).BodyAsync(head).ConfigureAwait(false), IsWhole: true);
            }
            catch (IOException)
            {
                return new(status, head, body, IsWhole: false);
            }
        }

        return new(status, head, body, RawInput.Header(head, "Content-Length") is not { } length || length == $"{body.Length}" || status is 204 or 304);
    }
}
