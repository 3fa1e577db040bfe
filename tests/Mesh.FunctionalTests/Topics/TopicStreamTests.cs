using System.Net;
using System.Text.Json.Nodes;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Topics;

/// <summary><c>GET /v1/events/TOPIC/KEY</c> at real nodes.</summary>
public sealed class TopicStreamTests(TopicCluster cluster) : IClassFixture<TopicCluster>
{
    private readonly string _key = Guid.NewGuid().ToString();

    [Fact]
    public async Task WhatIsPublishedAfterTheHeadersComesFromAnotherNodeInItsOrder()
    {
        using var events = await cluster.Router.ListenAsync($"headline/{_key}");

        await cluster.News("another").Print("elsewhere");
        await cluster.News(_key).Print("one");
        await cluster.News(_key).Print("two\n\nid: 9");

        Assert.Equal(Listening(0), await events.NextAsync());
        Assert.Equal(Headline(1, "one"), await events.NextAsync());
        Assert.Equal(Headline(2, @"two\n\nid: 9"), await events.NextAsync());
    }

    [Fact]
    public async Task EachLineOfJsonIsData()
    {
        using var events = await cluster.Router.ListenAsync($"drafts/{_key}");

        await cluster.News(_key).Sketch("[1,\r\n\r\n2,\r3,\n4]");

        Assert.Equal(Listening(0), await events.NextAsync());
        Assert.Equal("""id: 1|data: {"json":[1,|data: 2,|data: 3,|data: 4]}""", await events.NextAsync());
    }

    [Theory]
    [InlineData("", null, 3)]
    [InlineData("?after=0", null, 0)]
    [InlineData("?after=1", null, 1)]
    [InlineData("", "1", 1)]
    [InlineData("?after=0", "2", 2)]
    public async Task AListenerGoesOnAfterTheEventThatItNames(string query, string? lastEventId, int after)
    {
        using var first = await cluster.Router.ListenAsync($"headline/{_key}");
        await cluster.News(_key).Print("old", times: 3);
        while (await first.NextAsync() is { } next && next != Headline(3, "old"))
        {
            // until the node knows of all three
        }

        using var events = await cluster.Router.ListenAsync($"headline/{_key}{query}", lastEventId: lastEventId);
        await cluster.News(_key).Print("new");

        Assert.Equal(Listening(after), await events.NextAsync());
        for (var number = after + 1; number <= 4; number++)
        {
            Assert.Equal(Headline(number, number < 4 ? "old" : "new"), await events.NextAsync());
        }
    }

    [Fact]
    public async Task Stream_ClientIsAheadOfTheKey_SendsMissedAndContinues()
    {
        using var events = await cluster.Router.ListenAsync($"headline/{_key}", lastEventId: "7");

        Assert.Equal(Listening(7), await events.NextAsync());
        Assert.Equal("""event: missed|id: 0|data: {"last":7,"after":0}""", await events.NextAsync());
        await cluster.News(_key).Print("one");
        Assert.Equal(Headline(1, "one"), await events.NextAsync());
    }

    [Theory]
    [InlineData("a%2Fb", "a/b")]
    [InlineData("a%252Fb", "a%2Fb")]
    [InlineData("%C3%A9~50%25/", "é~50%")]
    public async Task AKeyIsDecodedOnce(string written, string key)
    {
        using var events = await cluster.Router.ListenAsync($"headline/{_key}{written}");

        await cluster.News(_key + key).Print("here");

        Assert.Equal(Listening(0), await events.NextAsync());
        Assert.Equal(Headline(1, "here"), await events.NextAsync());
    }

    [Theory]
    [InlineData("Headline/k", null, "400 invalid-topic: The topic is \"Headline\"; it must be 1 to 63")]
    [InlineData("headline~0/k", null, "400 invalid-topic")]
    [InlineData("headline/50%", null, "400 invalid-key")]
    [InlineData("headline/%ff", null, "400 invalid-key")]
    [InlineData("headline/a/b", null, "404 unknown-route")]
    [InlineData("headline/k?after=-1", null, "400 invalid-query: after is \"-1\"; it must be one event number")]
    [InlineData("headline/k?after=1&after=2", null, "400 invalid-query: after is \"1,2\"")]
    [InlineData("headline/k", "a.7", "400 invalid-header: Last-Event-ID is \"a.7\"")]
    public async Task BadInputIsNamed(string path, string? lastEventId, string problem) => Assert.StartsWith(
        problem, await cluster.Router.ProblemAsync($"GET /v1/events/{path}", lastEventId: lastEventId), StringComparison.Ordinal);

