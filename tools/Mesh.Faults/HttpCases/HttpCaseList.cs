using System.Collections.Immutable;

namespace Mesh.Faults.HttpCases;

/// <summary>What goes through a proxy when everything works.</summary>
internal static class HttpCaseList
{
    private const string AsSent = "RFC 9112, 3.2.1";
    private const string Utf8 = "M\u00C3\u00BCnchen"; // the bytes of UTF-8, a character each
    private const string Host = $"Host: {HttpTrial.Host}\r\nConnection: close\r\n";

    internal static ImmutableArray<HttpCase> All { get; } = [.. Targets, .. Requests, .. Bodies, .. BrokenRequests, .. Responses, .. HttpFailureCases.All];

    private static ImmutableArray<HttpCase> Targets =>
    [
        HttpCase.Target("/.well-known/a%2520b", AsSent),
        HttpCase.Target("/a%2Fb/%7ec", AsSent),
        HttpCase.Target("/x?u=%2e%2e%2f&v=%7e", AsSent),
        HttpCase.Target("//a//b/", AsSent),
        HttpCase.Target("/a;p=1/$&'()*+,=:@!", AsSent),
        HttpCase.Target("/a/../b", AsSent),
        HttpCase.Target("/a?b?c=/d", AsSent),
        HttpCase.Target($"http://{HttpTrial.Host}/a%20b?c", "RFC 9112, 3.2.2", "/a%20b?c", $"http://{HttpTrial.Host}/a%20b?c"),
        HttpCase.Target($"http://{HttpTrial.Host}?a=/b", "RFC 9112, 3.2.1", "/?a=/b", $"http://{HttpTrial.Host}/?a=/b", $"http://{HttpTrial.Host}?a=/b"),
    ];

