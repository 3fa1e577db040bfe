using Mesh.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests;

public sealed class HostStopTests
{
    /// <summary>A <c>WebApplicationFactory</c> stops its host while the application's own <c>Run</c> disposes of it.</summary>
    [Fact]
    public async Task Stop_AfterDisposal_Completes()
    {
        await using var cluster = await MeshTestCluster.StartAsync(1, new FakeTimeProvider(), _ => { });
        var startup = cluster.Nodes[0].Services.GetRequiredService<ServiceStartup>();

        startup.Dispose();

        Assert.Null(await Record.ExceptionAsync(() => startup.StopAsync(default)));
    }
}
