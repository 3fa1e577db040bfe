using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using static Mesh.Tests.Client.ClientTests;

namespace Mesh.Tests.Client;

/// <summary>The client with the tokens, filters and HTTP handlers of an application.</summary>
public sealed class ClientSafeguardTests : IAsyncLifetime
{
    private readonly ServiceCollection _services = new();
    private readonly ConcurrentQueue<Func<HttpResponseMessage>> _script = new();
    private readonly ConcurrentQueue<(string? Token, string? Idempotent)> _sent = new();
    private ServiceProvider? _provider;

    private IMesh Mesh => (_provider ??= _services.BuildServiceProvider()).GetRequiredService<IMesh>();

    private ICart Cart => Mesh.Get<ICart>("a");

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _provider?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    [Fact]
    public async Task UseToken_ScopedService_GetsANewScopeForEachRequest()
    {
        var sessions = new List<Session>();
        _services.AddScoped(_ => new Session($"user{sessions.Count}"));
        AddScriptedClient([Reply, Reply], client => client.UseToken((provider, _) =>
        {
            sessions.Add(provider.GetRequiredService<Session>());
            return new(sessions[^1].Token);
        }));

        await Cart.Add(1);
        await Cart.Add(1);

        Assert.Equal(["user0", "user1"], _sent.Select(sent => sent.Token));
        Assert.All(sessions, session => Assert.True(session.IsDisposed));
    }

    [Theory]
    [InlineData("two\nlines")]
    [InlineData("größe")]
    public async Task UseToken_InvalidCharacter_FailsWithoutARequest(string token)
    {
        AddScriptedClient([Reply], client => client.UseToken(token));

        var failure = await Assert.ThrowsAsync<MeshException>(() => Cart.Add(1).AsTask());

        Assert.Equal((Outcome.Rejected, Reason.Unauthenticated), (failure.Outcome, failure.Reason));
        Assert.Empty(_sent);
    }

    [Fact]
    public void AddOutgoingFilter_ScopedDependency_RefusesToCreateTheClient()
    {
        _services.AddScoped(_ => new Session("anna"));
        AddScriptedClient([Reply], client => client.AddOutgoingFilter<SessionFilter>());

        var refusal = Assert.Throws<InvalidOperationException>(() => Mesh);

        Mentions.All(refusal.Message, nameof(SessionFilter), nameof(Session), "MeshCall.Services");
    }

    [Theory]
    [InlineData(null)]
    [InlineData("own")]
    public void AddOutgoingFilter_ScopedDependencyInAListOrUnderAKey_RefusesToCreateTheClient(string? key)
    {
        _services.AddKeyedScoped(key, (_, _) => new Session("anna")).AddSingleton(new Session("nobody"));
        AddScriptedClient([Reply], client => client.AddOutgoingFilter<SessionsFilter>());

        var refusal = Assert.Throws<InvalidOperationException>(() => Mesh);

        Mentions.All(refusal.Message, nameof(SessionsFilter), "is scoped");
    }

