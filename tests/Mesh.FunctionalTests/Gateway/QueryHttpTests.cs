using Mesh.FunctionalTests.Inspection;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Gateway;

/// <summary><c>POST /v1/queries/{service}</c>, at a node that offers the service and at a node that does not.</summary>
public sealed class QueryHttpTests(QueryCluster cluster) : IClassFixture<QueryCluster>
{
    [Theory]
    [InlineData("", "acme/1 acme/2 acme/3 globex/1")]
    [InlineData("\uFEFF{\"keyPrefix\":\"g\"}", "globex/1")]
    [InlineData("""{"keyPrefix":"acme/","where":[{"member":"status","op":"eq","value":"Open"}],"descending":true}""", "acme/3 acme/1")]
    [InlineData("""{"where":[{"member":"cents","op":"gt","value":50},{"member":"cents","op":"le","value":200}]}""", "acme/2 acme/3")]
    [InlineData("""{"where":[{"member":"owner","op":"startsWith","value":"an"}],"orderBy":"cents"}""", "globex/1 acme/1")]
    [InlineData("""{"where":[{"member":"owner","op":"notIn","value":[null,"nobody"]}]}""", "acme/1 acme/2 globex/1")]
    [InlineData("""{"where":[{"member":"owner","op":"ne","value":null}],"orderBy":"$key"}""", "acme/1 acme/2 globex/1")]
    [InlineData("""{"where":[{"member":"due","op":"eq","value":"1970-01-01T00:00"}]}""", "acme/2")]
    [InlineData("""{"where":[{"member":"due","op":"eq","value":"1970-01-01T02:00+02:00"}]}""", "acme/2")]
    public async Task AQueryReturnsTheMatchingKeys(string query, string keys)
    {
        var (status, page) = await cluster.PostAsync("queries/ticket", query);

        Assert.Equal((200, keys), (status, TicketNodes.JoinKeys(page["items"])));
    }

    [Fact]
    public async Task PagesAndCountsHaveTheDocumentedFormat()
    {
        var (_, first) = await cluster.PostAsync("queries/ticket", """{"limit":3}""");
        var (_, last) = await cluster.PostAsync("queries/ticket", $$"""{"limit":3,"continuationToken":"{{first["continuationToken"]}}"}""");
        var (_, count) = await cluster.PostAsync("queries/ticket", """{"count":true,"limit":1}""");

        Assert.Equal(
            """{"items":[{"key":"globex/1","state":{"status":"Open","cents":50,"owner":"anton","title":""}}],"continuationToken":null}""",
            last.ToJsonString());
        Assert.Equal("""{"count":4}""", count.ToJsonString());
    }

    [Fact]
    public async Task AServiceWithoutTheAttributeRefusesQueries()
    {
        var (status, problem) = await cluster.PostAsync("queries/ledger", "{}");

        Assert.Equal((403, "forbidden"), (status, (string?)problem["code"]));
        Mentions.All((string?)problem["detail"], "'ledger'", "[AllowHttpQueries]");
    }

    [Theory]
    [InlineData("mesh.query:ticket", "queries/ticket", 200)]
    [InlineData("mesh.query:ledger", "queries/ticket", 403)]
    [InlineData("mesh.invoke:*", "queries/ticket", 403)]
    [InlineData("mesh.query:ticket", "services/ticket/k/notes", 403)]
    public async Task QueriesAndCallsNeedDifferentScopes(string scope, string path, int status) =>
        Assert.Equal(status, (await cluster.PostAsync(path, "{}", scope)).Status);

    [Theory]
    [InlineData("services/ticket/k/$query", "{}")]
    [InlineData("services/ticket/k/$http-query", "{}")]
    [InlineData("services/ticket/$query-1", "\u0001\u0006$query{}")]
    [InlineData("services/ticket/$query-1", "\u0001\u000b$http-query{}")]
    [InlineData("services/ledger/$query-1", "\u0001\u0006$query{}")]
    public async Task ACallerWithTheInvokeScopeCannotSendTheSystemCall(string path, string body)
    {
        var (status, problem) = await cluster.PostAsync(path, body, "mesh.invoke:*");

        Assert.Equal((404, "unknown-method"), (status, (string?)problem["code"]));
    }

