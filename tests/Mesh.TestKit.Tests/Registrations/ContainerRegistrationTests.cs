using System.Text;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Registrations;

public sealed class ContainerRegistrationTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const string Address = "https://rates.example/";

    private readonly ObservedCluster _test = new(output);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _test.StopAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task TypedService_RegisteredAsTypedHttpClient_GetsThatClientAndTheRequestsState(bool byContract)
    {
        await _test.StartAsync(
            mesh => mesh.AddService<IRates, Rates>(),
            services => _ = byContract ? services.AddHttpClient<IRates, Rates>(Configure) : services.AddHttpClient<Rates>(Configure));
        var rates = _test.Cluster.Get<IRates>("eur");

        Assert.Equal($"{Address} eur 1", await rates.Describe());
        Assert.Equal($"{Address} eur 2", await rates.Describe());
        Assert.False(_test.HasLogged("has no effect"));
    }

    [Fact]
    public async Task TypedService_ContractRegisteredAsClientProxy_CreatesTheClassItself()
    {
        await _test.StartAsync(
            mesh => mesh.AddService<IRates, Rates>(),
            services => services.AddHttpClient().AddScoped(scope => scope.GetRequiredService<IMesh>().Get<IRates>("eur")));

        Assert.Equal(" eur 1", await _test.Cluster.Get<IRates>("eur").Describe());
        Assert.False(_test.HasLogged("has no effect"));
    }

    [Fact]
    public async Task TypedService_RegisteredAsSingleton_UsesThatInstance()
    {
        await _test.StartAsync(mesh => mesh.AddService<IRates, FixedRates>(), services => services.AddSingleton(new FixedRates("fixed")));

        Assert.Equal("fixed", await _test.Cluster.Get<IRates>("eur").Describe());
    }

    [Fact]
    public async Task TypedService_WithStateRegisteredAsSingleton_FailsTheStartup() => Mentions.All(
        await _test.FailToStartAsync(mesh => mesh.AddService<IRates, Rates>(), services => services.AddHttpClient().AddSingleton<Rates>()),
        "rates", "singleton", "scoped");

    [Fact]
    public async Task Service_FactoryThrows_FailsTheStartup()
    {
        var error = await _test.FailToStartAsync(
            mesh => mesh.AddService<IRates, Rates>().AddService<Handler>("handler").AddService<Actor>("actor"),
            services => services.AddHttpClient<Rates>(_ => throw new IOException("no address"))
                .Services.AddHttpClient<Handler>(_ => throw new IOException("no handler"))
                .Services.AddHttpClient<Actor>(_ => throw new IOException("no actor")));

        Mentions.All(error, "no actor", "no handler", "no address");
    }

    [Fact]
    public async Task HandlerAndKeyedActor_RegisteredAsTypedHttpClients_GetThoseClients()
    {
        await _test.StartAsync(
            mesh => mesh.AddService<Handler>("handler").AddService<Actor>("actor"),
            services => services.AddHttpClient<Handler>(Configure).Services.AddHttpClient<Actor>(Configure));

        Assert.Equal(Address, await SendAsync("handler"));
        Assert.Equal($"{Address} 1", await SendAsync("actor"));
        Assert.Equal($"{Address} 2", await SendAsync("actor"));
    }

    [Fact]
    public async Task KeyedActor_RegisteredWithAScopedDependency_DisposesOfItWithTheActor()
    {
        await _test.StartAsync(
            mesh => mesh.AddService<Actor>("actor"),
            services => services.AddScoped<HttpClient, RecordingClient>().AddTransient<Actor>());
        await _test.AdvanceUntilAsync(() => _test.Calls.Received.Count == 1, TimeSpan.Zero); // the actor that is tried at startup

        Assert.Equal(" 1", await SendAsync("actor"));
        Assert.Single(_test.Calls.Received);
        await _test.AdvanceUntilAsync(() => _test.Calls.Received.Count == 2, TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task HandlerAndActor_CreatedOutsideAScopeWithAScopedDependency_FailTheStartup()
    {
        var error = await _test.FailToStartAsync(
            mesh => mesh.AddService<Handler>("handler").AddService<Actor>("actor"), services => services.AddScoped<HttpClient, RecordingClient>());

        Mentions.All(error, "HttpClient is scoped", "Register the actor as transient", "HttpClient is scoped", "IServiceScopeFactory");
    }

    [Fact]
    public async Task Filter_WithAnIndirectScopedDependency_FailsTheStartup()
    {
        var error = await _test.FailToStartAsync(
            mesh => mesh.AddFilter<IndirectFilter>(), services => services.AddScoped<HttpClient, RecordingClient>().AddTransient<Indirection>());

        Mentions.All(error, "IndirectFilter", "HttpClient is scoped", "MeshCall.Services");
    }

    [Fact]
    public async Task Handlers_WithAScopedServiceInAListOrUnderAKey_FailTheStartup()
    {
        var error = await _test.FailToStartAsync(
            mesh => mesh.AddService<ListHandler>("list").AddService<KeyedClientHandler>("keyed"),
            services => services.AddScoped<HttpClient, RecordingClient>().AddSingleton(_ => new HttpClient())
                .AddKeyedScoped("shared", (_, _) => new HttpClient()));

        Mentions.All(error, "KeyedClientHandler is created outside of any scope", "ListHandler is created outside of any scope");
    }

    [Fact]
    public async Task Handler_WithAListWhoseScopedServicesHaveAKey_Starts()
    {
        await _test.StartAsync(
            mesh => mesh.AddService<ListHandler>("list"),
            services => services.AddSingleton(_ => new HttpClient()).AddTransient(_ => new HttpClient())
                .AddKeyedScoped("own", (_, _) => new HttpClient()));

        Assert.Equal("2", await SendAsync("list"));
    }

    [Fact]
    public async Task Handlers_ThatDoNotGetTheScopedRegistration_Start()
    {
        await _test.StartAsync(
            mesh => mesh.AddService<Handler>("own").AddService<KeyedClientHandler>("keyed"),
            services => services.AddScoped<HttpClient, RecordingClient>()
                .AddSingleton(_ => new Handler(new() { BaseAddress = new(Address) }))
                .AddKeyedSingleton("shared", (_, _) => new HttpClient { BaseAddress = new(Address) }));

        Assert.Equal((Address, Address), (await SendAsync("own"), await SendAsync("keyed")));
    }

    [Fact]
    public async Task HandlerAndKeyedActor_RegisteredWithUnusableLifetimes_FailTheStartup()
    {
        var error = await _test.FailToStartAsync(
            mesh => mesh.AddService<Handler>("handler").AddService<Actor>("actor"),
            services => services.AddHttpClient().AddScoped(_ => new Handler(new())).AddSingleton<Actor>());

        Mentions.All(error, "each key needs its own actor", "one handler serves all requests");
    }

    [Fact]
    public async Task Startup_StatefulClassAddedForTwoContracts_WarnsWithTheRemedy()
    {
        await _test.StartAsync(mesh => mesh.AddService<IReader, Number>().AddService<IWriter, Number>());

        Assert.Single(_test.Log, line => Mentions.Has(line, "Warning", "Number", "reader", "writer", "separate state", "inherits"));
    }

    [Fact]
    public async Task Startup_AttributesWithoutEffect_Fails()
    {
        var error = await _test.FailToStartAsync(mesh => mesh.AddService<IMisplaced, Misplaced>());

        Mentions.Each(
            error.Split('\n').Where(line => line.Contains("has no effect")),
            ["misplaced", "System.ComponentModel", "IMisplaced.Peek"],
            ["misplaced", "[ReadOnly]", "Misplaced.Show", "IMisplaced.Show"],
            ["misplaced", "[MeshMethod]", "Misplaced.Show", "IMisplaced.Show"]);
    }

    [Fact]
    public async Task Startup_ConfiguredTypeIsReplacedInCode_IsReported()
    {
        await _test.StartAsync(
            mesh => mesh.AddService<Handler>("handler"),
            services => services.AddHttpClient(),
            $"mesh.services.handler.type = \"{typeof(ConfiguredHandler).FullName}, Mesh.TestKit.Tests\"");

        Mentions.Any(_test.Log, "has no effect", "mesh.services.handler.type", "Handler");
    }

    private static void Configure(HttpClient client) => client.BaseAddress = new(Address);

    private async Task<string> SendAsync(string service) =>
        Encoding.UTF8.GetString((await _test.Cluster.Client.SendAsync(service, "a", default, default, default)).Payload.Span);

    public sealed class Counter
    {
        public int Count { get; set; }
    }

    [MeshService("rates")]
    public interface IRates
    {
        ValueTask<string> Describe();
    }

    [MeshService("reader")]
    public interface IReader
    {
        ValueTask<int> Read();
    }

    [MeshService("writer")]
    public interface IWriter
    {
        ValueTask<int> Write();
    }

    [MeshService("misplaced")]
    public interface IMisplaced
    {
        ValueTask Show();

        [System.ComponentModel.ReadOnly(true)]
        ValueTask Peek();

        [ReadOnly]
        ValueTask Repeated();
    }

    internal sealed class Rates(HttpClient http, MeshKey key, IState<Counter> state) : IRates
    {
        public ValueTask<string> Describe() => new($"{http.BaseAddress} {key} {++state.Value.Count}");
    }

    internal sealed class FixedRates(string text) : IRates
    {
        public ValueTask<string> Describe() => new(text);
    }

    public sealed class ConfiguredHandler : IServiceHandler
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);
    }

    internal sealed class RecordingClient(Calls calls) : HttpClient
    {
        protected override void Dispose(bool disposing)
        {
            calls.Received.Enqueue("disposed");
            base.Dispose(disposing);
        }
    }

    internal sealed record Indirection(HttpClient Http);

    internal sealed class IndirectFilter(Indirection indirection) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => indirection.Http.BaseAddress is null ? next(call) : default;
    }

    internal sealed class Handler(HttpClient http) : IServiceHandler
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
            new(Reply.With(Encoding.UTF8.GetBytes($"{http.BaseAddress}")));
    }

    internal sealed class ListHandler(IEnumerable<HttpClient> clients) : IServiceHandler
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
            new(Reply.With(Encoding.UTF8.GetBytes($"{clients.Count()}")));
    }

    internal sealed class KeyedClientHandler([FromKeyedServices("shared")] HttpClient http) : IServiceHandler
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
            new(Reply.With(Encoding.UTF8.GetBytes($"{http.BaseAddress}")));
    }

    internal sealed class Actor(HttpClient http, IState<Counter> state) : KeyedActor
    {
        protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
            new(Reply.With(Encoding.UTF8.GetBytes($"{http.BaseAddress} {++state.Value.Count}")));
    }

    internal sealed class Number(IState<Counter> state) : IReader, IWriter
    {
        public ValueTask<int> Read() => new(state.Value.Count);

        public ValueTask<int> Write() => new(++state.Value.Count);
    }

    internal sealed class Misplaced : IMisplaced
    {
        [ReadOnly]
        [MeshMethod("display")]
        public ValueTask Show() => default;

        public ValueTask Peek() => default;

        [ReadOnly]
        public ValueTask Repeated() => default;
    }
}