    [Fact]
    public async Task AddOutgoingFilter_SingletonDependency_IsAccepted()
    {
        _services.AddSingleton(_ => new Session("anna"));
        AddScriptedClient([Reply], client => client.AddOutgoingFilter<SessionFilter>());

        Assert.Equal(7, await Cart.Add(1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task InheritedResilienceHandler_AddedBeforeOrAfterTheClient_IsRemoved(bool isAddedFirst)
    {
        if (isAddedFirst)
        {
            AddDefaults();
        }

        AddScriptedClient([Reply]);
        if (!isAddedFirst)
        {
            AddDefaults();
        }

        Assert.Equal(7, await Cart.Add(1));

        void AddDefaults() => _services.ConfigureHttpClientDefaults(http => http.AddHttpMessageHandler(() => new ResilienceHandler()));
    }

    [Fact]
    public async Task RetryHandler_AfterALostConnection_LeavesTheDecisionToTheGateway()
    {
        AddScriptedClient([Lost, Refused, () => Status(403)]).AddHttpMessageHandler(() => new SecondTryHandler());

        var failure = await Assert.ThrowsAsync<MeshException>(() => Cart.Add(1).AsTask());

        Assert.Equal([null, "required", "required", "required"], _sent.Select(sent => sent.Idempotent));
        Assert.Equal(Outcome.Unknown, failure.Outcome);
    }

    [Fact]
    public async Task RetryFilter_RejectedAfterAnUnknownOutcome_KeepsTheOutcomeUnknown()
    {
        AddScriptedClient([Lost, () => Status(401)], client => client.AddOutgoingFilter<SecondTryFilter>());

        var failure = await Assert.ThrowsAsync<MeshException>(() => Mesh.Get<ICart>("a", new() { Idempotent = false }).Add(1).AsTask());

        Assert.Equal((Outcome.Unknown, 2), (failure.Outcome, _sent.Count));
    }

    [Fact]
    public async Task RetryHandler_CallThatIsNotIdempotent_IsSentOnce()
    {
        AddScriptedClient([Lost, Reply]).AddHttpMessageHandler(() => new SecondTryHandler());

        var failure = await Assert.ThrowsAsync<MeshException>(() => Mesh.Get<ICart>("a", new() { Idempotent = false }).Add(1).AsTask());

        Assert.Equal((Outcome.Unknown, 1), (failure.Outcome, _sent.Count));
    }

    [Fact]
    public async Task RetryHandler_AfterStatus401_RepeatsTheRequestUnchanged()
    {
        AddScriptedClient([() => Status(401), Reply]).AddHttpMessageHandler(() => new SecondTryHandler());

        Assert.Equal(7, await Cart.Add(1));
        Assert.Equal([null, null], _sent.Select(sent => sent.Idempotent));
    }

    [Theory]
    [InlineData("sockets", 0)]
    [InlineData("wrapper", 0)]
    [InlineData("opaque", 1)]
    public async Task OwnPrimaryHandler_Redirect_FailsTheCall(string kind, int followed)
    {
        var reads = 0;
        await using var server = await StartServerAsync(context =>
        {
            if (context.Request.Path == "/moved")
            {
                reads++;
                return ReplyAsync(context, 1);
            }

            context.Response.Redirect("/moved");
            return Task.CompletedTask;
        });
        _services.AddMeshClient(client => client.UseGateways(server.Urls.Single())).ConfigurePrimaryHttpMessageHandler(() => CreateHandler(kind));

        var failure = await Assert.ThrowsAsync<MeshException>(() => Cart.Count().AsTask());

        Assert.Equal(("not-a-gateway", followed), (failure.Code, reads));
    }

    [Theory]
    [InlineData("sockets", 0)]
    [InlineData("wrapper", 0)]
    [InlineData("signed-in", 2)]
    public async Task OwnPrimaryHandler_CookieInAResponse_IsKeptOnlyInTheApplicationsOwnContainer(string kind, int cookies)
    {
        await using var server = await StartServerAsync(context =>
        {
            context.Response.Cookies.Append("session", "anna");
            return ReplyAsync(context, context.Request.Cookies.Count);
        });
        _services.AddMeshClient(client => client.UseGateways(server.Urls.Single())).ConfigurePrimaryHttpMessageHandler(() => CreateHandler(kind));

        await Cart.Count();

        Assert.Equal(cookies, await Cart.Count());
    }

    [Fact]
    public async Task OwnPrimaryHandler_GatewayThatNeverConnects_FailsOver()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0); // never answers the TLS handshake
        silent.Start();
        await using var server = await StartServerAsync(context => ReplyAsync(context, 7));
        _services.AddMeshClient(client => client.UseGateways($"https://{silent.LocalEndpoint}", server.Urls.Single()))
            .ConfigurePrimaryHttpMessageHandler(() => CreateHandler("wrapper"));

        Assert.Equal(7, await Cart.Add(1));
    }

    [Fact]
    public async Task Listen_ProxyAnswersAfterAConnection_Reconnects()
    {
        AddScriptedClient(
        [
            () => Events("event: listening\nid: 4\ndata: {}\n\n"),
            () => Status(404),
            () => Status(200),
            () => Events("id: 5\ndata: {\"count\":1}\n\n"),
        ]);

        Assert.Equal(5, (await Mesh.Listen<Added>("k").FirstAsync()).Number);
    }

    [Fact]
    public async Task Listen_FirstAnswerIs404_Fails()
    {
        AddScriptedClient([() => Status(404)]);

        var failure = await Assert.ThrowsAsync<MeshException>(() => Mesh.Listen<Added>("k").FirstAsync().AsTask());

        Assert.Equal("not-a-gateway", failure.Code);
    }

    [Fact]
    public async Task Listen_EventWithAnInvalidReference_ThrowsMeshException()
    {
        AddScriptedClient([() => Events("id: 5\ndata: {\"cart\":{\"key\":\"\"}}\n\n")]);

        var failure = await Assert.ThrowsAsync<MeshException>(() => Mesh.Listen<Linked>("k").FirstAsync().AsTask());

        Assert.Equal("unreadable-event", failure.Code);
    }

    private static HttpMessageHandler CreateHandler(string kind)
    {
        var signedIn = new CookieContainer();
        signedIn.Add(new Uri("http://127.0.0.1/"), new Cookie("auth", "service"));
        return kind switch
        {
            "sockets" => new SocketsHttpHandler { UseProxy = false },
            "wrapper" => new HttpClientHandler { UseProxy = false },
            "signed-in" => new HttpClientHandler { UseProxy = false, CookieContainer = signedIn },
            _ => new OpaqueHandler(),
        };
    }

    private static async Task<WebApplication> StartServerAsync(RequestDelegate answer)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        app.Run(answer);
        await app.StartAsync();
        return app;
    }

