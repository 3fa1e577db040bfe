using System.Collections.Concurrent;
using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Client;

/// <summary>Runs the client against scripted gateways. The multi-tenant sample and the fault suite run it against real ones.</summary>
[Fast]
public sealed class ClientTests : IDisposable
{
    private readonly ConcurrentQueue<Func<HttpResponseMessage>> _script = new();
    private readonly ConcurrentQueue<HttpRequestMessage> _requests = new();
    private readonly ServiceProvider _provider;

    public ClientTests()
    {
        var services = new ServiceCollection();
        services.AddMeshClient(client => client.UseGateways("http://a/mesh", " http://b/mesh/ ").UseToken("secret\n").UseTimeout(TimeSpan.FromSeconds(30)))
            .ConfigurePrimaryHttpMessageHandler(() => new ScriptedHandler(this));
        _provider = services.BuildServiceProvider();
    }

    [MeshService("cart")]
    public interface ICart
    {
        ValueTask<int> Add(int count, CancellationToken cancellationToken = default);

        [ReadOnly]
        ValueTask<int> Count();

        [ReadOnly]
        IAsyncEnumerable<int> Items();
    }

    private IMesh Mesh => _provider.GetRequiredService<IMesh>();

    private ICart Cart => Mesh.Get<ICart>("a");

    public void Dispose() => _provider.Dispose();

    [Fact]
    public async Task ACallKeepsItsIdAndSaysWhenItMayHaveRun()
    {
        Script(Refused, Lost, () => Problem(503, "unreachable", "no-candidate"), () => Json("7"));

        Assert.Equal(7, await Mesh.Get<ICart>("a/ü?%").Add(1));

        Assert.Equal(["a", "b", "a", "b"], _requests.Select(request => request.RequestUri!.Host));
        Assert.Equal([null, null, "required", "required"], Header("Mesh-Idempotent"));
        Assert.NotNull(Assert.Single(Header("Mesh-Request-Id").Distinct()));
        Assert.Equal("Bearer secret", Assert.Single(Header("Authorization").Distinct()));
        Assert.Equal("/mesh/v1/services/cart/a%2F%C3%BC%3F%25/add", _requests.First().RequestUri!.AbsolutePath);
    }

    [Theory]
    [InlineData(504, "unknown", "not-repeatable")]
    [InlineData(403, "refused", "forbidden")]
    public async Task ARetryThatTheGatewayDeclinesHasAnUnknownOutcome(int status, string outcome, string reason)
    {
        Script(Lost, () => Problem(status, outcome, reason));

        var failure = await Assert.ThrowsAsync<MeshException>(() => Cart.Add(1).AsTask());

        Assert.Equal((Outcome.Unknown, 2), (failure.Outcome, _requests.Count));
    }

    [Fact]
    public async Task AGatewayThatHasFailedIsAvoided()
    {
        Script(Refused, () => Json("1"), () => Json("2"), () => Json("3"));

        Assert.Equal((1, 2, 3), (await Cart.Count(), await Cart.Count(), await Cart.Count()));

        Assert.Equal(["a", "b", "b", "b"], _requests.Select(request => request.RequestUri!.Host));
        Assert.All(Header("Mesh-Request-Id"), Assert.Null);
    }

    [Fact]
    public async Task APageOfAStreamIsNotRequestedTwice()
    {
        Script(() => Json("""{"items":[1],"next":"00000001abc"}"""), Lost, () => Json(""));

        var failure = await Assert.ThrowsAsync<MeshException>(() => Cart.Items().ToListAsync().AsTask());

        Assert.Equal((Outcome.Unknown, Reason.ConnectionLost), (failure.Outcome, failure.Reason));
    }

    [Theory]
    [InlineData(401, "unauthenticated")]
    [InlineData(403, "forbidden")]
    [InlineData(200, "not-a-gateway")]
    [InlineData(307, "not-a-gateway")]
    [InlineData(404, "not-a-gateway")]
    public async Task AResponseOfSomethingElseIsExplainedAndNotRetried(int status, string code)
    {
        Script(() => new((HttpStatusCode)status) { Content = new StringContent("<html>") });

        var failure = await Assert.ThrowsAsync<MeshException>(() => Cart.Add(1).AsTask());

        Assert.Equal((code, Outcome.Rejected, 1), (failure.Code, failure.Outcome, _requests.Count));
    }

    [Fact]
    public async Task ACallEndsAtItsDeadlineWhenNoGatewayAnswers()
    {
        var failure = await Assert.ThrowsAsync<MeshException>(
            () => Mesh.Get<ICart>("a", new() { Deadline = TimeSpan.FromMilliseconds(300) }).Add(1).AsTask());

        Assert.Contains(failure.Outcome, new[] { Outcome.Unreachable, Outcome.Rejected }); // rejected if the machine was too slow to try
    }

