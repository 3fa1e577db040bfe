using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Mesh.Tests.Hosting;

public sealed class HealthCheckTests
{
    [Fact]
    public async Task ReadinessSaysWhichCheckFails()
    {
        var state = new FakeMeshState();
        var services = new ServiceCollection().AddLogging().AddSingleton<IMeshState>(state);
        services.AddHealthChecks().AddMesh();
        await using var provider = services.BuildServiceProvider();

        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(provider)).Status);

        state.Readiness = new([new("member", "this node is not in a cluster; its status must be Up."), new("lease", null)]);
        var (status, entry) = await CheckAsync(provider);
        Assert.Equal(HealthStatus.Unhealthy, status);
        Mentions.All(entry.Description, "node1", "not ready to accept requests", "not in a cluster; its status must be Up.");
        Assert.Equal("ok", entry.Data["lease"]);
    }

    private static async Task<(HealthStatus Status, HealthReportEntry Entry)> CheckAsync(IServiceProvider provider)
    {
        var report = await provider.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains("ready"));
        return (report.Status, report.Entries["mesh"]);
    }
}
