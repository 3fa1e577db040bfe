// .ci/packaging/packages copies this test into a solution that the template has created.
using Mesh;
using Mesh.Configuration;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace NAME.Tests;

public sealed class TemplateSettingsTests
{
    [Fact]
    public async Task TestCluster_ComparedWithTheProgram_HasEqualServiceSettings()
    {
        await using var program = new WebApplicationFactory<CounterService>();
        await using var cluster = await TestCluster.StartAsync(_ => { });

        var (deployed, tested) = (Read(program.Services), Read(cluster.Nodes[0].Services));

        Assert.Equal(deployed, tested);
        Assert.Equal((OnRollback.RestoreState, TimeSpan.FromMinutes(5), true), (tested.Counter.OnRollback, tested.Counter.PassivateAfter, tested.Checks));
    }

    private static (ServiceDefinition Counter, ServiceDefinition Defaults, bool Checks) Read(IServiceProvider node)
    {
        var state = node.GetRequiredService<IMeshState>();
        var checks = node.GetRequiredService<MeshAuthorizationOptions>().CheckSendsWithoutUser;
        return (state.DefinitionOf("counter"), state.DefinitionOf("unconfigured"), checks);
    }
}
