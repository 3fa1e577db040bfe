using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Akka.Configuration;
using Mesh.Administration;
using Mesh.Gateway.Hosting;
using Mesh.Gateway.Http;
using Mesh.Gateway.Services;
using Mesh.Hosting;
using Mesh.Primitives;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Tests.Support;

/// <summary>A request that the gateway sent.</summary>
internal sealed record Sent(
    string Service, string? Key, byte[] Payload, RequestOptions Options, CancellationToken Cancellation);

/// <summary>The gateway on a real server with a free loopback port. The test replaces the runtime.</summary>
internal sealed class GatewayHost : IAsyncDisposable
{
    public const int MaxPayloadBytes = 1024 * 1024;

    private readonly WebApplication _app;

    private readonly bool _isInMemory;

    private GatewayHost(WebApplication app, bool isInMemory) => (_app, _isInMemory) = (app, isInMemory);

    public FakeMeshState State { get; } = new();

    /// <summary>Answers requests. It returns the payload unless a test sets something else.</summary>
    public Func<Sent, ValueTask<RequestResult>> OnSend { get; set; } = sent => new(new RequestResult
    {
        Outcome = Outcome.Replied,
        Payload = sent.Payload,
        Node = "node2",
        Attempts = 1,
    });

    public ConcurrentQueue<Sent> Sent { get; } = [];

    public HttpClient Http { get; private set; } = null!;

    public Uri Address { get; private set; } = null!;

    public IServiceProvider Services => _app.Services;

    public static async Task<GatewayHost> StartAsync(
        int maxPayloadBytes = MaxPayloadBytes, string hocon = "", Action<IServiceCollection>? configure = null, bool inMemory = false)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        if (inMemory)
        {
            builder.WebHost.UseTestServer();
        }

        GatewayHost host = null!;
        builder.Services.AddSingleton<SendRequest>((service, key, payload, options, cancellation) =>
            host.SendAsync(new(service, key, payload.ToArray(), options, cancellation)));
        builder.Services.AddSingleton(TestOptions.Of(hocon));
        builder.Services.AddSingleton(TestOptions.Of(hocon).Requests with { MaxPayloadBytes = maxPayloadBytes });
        builder.Services.AddSingleton<IMeshState>(_ => host.State);
        builder.Services.AddSingleton(new TokenStore(TestOptions.Of(hocon).Tokens));
        builder.Services.AddSingleton(new Deployment(ConfigurationFactory.ParseString(hocon))).AddSingleton<NodeModules>();
        configure?.Invoke(builder.Services);
        builder.Services.AddMeshGateway(TestGateway.Options(hocon: hocon));
        var app = builder.Build();
        host = new(app, inMemory);
        app.MapMeshGateway();
        app.MapGet("/throws", () => { throw new InvalidOperationException("the secret cause"); });
        await app.StartAsync();
        host.Address = inMemory ? app.GetTestServer().BaseAddress : new(app.Urls.Single());
        host.Http = inMemory ? app.GetTestClient() : new(new SocketsHttpHandler
        {
            RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8,
            ResponseDrainTimeout = TimeSpan.Zero, // a stream of events that is disposed of has no end to wait for
        })
        {
            BaseAddress = host.Address,
        };
        return host;
    }

    /// <summary>Sends a request target without normalizing it; the server in memory only takes normal ones.</summary>
    public Task<HttpResponseMessage> PostRawAsync(string target, HttpContent? body = null, string? key = null)
    {
        var unchanged = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = !_isInMemory };
        var address = new Uri($"{Address.GetLeftPart(UriPartial.Authority)}{target}", unchanged);
        var request = new HttpRequestMessage(HttpMethod.Post, address) { Content = body ?? new ByteArrayContent([]) };
        if (key is not null)
        {
            request.Headers.TryAddWithoutValidation(GatewayHeaders.Key, key);
        }

        return Http.SendAsync(request);
    }

    /// <summary>Sends bytes, and returns the beginning of the answer.</summary>
    public async Task<string> ExchangeAsync(string request)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(Address.Host, Address.Port);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request));
        var answer = new byte[4096];
        var length = await client.GetStream().ReadAsync(answer);
        return Encoding.ASCII.GetString(answer, 0, length);
    }

    public static async Task<JsonElement> JsonAsync(HttpResponseMessage response)
    {
        using var document = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync());
        return document.RootElement.Clone();
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private ValueTask<RequestResult> SendAsync(Sent sent)
    {
        Sent.Enqueue(sent);
        return OnSend(sent);
    }
}
