using System.Collections.Immutable;
using System.Text;

namespace Mesh.Faults.HttpCases;

/// <summary>What a caller gets when servers fail, refuse or change the protocol.</summary>
internal static class HttpFailureCases
{
    private const string Whole = "nginx: the last server's answer is passed on";
    private const string Once = "RFC 9110, 9.2.2";

    private static readonly ImmutableArray<string> Failures = ["500 Oops", "503 Busy", "429 Slow down"];

    internal static ImmutableArray<HttpCase> All =>
    [
        .. Failures.Select(status => HttpCase.Response(
            $"all servers answer {status[..3]} with `Retry-After` and a body", Whole, ScriptedReply.Of(status, "Retry-After: 7\r\n", "why"),
            response => $"{response.Status} {response.Header("Retry-After")} {response.Body}", $"{status[..3]} 7 why")),
        new("`POST`, and all answer 503", Whole, async trial =>
        {
            trial.Answer(ScriptedReply.Of("503 Busy", body: "why"));
            var response = await trial.SendAsync("POST /", "Content-Length: 1\r\n", "x").ConfigureAwait(false);
            return HttpCase.Differs($"{response.Status} {response.Body}", "503 why");
        }),
        new("`GET`, and the first server answers 503", "nginx: proxy_next_upstream", trial => RecoversAsync(trial, ScriptedReply.Of("503 Busy"))),
        new("`GET`, and the first server resets the connection", Once, trial => RecoversAsync(trial, ScriptedReply.Lost)),
        new("`GET` with a `Content-Type`, and the first server resets the connection", Once, trial => RecoversAsync(trial, ScriptedReply.Lost, "Content-Type: text/plain\r\n")),
        new("`GET`s, and servers reset keep-alive connections", "RFC 9112, 9.3.1", async trial =>
        {
            trial.Answer(request => request.Number > 1 ? ScriptedReply.Lost : ScriptedReply.Ok());
            var statuses = new List<int>();
            for (var turn = 0; turn < 6; turn++)
            {
                statuses.Add((await trial.SendAsync("GET /").ConfigureAwait(false)).Status);
            }

            return statuses.All(status => status == 200) ? null : string.Join(' ', statuses);
        }),
        new("`POST`s, and one server does not accept the connection in time", "nginx: proxy_connect_timeout", async trial =>
        {
            await trial.OverwhelmAsync().ConfigureAwait(false);
            var statuses = new[] { await StatusAsync(trial).ConfigureAwait(false), await StatusAsync(trial).ConfigureAwait(false) };
            return statuses.All(status => status == 200) ? null : string.Join(' ', statuses);

            static async Task<int> StatusAsync(HttpTrial trial) => (await trial.SendAsync("POST /", "Content-Length: 1\r\n", "x").ConfigureAwait(false)).Status;
        }),
        new("`POST`, and servers reset each connection: it runs once", Once, trial => RunsOnceAsync(trial, ScriptedReply.Lost, "x")),
        new("`POST` without a body, and servers close each connection", Once, trial => RunsOnceAsync(trial, new(string.Empty, Closes: true), string.Empty)),
        new("20 MB, refused with 413 before they were read", "RFC 9110, 15.5.14", RefuseEarlyAsync),
        new("20 MB, refused with 413 on keep-alive connections", "RFC 9110, 15.5.14", async trial =>
        {
            for (var turn = 0; turn < 4; turn++)
            {
                _ = await trial.SendAsync("GET /").ConfigureAwait(false);
            }

            return await RefuseEarlyAsync(trial).ConfigureAwait(false);
        }),
        new("a WebSocket", "RFC 6455, 4", async trial =>
        {
            trial.Answer(request => request.Header("Upgrade") == "websocket"
                ? new("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n", Echoes: true)
                : ScriptedReply.Of("400 No upgrade"));
            using var client = await trial.ConnectAsync().ConfigureAwait(false);
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(5));
            var (stream, input) = (client.GetStream(), new RawInput(client.GetStream()));
            await stream.WriteAsync(Encoding.ASCII.GetBytes(Upgrade), patience.Token).ConfigureAwait(false);
            if (await input.HeadAsync(patience.Token).ConfigureAwait(false) is not { } head || !head.Contains(" 101 ", StringComparison.Ordinal))
            {
                return "no 101";
            }

            await stream.WriteAsync("frames"u8.ToArray(), patience.Token).ConfigureAwait(false);
            return HttpCase.Differs(await input.TakeAsync(6, patience.Token).ConfigureAwait(false), "frames");
        }),
        new("a WebSocket that the server refuses with 403", "RFC 6455, 4.2.2", async trial =>
        {
            trial.Answer(ScriptedReply.Of("403 Forbidden", "Connection: close\r\n", "no"));
            using var client = await trial.ConnectAsync().ConfigureAwait(false);
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(5));
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(Upgrade), patience.Token).ConfigureAwait(false);
            var input = new RawInput(client.GetStream());
            var head = await input.HeadAsync(patience.Token).ConfigureAwait(false) ?? "a closed connection";
            return head.Contains(" 403 ", StringComparison.Ordinal)
                ? HttpCase.Differs(await input.BodyAsync(head, patience.Token).ConfigureAwait(false), "no")
                : head.Split("\r\n")[0];
        }),
    ];

    private const string Upgrade = $"GET / HTTP/1.1\r\nHost: {HttpTrial.Host}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";

    private static async Task<string?> RecoversAsync(HttpTrial trial, ScriptedReply first, string headers = "")
    {
        trial.AnswerFirst(first);
        var status = (await trial.SendAsync("GET /", headers).ConfigureAwait(false)).Status;
        return status == 200 ? null : $"{status}";
    }

    private static async Task<string?> RefuseEarlyAsync(HttpTrial trial)
    {
        const int Length = 20 << 20;
        trial.Answer(_ => ScriptedReply.Of("413 Too much", "Connection: close\r\n", "too much"), early: true);
        var response = await trial.SendAsync("POST /", $"Content-Length: {Length}\r\n", new string('x', Length)).ConfigureAwait(false);
        return HttpCase.Differs(response.Status == 0 ? response.Head : $"{response.Status} {response.Body}", "413 too much");
    }

    private static async Task<string?> RunsOnceAsync(HttpTrial trial, ScriptedReply reply, string body)
    {
        trial.Answer(reply);
        await trial.SendAsync("POST /", $"Content-Length: {body.Length}\r\n", body).ConfigureAwait(false);
        return trial.Seen.Length == 1 ? null : $"it runs {trial.Seen.Length} times";
    }
}
