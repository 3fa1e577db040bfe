using Akka.Actor;
using Mesh.Hosting;
using Mesh.Primitives;
using Mesh.Tests.Support;
using Mesh.Upstreams;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Tests.Hosting;

public sealed class NodeFeatureTests : IDisposable
{
    private readonly UpstreamRegistry _upstreams = new(UpstreamDeclaration.None);
    private readonly ServiceProvider _services;
    private readonly MeshRuntime _node;

    public NodeFeatureTests()
    {
        _services = new ServiceCollection().AddSingleton<NodeModules>().BuildServiceProvider();
        _node = new(TestDeployment.Options(string.Empty), _services, TimeProvider.System, NullLoggerFactory.Instance, Safeguards.All);
        _services.GetRequiredService<NodeModules>().Add(new UpstreamsFeature(_upstreams, _services, _services));
    }

    [Fact]
    public void NoTwoFeaturesShareTheirAlarmsNorThoseOfTheLease() =>
        Assert.Distinct(_node.Features.Select(feature => feature.Name).Append("voters"));

    [Fact]
    public void TheChecksOfFeaturesFollowThoseOfTheCore()
    {
        var checks = _node.State.Readiness.Checks;

        Assert.Equal(["drain", "member", "lease", "links", "upstreams", "store"], checks.Select(check => check.Name));
        Assert.Equal([new("upstreams", null), new("store", null)], checks.Skip(4));
    }

    [Fact]
    public void ANodeThatWouldNotFindUpstreamsIsNotReady()
    {
        _upstreams.Attach(new SilentActor());
        Mentions.All(Check("upstreams").Reason, "not loaded", "upstreams", "yet");

        _upstreams.IsLoaded = true;
        Assert.True(Check("upstreams").Passes);
    }

    [Theory]
    [InlineData(true, "it is away.", null)]
    [InlineData(false, null, "it is away.")]
    public void ANodeWithoutItsStoreStaysReadyUnlessOthersDoBetter(bool othersDoBetter, string? reason, string? warning)
    {
        _node.State.StoreFault = new("it is away.", othersDoBetter);

        Assert.Equal(new("store", reason) { Warning = warning }, Check("store"));
    }

    public void Dispose()
    {
        _node.Dispose();
        _services.Dispose();
    }

    private ReadinessCheck Check(string name) => _node.State.Readiness.Checks.Single(check => check.Name == name);

    private sealed class SilentActor : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / "upstreams";

        public override IActorRefProvider Provider => throw new NotSupportedException();
    }
}
