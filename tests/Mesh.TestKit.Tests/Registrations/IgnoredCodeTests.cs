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

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _test.StopAsync();

    [Theory]
    [InlineData("factory")]
    [InlineData("type")]
    [InlineData("factory beside a factory for the class")]
    public async Task Startup_DecoratorRegisteredForTheContract_WarnsAndPointsToFilters(string registration)
    {
        await _test.StartAsync(mesh => mesh.AddService<IDoor, Door>(), services => _ = registration switch
        {
            "factory" => services.AddScoped<IDoor>(_ => new Guarded(new())),
            "type" => services.AddScoped<Door>().AddScoped<IDoor, Guarded>(),
            _ => services.AddScoped(_ => new Door()).AddScoped<IDoor>(scope => new Guarded(scope.GetRequiredService<Door>())),
        });

        Assert.Single(_test.Log, line => Mentions.Has(line, "Warning", "IDoor", "Guarded", "incoming filter"));
        Assert.Empty(_test.Alarms);
    }

    [Fact]
    public async Task Startup_MethodsThatOnlyLookLikeHooks_AreReportedWithTheSignature()
    {
        await _test.StartAsync(mesh => mesh.AddService<IDoor, WrongSignatures>());

        Mentions.Any(_test.Log, "Warning", "never runs", "WrongSignatures.OnActivatedAsync", Activated);
        Mentions.Any(_test.Log, "Warning", "never runs", "WrongSignatures.OnDeactivateAsync", Deactivating);
        Assert.Equal("hook-ignored", Assert.Single(_test.Alarms).Kind);
    }

    [Fact]
    public async Task Startup_HookWithoutTheInterfaceOrInAHandler_IsReported()
    {
        await _test.StartAsync(mesh => mesh.AddService<IDoor, WithoutInterface>().AddService<Handler>("handler"));

        Mentions.Any(_test.Log, "never runs", "WithoutInterface.OnActivatedAsync", "IKeyLifecycle");
        Mentions.Any(_test.Log, "'handler'", "never runs", "only typed services");
    }

    [Fact]
    public async Task Startup_HookWithAHelperOfASimilarName_IsNotReported()
    {
        await _test.StartAsync(mesh => mesh.AddService<IDoor, Correct>());

        Assert.False(_test.HasLogged("never runs"));
    }

    internal class Door : IDoor
    {
        public ValueTask Open() => default;
    }

    internal sealed class Guarded(Door door) : IDoor
    {
        public ValueTask Open() => door.Open();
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

    internal sealed class Correct : Door, IKeyLifecycle
    {
        public Task OnActivateAsync() => Task.CompletedTask;

        ValueTask IKeyLifecycle.OnActivatedAsync(CancellationToken cancellationToken) => new(OnActivateAsync());
    }

    internal sealed class Handler : IServiceHandler, IKeyLifecycle
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);
    }
}