    [Fact]
    public async Task AKeyHas900BytesAtMost()
    {
        using var longest = await cluster.Router.ListenAsync($"headline/{new string('k', 900)}");

        Assert.Equal(
            "400 invalid-key: The key has 901 bytes; it must be 1 to 900 bytes of UTF-8.",
            await cluster.Router.ProblemAsync($"GET /v1/events/headline/{new string('k', 901)}"));
    }

    [Fact]
    public async Task AListenerThatDoesNotReadIsCutOffAndLeavesItsPlace()
    {
        var request = $"GET /v1/events/headline/{_key}";
        using var stuck = await cluster.Publisher.ListenAsync($"headline/{_key}");
        var refused = await cluster.Publisher.ProblemAsync(request);
        using var ofCluster = await cluster.Publisher.SendAsync("GET /v1/events?types=happening", "mesh.read");

        await Eventually.Async(
            async () =>
            {
                await cluster.News(_key).Print(new string('x', 60_000), times: 10);
                using var next = await cluster.Publisher.SendAsync(request);
                return next.IsSuccessStatusCode;
            },
            () => "it still has the only place",
            TopicClient.Patience);

        Assert.StartsWith("503 too-many-streams", refused, StringComparison.Ordinal);
        Assert.Contains("mesh.gateway.limits.topic-streams", refused, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, ofCluster.StatusCode);
    }

    [Fact]
    public async Task OnlyTheScopeOfATopicGivesItsEvents()
    {
        var request = $"GET /v1/events/drafts/{_key}";
        using var allowed = await cluster.Router.ListenAsync($"headline/{_key}", "mesh.listen:headline");

        Assert.StartsWith("401 unauthenticated", await cluster.Router.ProblemAsync(request, scope: null), StringComparison.Ordinal);
        foreach (var scope in new[] { "mesh.listen:headline", "mesh.invoke:*", "mesh.invoke:mesh-topics", "mesh.read" })
        {
            Assert.Contains("does not have the scope mesh.listen:drafts", await cluster.Router.ProblemAsync(request, scope), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("POST /v1/services/mesh-topics")]
    [InlineData("POST /v1/services/mesh-topics/headline%2Fk")]
    [InlineData("POST /v1/services/mesh%2Dtopics/headline%2Fk")]
    [InlineData("POST /v1/services/mesh-topics/headline%2Fk/publish")]
    [InlineData("GET /v1/services/mesh-topics/headline%2Fk/replay")]
    public async Task TheServiceThatRunsTopicsTakesNoRequests(string request)
    {
        foreach (var gateway in new[] { cluster.Publisher, cluster.Router })
        {
            foreach (var scope in new[] { "mesh.invoke:*", "mesh.invoke:mesh-topics" })
            {
                var problem = await gateway.ProblemAsync(request, scope);
                Assert.StartsWith("404 unknown-service: \"mesh-topics\" is the internal service for topics", problem, StringComparison.Ordinal);
            }
        }
    }

    [Fact]
    public async Task AnotherSpellingIsAnotherService() => Assert.StartsWith(
        "404 unknown-service",
        await cluster.Router.ProblemAsync("POST /v1/services/Mesh-Topics/headline%2Fk", "mesh.invoke:*"),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("headline", "Headline", "text")]
    [InlineData("drafts", "Draft", "json")]
    public async Task TheDocumentHasEachTopicThatTheNodeKnows(string topic, string type, string member)
    {
        var (knows, routes) = (await DocumentAsync(cluster.Publisher), await DocumentAsync(cluster.Router));

        var path = $"/v1/events/{topic}/{{key}}";
        var listen = knows["paths"]![path]!["get"]!;
        var schema = listen["responses"]!["200"]!["content"]!["text/event-stream"]!["schema"]!;
        Assert.Equal($"#/components/schemas/{type}", $"{schema["$ref"]}");
        Assert.Equal(member, Assert.Single(knows["components"]!["schemas"]![type]!["properties"]!.AsObject()).Key);
        Assert.Equal(
            ["key", "after", "Last-Event-ID", "Mesh-Deadline-Ms"], listen["parameters"]!.AsArray().Select(one => $"{one!["name"]}"));
        Assert.Contains($"mesh.listen:{topic}", $"{listen["description"]}", StringComparison.Ordinal);
        Assert.Null(routes["paths"]![path]);
        Assert.NotNull(routes["paths"]!["/v1/events/{topic}/{key}"]);
    }

    private static async Task<JsonNode> DocumentAsync(TopicClient gateway)
    {
        using var response = await gateway.SendAsync("GET /openapi/v1.json", "mesh.read");
        return JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!;
    }

    private static string Listening(int after) => $$"""retry: 1000|event: listening|id: {{after}}|data: {"after":{{after}}}""";

    private static string Headline(int number, string text) => $$"""id: {{number}}|data: {"text":"{{text}}"}""";
}
