using Mesh.Tests.Support;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Mesh.Tests.Hosting;

public sealed class LateSettingsTests
{
    [Theory]
    [InlineData(true, "Mesh:Node:Zone=west", true)]
    [InlineData(true, "Mesh:Cluster:Name=shop", true)]
    [InlineData(false, "Mesh:Cluster:Name=shop", true)]
    [InlineData(true, "mesh:node:zone=east", false)]
    [InlineData(true, "Mesh:Cluster:Name=", false)]
    [InlineData(true, "Logging:LogLevel:Mesh=Debug", false)]
    public async Task Startup_SourceAddedAfterMesh_FailsOnlyIfItChangesASetting(bool hasNode, string late, bool fails)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration.AddCommandLine(["Mesh:Node:Zone=east"]);
        _ = hasNode ? builder.AddMesh() : builder.AddMeshOutbox();
        builder.Configuration.AddCommandLine([late]);
        using var host = builder.Build();

        var error = await Record.ExceptionAsync(() => host.Services.GetRequiredService<IAsyncStartupValidator>().ValidateAsync());

        Assert.Equal(fails, error is not null);
        if (fails)
        {
            Mentions.All(Assert.IsType<MeshConfigurationException>(error).Message, late.Split('=')[0], "source first");
        }
    }
}