    private static ImmutableArray<HttpCase> Requests =>
    [
        HttpCase.Request("a cookie in UTF-8", "RFC 9110, 5.5", $"Cookie: city={Utf8}\r\n", request => request.Header("Cookie"), $"city={Utf8}"),
        HttpCase.Request("a header in Latin-1", "RFC 9110, 5.5", "X-City: M\u00FCnchen\r\n", request => request.Header("X-City"), "M\u00FCnchen"),
        new("a header that `Connection` names", "RFC 9110, 7.6.1", async trial =>
        {
            using var client = await trial.ConnectAsync().ConfigureAwait(false);
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(5));
            await client.GetStream().WriteAsync(System.Text.Encoding.ASCII.GetBytes($"GET / HTTP/1.1\r\nHost: {HttpTrial.Host}\r\nX-Hop: 1\r\nConnection: X-Hop\r\n\r\n"), patience.Token).ConfigureAwait(false);
            var head = await new RawInput(client.GetStream()).HeadAsync(patience.Token).ConfigureAwait(false);
            return trial.Seen is [var request, ..] ? HttpCase.Differs(request.Header("X-Hop"), null) : $"refused: {head?.Split("\r\n")[0]}";
        }),
        HttpCase.Request("`Proxy-Connection` and `Keep-Alive`", "RFC 9110, 7.6.1", "Proxy-Connection: keep-alive\r\nKeep-Alive: timeout=5\r\n", request => request.Header("Proxy-Connection") ?? request.Header("Keep-Alive"), null),
        HttpCase.Request("a repeated header", "RFC 9110, 5.3", "X-A: 1\r\nX-A: 2\r\n", request => request.Header("X-A"), "1, 2"),
        HttpCase.Request("a header without a value", "RFC 9110, 5.5", "X-Empty:\r\n", request => request.Header("X-Empty"), string.Empty),
        HttpCase.Request("a user name and password", "RFC 9110, 11.6.2", "Authorization: Basic YTpi\r\n", request => request.Header("Authorization"), "Basic YTpi"),
        new("the method `PROPFIND`, and `get`, which differs from `GET`", "RFC 9110, 9.1", async trial =>
        {
            await trial.SendAsync("PROPFIND /").ConfigureAwait(false);
            var status = (await trial.SendAsync("get /").ConfigureAwait(false)).Status;
            var methods = string.Join(' ', trial.Seen.Select(request => request.Method).Order(StringComparer.Ordinal));
            return methods == "PROPFIND get" || (methods == "PROPFIND" && status is >= 400) ? null : $"`{methods}`"; // it may refuse what it does not know
        }),
    ];

    private static ImmutableArray<HttpCase> Bodies =>
    [
        new("a chunked request body", "RFC 9112, 7.1", trial => BodyAsync(trial, "POST", "Transfer-Encoding: chunked\r\n", "2\r\nab\r\n1;x=y\r\nc\r\n0\r\n\r\n")),
        new("a `GET` with a body", "RFC 9110, 9.3.1", trial => BodyAsync(trial, "GET", "Content-Length: 3\r\n", "abc")),
        new("a `DELETE` with a body", "RFC 9110, 9.3.5", trial => BodyAsync(trial, "DELETE", "Content-Length: 3\r\n", "abc")),
        new("`Expect: 100-continue`", "RFC 9110, 10.1.1", async trial =>
        {
            using var client = await trial.ConnectAsync().ConfigureAwait(false);
            var (stream, input) = (client.GetStream(), new RawInput(client.GetStream()));
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(5));
            await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes($"POST / HTTP/1.1\r\n{Host}Expect: 100-continue\r\nContent-Length: 3\r\n\r\n"), patience.Token).ConfigureAwait(false);
            try
            {
                var interim = await input.HeadAsync(patience.Token).ConfigureAwait(false);
                await stream.WriteAsync("abc"u8.ToArray(), patience.Token).ConfigureAwait(false);
                await input.RestAsync(patience.Token).ConfigureAwait(false);
                return interim?.Contains(" 100 ", StringComparison.Ordinal) == true ? HttpCase.Differs(trial.Seen.FirstOrDefault()?.Body, "abc") : interim?.Split("\r\n")[0] ?? "nothing";
            }
            catch (OperationCanceledException)
            {
                return "no `100 Continue`";
            }
        }),
    ];

    private static ImmutableArray<HttpCase> BrokenRequests =>
    [
        HttpCase.Broken("two `Content-Length` headers", "RFC 9112, 6.3", $"POST / HTTP/1.1\r\n{Host}Content-Length: 1\r\nContent-Length: 2\r\n\r\nxy"),
        HttpCase.Broken("`Content-Length` with chunked encoding", "RFC 9112, 6.1", $"POST / HTTP/1.1\r\n{Host}Content-Length: 4\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\nGET /b HTTP/1.1\r\n{Host}\r\n", seen => seen.Body == "x"),
        HttpCase.Broken("a space before a header's colon", "RFC 9112, 5.1", $"GET / HTTP/1.1\r\n{Host}X-A : 1\r\n\r\n"),
        HttpCase.Broken("a folded header", "RFC 9112, 5.2", $"GET / HTTP/1.1\r\n{Host}X-A: 1\r\n 2\r\n\r\n", seen => !seen.Head.Contains("\r\n 2", StringComparison.Ordinal)),
    ];

    private static ImmutableArray<HttpCase> Responses =>
    [
        HttpCase.Response("a file name in Latin-1", "RFC 9110, 5.5", ScriptedReply.Ok("Content-Disposition: attachment; filename=\"caf\u00E9.txt\"\r\n"), response => response.Header("Content-Disposition"), "attachment; filename=\"caf\u00E9.txt\""),
        HttpCase.Response("two cookies", "RFC 6265, 3", ScriptedReply.Ok("Set-Cookie: a=1; Path=/\r\nSet-Cookie: b=2\r\n"), response => $"{response.Head.Split("\r\n").Count(line => line.StartsWith("Set-Cookie:", StringComparison.OrdinalIgnoreCase))} {response.Header("Set-Cookie")}", "2 a=1; Path=/, b=2"),
        HttpCase.Response("a response header that `Connection` names", "RFC 9110, 7.6.1", ScriptedReply.Ok("X-Hop: 1\r\nConnection: X-Hop\r\n"), response => response.Header("X-Hop"), null),
        HttpCase.Response("the status 599", "RFC 9110, 15", ScriptedReply.Of("599 Own", body: "own"), Text, "599 own"),
        HttpCase.Response("204", "RFC 9110, 15.3.5", new("HTTP/1.1 204 No Content\r\nX-A: 1\r\n\r\n"), response => Text(response) + response.Header("X-A"), "204 1"),
        HttpCase.Response("304 with the length of the full response", "RFC 9110, 8.6", new("HTTP/1.1 304 Not Modified\r\nETag: \"a\"\r\nContent-Length: 1000\r\n\r\n"), response => Text(response) + response.Header("ETag"), "304 \"a\""),
        HttpCase.Response("`Content-Length` in the response to `HEAD`", "RFC 9110, 9.3.2", new("HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n"), response => response.Header("Content-Length"), "1000", "HEAD"),
        HttpCase.Response("a body that ends with the connection", "RFC 9112, 6.3", new("HTTP/1.0 200 OK\r\n\r\nall of it", Closes: true), Text, "200 all of it"),
        HttpCase.Response("a chunked response", "RFC 9112, 7.1", new("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\nX-Trailer: 1\r\n\r\n"), Text, "200 abc"),
        HttpCase.Response("a truncated body, which the caller must detect", "RFC 9112, 8", new("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nabc", Closes: true), response => response.IsWhole ? "it looks whole" : null, null),
        HttpCase.Response("103 before 200", "RFC 9110, 15.2", new("HTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"), Text, "200 ok"),
        HttpCase.Response("a header of 12 KB", "RFC 9110, 5.4", ScriptedReply.Ok($"X-Long: {new string('a', 12_000)}\r\n"), response => $"{response.Status} {response.Header("X-Long")?.Length}", "200 12000"),
    ];

    private static string Text(RawResponse response) => response.Status == 0 ? response.Head : $"{response.Status} {response.Body}";

    private static async Task<string?> BodyAsync(HttpTrial trial, string method, string headers, string body)
    {
        var response = await trial.SendAsync($"{method} /", headers, body).ConfigureAwait(false);
        return trial.Seen is [var request, ..] ? HttpCase.Differs(request.Body, "abc") : $"refused: {response.Status}";
    }
}
