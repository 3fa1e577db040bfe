using System.Text.Json;
using Mesh.Identity;

namespace Mesh.FunctionalTests.Topics;

/// <summary>Asks a gateway with a token that has one scope.</summary>
internal sealed class TopicClient(string address) : IDisposable
{
    public const string AllTopics = "mesh.listen:*";

    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private static readonly Dictionary<string, string> Tokens =
        new[] { AllTopics, "mesh.listen:headline", "mesh.invoke:*", "mesh.invoke:mesh-topics", "mesh.read" }
            .ToDictionary(scope => scope, _ => AccessToken.New());

    private readonly HttpClient _http = new(new SocketsHttpHandler { MaxResponseDrainSize = 0 }) { Timeout = Patience };

    /// <summary>The settings of a node that knows the tokens.</summary>
    public static string Settings { get; } = string.Join('\n', Tokens.Select((token, number) =>
        $"mesh.access.tokens.c{number} {{ hashes = [\"{AccessToken.HashOf(token.Value)}\"], scopes = [\"{token.Key}\"] }}"));

    public static string GetToken(string scope) => Tokens[scope];

    /// <summary>Sends "METHOD target" as it is written, and returns when the headers are there.</summary>
    public async Task<HttpResponseMessage> SendAsync(
        string request, string? scope = AllTopics, string? lastEventId = null, int waitMs = 30_000)
    {
        var (method, target) = (request.Split(' ')[0], request.Split(' ')[1]);
        using var message = new HttpRequestMessage(
            new(method), new Uri(address + target, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true }));
        message.Headers.Authorization = scope is null ? null : new("Bearer", Tokens[scope]);
        message.Headers.Add("Mesh-Deadline-Ms", $"{waitMs}");
        if (lastEventId is not null)
        {
            message.Headers.Add("Last-Event-ID", lastEventId);
        }

        return await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead);
    }

    /// <summary>Opens the stream of TOPIC/KEY.</summary>
    public async Task<TopicReader> ListenAsync(string path, string scope = AllTopics, string? lastEventId = null) =>
        await TopicReader.OfAsync(await SendAsync($"GET /v1/events/{path}", scope, lastEventId));

    /// <summary>Returns the problem of a request, as "STATUS reason: detail".</summary>
    public async Task<string> ProblemAsync(string request, string? scope = AllTopics, string? lastEventId = null, int waitMs = 30_000)
    {
        using var response = await SendAsync(request, scope, lastEventId, waitMs);
        Assert.Equal("application/problem+json", response.Content.Headers.ContentType?.MediaType);
        var problem = JsonElement.Parse(await response.Content.ReadAsStringAsync());
        return $"{(int)response.StatusCode} {problem.GetProperty("reason")}: {problem.GetProperty("detail")}";
    }

    public void Dispose() => _http.Dispose();
}

/// <summary>Reads a stream of server-sent events as it is on the wire.</summary>
internal sealed class TopicReader(HttpResponseMessage response, Stream body) : IDisposable
{
    private readonly StreamReader _lines = new(body);

    public static async Task<TopicReader> OfAsync(HttpResponseMessage response)
    {
        if (!response.IsSuccessStatusCode)
        {
            Assert.Fail(await response.Content.ReadAsStringAsync());
        }

        Assert.Equal("text/event-stream", response.Content.Headers.ContentType?.MediaType);
        return new(response, await response.Content.ReadAsStreamAsync());
    }

    /// <summary>Returns the lines of the next event or comment, with bars between them; null when the stream has ended.</summary>
    public async Task<string?> NextBlockAsync()
    {
        var lines = new List<string>();
        while (await _lines.ReadLineAsync().WaitAsync(TopicClient.Patience) is { } line)
        {
            if (line.Length == 0)
            {
                return string.Join('|', lines);
            }

            lines.Add(line);
        }

        return null;
    }

    /// <summary>The same without comments, which come whenever the machine is slow.</summary>
    public async Task<string?> NextAsync()
    {
        using var patience = new CancellationTokenSource(TopicClient.Patience);
        while (true)
        {
            if (await NextBlockAsync().WaitAsync(patience.Token) is var block and not [':', ..])
            {
                return block;
            }
        }
    }

    public void Dispose()
    {
        _lines.Dispose();
        response.Dispose();
    }
}