    private static Task ReplyAsync(HttpContext context, int result)
    {
        context.Response.Headers["Mesh-Attempts"] = "1";
        return context.Response.WriteAsJsonAsync(result);
    }

    private static HttpResponseMessage Reply() => new() { Content = new StringContent("7"), Headers = { { "Mesh-Attempts", "1" } } };

    private static HttpResponseMessage Status(int status) => new((HttpStatusCode)status) { Content = new StringContent("<html>") };

    private static HttpResponseMessage Events(string text) => new() { Content = new StringContent(text, null, "text/event-stream") };

    private static HttpResponseMessage Refused() => throw new HttpRequestException(HttpRequestError.ConnectionError, "Connection refused");

    private static HttpResponseMessage Lost() => throw new HttpRequestException(HttpRequestError.ResponseEnded, "The response ended");

    private IHttpClientBuilder AddScriptedClient(Func<HttpResponseMessage>[] script, Action<MeshClientBuilder>? configure = null)
    {
        Array.ForEach(script, _script.Enqueue);
        return _services.AddMeshClient(client =>
        {
            client.UseGateways("http://127.0.0.1/mesh");
            configure?.Invoke(client);
        }).ConfigurePrimaryHttpMessageHandler(() => new ScriptedHandler(this));
    }

    public sealed record Linked(MeshRef<ICart> Cart);

    internal sealed class Session(string token) : IDisposable
    {
        public string Token => token;

        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }

    internal sealed class SessionsFilter(IEnumerable<Session> all, [FromKeyedServices("own")] Session own) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => all.Contains(own) ? default : next(call);
    }

    internal sealed class SessionFilter(Session session) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => session.IsDisposed ? default : next(call);
    }

    private sealed class SecondTryFilter : IMeshFilter
    {
        public async ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            try
            {
                await next(call);
            }
            catch (MeshException error) when (error.Outcome == Outcome.Unknown)
            {
                await next(call);
            }
        }
    }

    /// <summary>Has the name of the handler in Microsoft.Extensions.Http.Resilience.</summary>
    private sealed class ResilienceHandler : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("The circuit is open.");
    }

    private sealed class SecondTryHandler : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            try
            {
                return (await base.SendAsync(request, cancellationToken)).EnsureSuccessStatusCode();
            }
            catch (HttpRequestException)
            {
                return await base.SendAsync(request, cancellationToken);
            }
        }
    }

    /// <summary>Follows redirects, and has no setting that the client could change.</summary>
    private sealed class OpaqueHandler : HttpMessageHandler
    {
        private readonly HttpMessageInvoker _inner = new(new SocketsHttpHandler { UseProxy = false });

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            _inner.SendAsync(request, cancellationToken);

        protected override void Dispose(bool disposing)
        {
            _inner.Dispose();
            base.Dispose(disposing);
        }
    }

    /// <summary>Answers with status 403 after the end of the script.</summary>
    private sealed class ScriptedHandler(ClientSafeguardTests test) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var idempotent = request.Headers.TryGetValues("Mesh-Idempotent", out var values) ? values.Single() : null;
            test._sent.Enqueue((request.Headers.Authorization?.Parameter, idempotent));
            return Task.FromResult(test._script.TryDequeue(out var respond) ? respond() : Status(403));
        }
    }
}
