using System.Net;
using System.Text;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;

namespace Mesh.Tests.Gateway;

/// <summary>What the users of an application can send, and how much of the gateway each of them can take.</summary>
public sealed class UserInputTests(UserFacingNode node) : IClassFixture<UserFacingNode>
{
    private const string Probe = "/api/v1/services/probe/a";
    private const string Query = "/api/v1/queries/probe";

    private static readonly string Long = new('m', 2_000);
    private static readonly string Deep = new string('[', 500) + new string(']', 500);

    /// <summary>A request without a body is a GET. Bodies are sent as Latin-1, so that they can be invalid UTF-8.</summary>
    private static readonly (string Path, string? Body)[] BadRequests =
    [
        ($"{Probe}/{new string('m', 256)}", ""),
        ($"{Probe}/{new string('\u00e9', 128)}", ""),
        ($"{Probe}/{new string('m', 255)}", ""),
        ($"{Probe}/{Long}", null),
        ($"/api/v1/services/{Long}/a/touch", ""),
        ($"/api/v1/services/{Long}/a/touch", null),
        ("/api/v1/services/%C3%A9%20/a/touch", ""),
        ($"/api/v1/services/probe/{Long}/touch", ""),
        ("/api/v1/services/probe/%ff/touch", ""),
        ($"{Probe}/follow", """{"target":{"key":""}}"""),
        ($"{Probe}/follow", """{"target":{"key":"b","service":"No Name"}}"""),
        ($"{Probe}/follow", $$$"""{"target":{"key":"{{{Long}}}"}}"""),
        ($"{Probe}/follow", """{"target":{"key":"\ud800"}}"""),
        ($"{Probe}/measure", """{"size":{"unit":"m","count":-1}}"""),
        ($"{Probe}/measure", """{"size":{"unit":"m","count":1e99}}"""),
        ($"{Probe}/measure", """{"size":{"\ud800":1}}"""),
        ($"{Probe}/measure", """{"\ud800":1}"""),
        ($"{Probe}/measure", "{\"\u00ff\":1}"),
        ($"{Probe}/measure", $$"""{"size":{{Deep}}}"""),
        ($"{Probe}/touch", """{"\ud800":1}"""),
        ($"{Probe}/touch", "{\"\u00ff\":1}"),
        ($"{Probe}/measure?size={Uri.EscapeDataString("""{"unit":"\ud800"}""")}", null),
        ($"{Probe}/measure?size={Uri.EscapeDataString(Deep)}", null),
        ($"{Probe}/measure?%ED%A0%80=1&=2", null),
        ($"{Probe}/items", """{"$next":""}"""),
        ($"{Probe}/items", """{"$next":"ffffffff000000000000000000000000"}"""),
        ($"{Probe}/items", $$"""{"$next":"{{Long}}"}"""),
        ($"/api/v1/queries/{Long}", "{}"),
        (Query, Deep),
        (Query, """{"\ud800":1}"""),
        (Query, """{"keyPrefix":"\ud800"}"""),
        (Query, """{"continuationToken":"%%%"}"""),
        (Query, $$"""{"continuationToken":"{{Long}}"}"""),
        (Query, """{"where":[null]}"""),
        (Query, """{"where":[{"member":"fingerprint","op":"eq","value":"\ud800"}]}"""),
        (Query, $$"""{"where":[{"member":"{{Long}}","op":"eq","value":1}]}"""),
        ($"/api/v1/events/{Long}/a", null),
        ($"/api/v1/events/orders/{Long}", null),
        ("/api/v1/events/orders/a?after=99999999999999999999", null),
        ($"/mesh/v1/services/{Long}/a", "x"),
        ($"/mesh/state/key?service=probe&key={Long}", null),
        ("/mesh/state/key?service=probe&key=", null),
        ($"/mesh/state/key?service={Long}&key=a", null),
        ("/mesh/state?service=probe&after=%25%25", null),
        ("/mesh/state?service=probe&where=%22%5Cud800", null),
        ($"/mesh/state?service=probe&prefix={Long}", null),
    ];

    [Fact]
    public async Task Request_BadInput_GetsA4xxStatusAndLogsNoError()
    {
        var unexpected = new List<string>();
        foreach (var (path, body) in BadRequests)
        {
            using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, path);
            request.Content = body is null ? null : new ByteArrayContent(Encoding.Latin1.GetBytes(body));
            using var response = await node.Http.SendAsync(request);
            if ((int)response.StatusCode is < 400 or >= 500)
            {
                unexpected.Add($"{(int)response.StatusCode} {Shorten(path)} {Shorten(body)}: {Shorten(await response.Content.ReadAsStringAsync())}");
            }
        }

        Assert.True(unexpected.Count == 0, string.Join('\n', unexpected));
        Assert.True(!node.Log.Errors.Any(), string.Join('\n', node.Log.Errors));

        static string? Shorten(string? text) => text?[..Math.Min(text.Length, 160)];
    }

    [Theory]
    [InlineData("measure", """{"\ud800":1}""", "not valid Unicode")]
    [InlineData("follow", """{"target":{"key":""}}""", "bad-arguments")]
    public async Task PbmCall_BadArguments_NamesTheCause(string method, string json, string cause)
    {
        var run = await node.RunPbmAsync("mesh", "call", "probe", "a", method, json);

        Assert.Contains(cause, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task WithUser_HundredsOfRoles_ReachTheService()
    {
        using var response = await SendAsAsync("anna", $"{Probe}/countRoles", roles: 500);

        Assert.Equal("500", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task WithUser_TooManyRoles_Gets413WithTheLimit()
    {
        using var response = await SendAsAsync("anna", $"{Probe}/countRoles", roles: 5_000);

        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, response.StatusCode);
        Mentions.All(await response.Content.ReadAsStringAsync(), "mesh-user", "4096", "too-large");
    }

    [Fact]
    public async Task StreamsPerCaller_ReachedByOneUser_LeavesOtherUsersAndCallsAlone()
    {
        const string Events = "/api/v1/events/orders/a";
        var open = await Task.WhenAll(Enumerable.Range(0, UserFacingNode.StreamsPerCaller).Select(_ => SendAsAsync("anna", Events)));

        using var refused = await SendAsAsync("anna", Events);
        using var other = await SendAsAsync("ben", Events);
        using var call = await SendAsAsync("anna", $"{Probe}/countRoles");

        Assert.All([.. open, other, call], response => Assert.Equal(HttpStatusCode.OK, response.StatusCode));
        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        Mentions.All(await refused.Content.ReadAsStringAsync(), "mesh.gateway.limits.streams-per-caller");
        Array.ForEach(open, response => response.Dispose());
    }

    [Fact]
    public async Task Rate_ExceededByOneUser_LeavesAnotherUserAtTheSameAddressAlone()
    {
        await using var host = await EmbeddingHost.StartAsync(
            app =>
            {
                app.Use(UserFacingNode.AuthenticateAsync);
                app.MapMeshServices("/api").AllowAnonymous();
            },
            "mesh.gateway.limits { rate = 1, burst = 5 }");

        Assert.Contains(HttpStatusCode.TooManyRequests, await SendAsync("anna", 100));
        Assert.DoesNotContain(HttpStatusCode.TooManyRequests, await SendAsync("ben", 5));

        async Task<HttpStatusCode[]> SendAsync(string user, int count) =>
            await Task.WhenAll(Enumerable.Range(0, count).Select(async _ => (await host.GetAsync("/api/nothing", ("User", user))).Status));
    }

    private async Task<HttpResponseMessage> SendAsAsync(string user, string path, int roles = 0)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { { "User", user }, { "Roles", $"{roles}" } } };
        return await node.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }
}
