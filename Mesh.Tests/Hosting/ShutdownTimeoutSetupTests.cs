using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Mesh.Tests.Hosting;

public sealed class ShutdownTimeoutSetupTests
{
    [Theory]
    [InlineData("15s", 30, 30)]
    [InlineData("40s", 30, 55)]
    [InlineData("1m", 5, 75)]
    [InlineData("1m", 300, 300)]
    public void AHostWaitsUntilItsNodeHasStopped(string drain, int givenSeconds, int wantedSeconds)
    {
        using var provider = new ServiceCollection()
            .AddLogging()
            .Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromSeconds(givenSeconds))
            .AddMesh(ConfigurationFactory.ParseString($"mesh {{ node.name = mine, drain.timeout = {drain} }}"))
            .BuildServiceProvider();

        Assert.Equal(TimeSpan.FromSeconds(wantedSeconds), provider.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout);
    }
}
