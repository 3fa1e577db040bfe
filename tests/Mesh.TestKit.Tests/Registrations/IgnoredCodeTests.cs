using System.Diagnostics.CodeAnalysis;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Registrations;

[SuppressMessage("Performance", "CA1822", Justification = "The methods are meant to look like hooks.")]
[SuppressMessage("Style", "IDE0060", Justification = "The methods are meant to look like hooks.")]
public sealed class IgnoredCodeTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const string Activated = "public ValueTask OnActivatedAsync(CancellationToken cancellationToken)";
    private const string Deactivating =
        "public ValueTask OnDeactivatingAsync(DeactivationReason reason, CancellationToken cancellationToken)";

    private readonly ObservedCluster _test = new(output);

    [MeshService("door")]
    public interface IDoor
    {
        ValueTask Open();
    }

    [MeshService("bell")]
    public interface IBell
    {
        ValueTask Ring();
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _test.StopAsync();

    [Theory]
    [InlineData("factory")]
    [InlineData("type")]
    [InlineData("factory beside a factory for the class")]
    [InlineData("keyed inner service")] // as Scrutor's Decorate registers it
    public async Task Startup_DecoratorRegisteredForTheContract_FailsAndPointsToFilters(string registration)
    {
        var error = await _test.FailToStartAsync(mesh => mesh.AddService<IDoor, Door>(), services => _ = registration switch
        {
            "factory" => services.AddScoped<IDoor>(_ => new Guarded(new())),
            "type" => services.AddScoped<Door>().AddScoped<IDoor, Guarded>(),
            "keyed inner service" => services.AddKeyedScoped<IDoor, Door>("inner")
                .AddScoped<IDoor>(scope => new Wrapper(scope.GetRequiredKeyedService<IDoor>("inner"))),
            _ => services.AddScoped(_ => new Door()).AddScoped<IDoor>(scope => new Guarded(scope.GetRequiredService<Door>())),
        });

        Mentions.All(error, "IDoor", "incoming filter");
    }

    [Theory]
    [InlineData("wrapper of a client")]
    [InlineData("other implementation")]
    [InlineData("client that needs an HTTP request")]
    public async Task Startup_ContractRegisteredForTheApplicationsOwnCode_Succeeds(string registration)
    {
        await _test.StartAsync(mesh => mesh.AddService<IDoor, Door>(), services => _ = registration switch
        {
            "wrapper of a client" => services.AddScoped<IDoor>(scope => new Wrapper(scope.GetRequiredService<IMesh>().Get<IDoor>("front"))),
            "other implementation" => services.AddScoped<IDoor, Gate>(),
            _ => services.AddScoped<IDoor>(_ => throw new InvalidOperationException("There is no user.")),
        });

        await _test.Cluster.Get<IDoor>("front").Open();
        Assert.True(_test.HasLogged("Mesh does not resolve", "IDoor"));
    }

    [Fact]
    public async Task Startup_MethodsThatOnlyLookLikeHooks_FailsWithTheSignature() => Mentions.All(
        await _test.FailToStartAsync(mesh => mesh.AddService<IDoor, WrongSignatures>()),
        "WrongSignatures.OnActivatedAsync", Activated, "WrongSignatures.OnDeactivateAsync", Deactivating);

    [Fact]
    public async Task Startup_HookWithoutTheInterfaceOrInAHandler_Fails() => Mentions.All(
        await _test.FailToStartAsync(mesh => mesh.AddService<IDoor, WithoutInterface>().AddService<Handler>("handler")),
        "WithoutInterface.OnActivatedAsync", "'handler'", "only typed services");

    [Fact]
    public async Task Startup_HelpersWithSimilarNamesAndOptionsOfAnotherContract_Succeeds()
    {
        await _test.StartAsync(mesh => mesh.AddService<IDoor, Correct>());

        await _test.Cluster.Get<IDoor>("front").Open();
        Assert.False(_test.HasLogged("has no effect"));
    }

    internal class Door : IDoor
    {
        public ValueTask Open() => default;
    }

    internal sealed class Guarded(Door door) : IDoor
    {
        public ValueTask Open() => door.Open();
    }

    internal sealed class Wrapper(IDoor inner) : IDoor
    {
        public ValueTask Open() => inner.Open();
    }

    internal sealed class Gate : IDoor
    {
        public ValueTask Open() => default;
    }

    internal sealed class WrongSignatures : Door, IKeyLifecycle
    {
        public Task OnActivatedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public ValueTask OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => default;
    }

    internal sealed class WithoutInterface : Door
    {
        public ValueTask OnActivatedAsync(CancellationToken cancellationToken) => default;
    }

    internal sealed class Correct : Door, IKeyLifecycle, IBell
    {
        [MessageOptions(MaxAttempts = 1)]
        public ValueTask Ring() => OnDeactivateAsync();

        public Task OnActivateAsync() => Task.CompletedTask;

        ValueTask IKeyLifecycle.OnActivatedAsync(CancellationToken cancellationToken) => new(OnActivateAsync());

        private static ValueTask OnDeactivateAsync() => default;
    }

    internal sealed class Handler : IServiceHandler, IKeyLifecycle
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);
    }
}