    [Fact]
    public async Task InvalidCallsFailWithoutARequest()
    {
        var key = await Assert.ThrowsAsync<MeshException>(() => Mesh.Get<ICart>("..").Add(1).AsTask());
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Cart.Add(1, new CancellationToken(canceled: true)).AsTask());

        Assert.Equal(Reason.InvalidKey, key.Reason);
        Assert.Throws<NotSupportedException>(() => Mesh.WithContext("tenant"));
        Assert.Throws<ArgumentException>(() => new ServiceCollection().AddMeshClient(client => client.UseGateways("localhost:8080")));
        Assert.Throws<ArgumentException>(() => new ServiceCollection().AddMeshClient(_ => { }));
        Assert.Empty(_requests);
    }

    [Fact]
    public async Task AListenerContinuesAtAnotherGatewayAndReportsAGap()
    {
        Script(
            () => Events("event: listening\nid: 4\ndata: {}\n\n: nothing new\n\nid: 5\ndata: {\"count\":1}\n\nid: 6\ndata: {\"cou"),
            () => Events("event: listening\nid: 5\ndata: {}\n\nevent: missed\nid: 8\ndata: {\"last\":5,\"after\":8}\n\nid: 9\ndata: {\"count\":2}\n\n"));
        var gaps = new List<MissedEvents>();
        var options = new TopicListenOptions
        {
            OnListening = () =>
            {
                Assert.Single(_requests); // a reconnection must not call it again
                return default;
            },
            OnMissed = gap =>
            {
                gaps.Add(gap);
                return default;
            },
        };

        var received = await Mesh.Listen<Added>("k", options, CancellationToken.None).Take(2).ToListAsync();

        Assert.Equal([new("k", 5, new(1)), new("k", 9, new(2))], received);
        Assert.Equal([new MissedEvents { Last = 5, After = 8 }], gaps);
        Assert.Equal([null, "5"], Header("Last-Event-ID"));
    }

    [Fact]
    public async Task Listen_KeyEndsWithASpace_KeepsTheSpace()
    {
        Script(() => Events("event: listening\nid: 4\ndata: {}\n\nid: 5\ndata: {\"count\":1}\n\n"));

        await Mesh.Listen<Added>("é ").FirstAsync();

        Assert.EndsWith("/%C3%A9%20/", Assert.Single(_requests).RequestUri!.AbsolutePath, StringComparison.Ordinal);
    }

    [Fact]
    public void ThePackageDependsOnNeitherAkkaAspNetCoreNorADatabase()
    {
        using var file = JsonDocument.Parse(File.ReadAllText(GetPath("libraries/Mesh.Client/packages.lock.json")));
        var dependencies = file.RootElement.GetProperty("dependencies").GetProperty("net11.0").EnumerateObject()
            .Select(package => package.Name)
            .Where(name => !name.StartsWith("Microsoft.Extensions.", StringComparison.Ordinal) && !name.EndsWith("Analyzers", StringComparison.Ordinal));
        var assemblies = new[] { typeof(MeshClientBuilder), typeof(IMesh) }.SelectMany(type => type.Assembly.GetReferencedAssemblies());

        Assert.Equal(["mesh.abstractions"], dependencies);
        Assert.DoesNotContain(assemblies, assembly => assembly.Name!.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal));
    }

    private static string GetPath(string file, [CallerFilePath] string here = "") => Path.Combine(Path.GetDirectoryName(here)!, "../..", file);

    private static HttpResponseMessage Refused() => throw new HttpRequestException(HttpRequestError.ConnectionError, "Connection refused");

    private static HttpResponseMessage Lost() => throw new HttpRequestException(HttpRequestError.ResponseEnded, "The response ended");

    private static HttpResponseMessage Json(string json) => new() { Content = new StringContent(json), Headers = { { "Mesh-Attempts", "1" } } };

    private static HttpResponseMessage Events(string text) => new() { Content = new StringContent(text, null, "text/event-stream") };

    private static HttpResponseMessage Problem(int status, string outcome, string reason) => new((HttpStatusCode)status)
    {
        Content = new StringContent(JsonSerializer.Serialize(new { outcome, reason, code = reason, detail = "As scripted." })),
    };

    private void Script(params Func<HttpResponseMessage>[] responses) => Array.ForEach(responses, _script.Enqueue);

    private IEnumerable<string?> Header(string name) =>
        _requests.Select(request => request.Headers.TryGetValues(name, out var values) ? values.Single() : null);

    public sealed record Added(int Count);

    private sealed class ScriptedHandler(ClientTests test) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            test._requests.Enqueue(request);
            return Task.FromResult(test._script.TryDequeue(out var respond) ? respond() : Refused());
        }
    }
}
