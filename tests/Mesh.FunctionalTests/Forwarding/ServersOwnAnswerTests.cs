using System.Net;
using System.Net.WebSockets;
using System.Text;

namespace Mesh.FunctionalTests.Forwarding;

/// <summary>What callers see of an upstream is its own: its limits, its protocol, and what was agreed about its instances.</summary>
public sealed class ServersOwnAnswerTests
{
    [Fact]
    public async Task ACallerMayWaitAsLongAsTheUpstreamAllows()
    {
        await using var cluster = await ForwardingCluster.StartAsync(servers: 1, hocon: "mesh.upstream-defaults.deadline = 10m");

        Assert.Equal(HttpStatusCode.OK, await StatusAsync(cluster, "Mesh-Deadline-Ms", "60000"));
        Assert.Equal(HttpStatusCode.BadRequest, await StatusAsync(cluster, "Mesh-Deadline-Ms", "600001"));
    }

    [Fact]
    public async Task HeadersThatHttpClientsRefuseEjectNoServer()
    {
        await using var cluster = await ForwardingCluster.StartAsync(servers: 1);
        cluster.Servers[0].Answer = context =>
        {
            context.Response.Headers["X-Long"] = new string('a', 100_000); // more than this side's client reads
            return Task.CompletedTask;
        };

        for (var turn = 0; turn < 30; turn++)
        {
            Assert.Equal(HttpStatusCode.BadGateway, await StatusAsync(cluster, "X-City", "Berlin"));
        }

        Assert.Equal("healthy", (await cluster.InstanceAsync("a")).GetProperty("state").GetString());
    }

    [Fact]
    public async Task AWebSocketGoesThroughHttp2()
    {
        await using var cluster = await ForwardingCluster.StartAsync(servers: 1);
        cluster.Servers[0].Answer = async context =>
        {
            using var accepted = await context.WebSockets.AcceptWebSocketAsync();
            var frame = new byte[64];
            var received = await accepted.ReceiveAsync(frame, context.RequestAborted);
            await accepted.SendAsync(frame.AsMemory(0, received.Count), WebSocketMessageType.Text, endOfMessage: true, context.RequestAborted);
            await accepted.CloseAsync(WebSocketCloseStatus.NormalClosure, null, context.RequestAborted);
        };
        using var socket = new ClientWebSocket();
        socket.Options.HttpVersion = HttpVersion.Version20;
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        using var client = new HttpMessageInvoker(new SocketsHttpHandler());

        await socket.ConnectAsync(new Uri($"ws://{cluster.Http2.Authority}/http/orders/chat"), client, default);
        await socket.SendAsync("hello"u8.ToArray(), WebSocketMessageType.Text, endOfMessage: true, default);
        var answer = new byte[64];
        var length = (await socket.ReceiveAsync(answer, default)).Count;

        Assert.Equal("hello", Encoding.UTF8.GetString(answer, 0, length));
    }

    [Fact]
    public async Task ADrainingGatewayAsksForAnotherConnection()
    {
        await using var cluster = await ForwardingCluster.StartAsync(servers: 1);
        using var before = await cluster.Gateway.GetAsync("/http/orders/");

        cluster.Nodes[0].Runtime.Services.IsDraining = true;
        using var during = await cluster.Gateway.GetAsync("/http/orders/");

        Assert.Equal((null, true), (before.Headers.ConnectionClose, during.Headers.ConnectionClose));
        Assert.Equal(HttpStatusCode.OK, during.StatusCode);
    }

    [Fact]
    public async Task AnInstanceAnswersAsSoonAsItIsAgreed()
    {
        await using var cluster = await ForwardingCluster.StartAsync();
        await using var server = await UpstreamServer.StartAsync("x");

        for (var number = 0; number < 5; number++)
        {
            using var agreed = await cluster.PutAsync($"/v1/upstreams/new{number}/instances/x", $$"""{ "address": "{{server.Address}}" }""");
            Assert.Equal("x", await cluster.Gateway.GetStringAsync($"/http/new{number}/"));
        }
    }

    [Fact]
    public async Task OneOfTwoServersThatAskForAnIdAtOnceGetsIt()
    {
        await using var cluster = await ForwardingCluster.StartAsync();

        var answers = await Task.WhenAll(new[] { 9001, 9002 }.Select(port =>
            cluster.PutAsync("/v1/upstreams/files/instances/a", $$"""{ "address": "http://127.0.0.1:{{port}}" }""")));

        Assert.Single(answers, answer => answer.StatusCode == HttpStatusCode.OK);
        Assert.Single(answers, answer => answer.StatusCode is HttpStatusCode.Conflict or HttpStatusCode.BadRequest);
    }

    private static async Task<HttpStatusCode> StatusAsync(ForwardingCluster cluster, string header, string value)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/http/orders/");
        request.Headers.Add(header, value);
        using var response = await cluster.Gateway.SendAsync(request);
        return response.StatusCode;
    }
}