    [Theory]
    [InlineData("{")]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{} {}")]
    [InlineData("""{"prefix":"acme/"}""")]
    [InlineData("""{"keyPrefix":"acme/","keyPrefix":""}""")]
    [InlineData("""{"keyPrefix":"\u0000"}""")]
    [InlineData("""{"keyPrefix":"\ud800"}""")]
    [InlineData("""{"limit":0}""")]
    [InlineData("""{"limit":1001}""")]
    [InlineData("""{"orderBy":"status"}""")]
    [InlineData("""{"continuationToken":"!"}""")]
    [InlineData("""{"continuationToken":"AAAAAAAAAAB"}""")]
    [InlineData("""{"where":{"cents":1}}""")]
    [InlineData("""{"where":[null]}""")]
    [InlineData("""{"where":[{"member":"cents","op":"eq"}]}""")]
    [InlineData("""{"where":[{"member":null,"op":"eq","value":1}]}""")]
    [InlineData("""{"where":[{"member":"cents","op":"like","value":1}]}""")]
    [InlineData("""{"where":[{"member":"cents","op":"in","value":1}]}""")]
    [InlineData("""{"where":[{"member":"cents","op":"startsWith","value":1}]}""")]
    [InlineData("""{"where":[{"member":"cents","op":"eq","value":1e400}]}""")]
    [InlineData("""{"where":[{"member":"owner","op":"eq","value":{}}]}""")]
    [InlineData("""{"where":[{"member":"owner","op":"eq","value":"\ud800"}]}""")]
    [InlineData("""{"where":[{"member":"status","op":"eq","value":"Lost"}]}""")]
    public async Task AMalformedQueryIsABadRequest(string query)
    {
        var (status, problem) = await cluster.PostAsync("queries/ticket", query);

        Assert.Equal((400, "invalid-query"), (status, (string?)problem["code"]));
    }

    [Theory]
    [InlineData("ticket", """{"orderBy":"title"}""", 422, "not-indexed")]
    [InlineData("ticket", "LARGE", 413, "too-large")]
    [InlineData("nothing", "{}", 404, "unknown-service")]
    [InlineData("Not%20A%20Name", "{}", 404, "unknown-service")]
    [InlineData("mesh-topics", "{}", 404, "unknown-service")]
    public async Task OtherFailuresHaveTheirOwnCodes(string service, string query, int status, string code)
    {
        var answer = await cluster.PostAsync($"queries/{service}", query.Replace("LARGE", new string(' ', 65_537), StringComparison.Ordinal));

        Assert.Equal((status, code), (answer.Status, (string?)answer.Body["code"]));
    }

    [Fact]
    public async Task TheClientQueriesAndReportsRefusals()
    {
        await using var client = cluster.CreateClient();
        var tickets = client.GetRequiredService<IMesh>().Query<ITicket, Ticket>();
        var open = tickets.Where(ticket => ticket.Status == TicketStatus.Open).OrderBy(ticket => ticket.Cents);

        var first = await open.GetPageAsync(limit: 2);
        var refusal = await Assert.ThrowsAsync<MeshException>(() => tickets.Where(ticket => ticket.Title == "x").CountAsync().AsTask());

        Assert.Equal([50, 200, 300], await open.Select(ticket => ticket.Value.Cents).ToListAsync());
        Assert.Equal("acme/1", Assert.Single((await open.GetPageAsync(limit: 2, first.ContinuationToken)).Items).Key);
        Assert.Equal((3, "not-indexed"), (await open.CountAsync(), refusal.Code));
    }
}
