using Mesh.FunctionalTests.Nodes;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;
using static Mesh.FunctionalTests.Nodes.DurableServiceTests;

namespace Mesh.FunctionalTests.Hosting;

public sealed class UsePostgresTests(PostgresServer postgres) : IClassFixture<PostgresServer>
{
    [PostgresFact]
    public async Task UsePostgres_DataSourceFromTheContainer_StoresStateThroughIt()
    {
        await using var node = await StartAsync(services => services.GetRequiredService<NpgsqlDataSource>());

        await node.Services.GetRequiredService<IMesh>().Get<INotes>("anna").Add("stored");

        await using var query = node.Services.GetRequiredService<NpgsqlDataSource>()
            .CreateCommand("select state::text from mesh_state where key = 'anna'");
        Assert.Contains("stored", (string?)await query.ExecuteScalarAsync(), StringComparison.Ordinal);
    }

    [PostgresFact]
    public async Task UsePostgres_DeploymentSetsAConnectionString_IgnoresTheDataSource()
    {
        await using var node = await StartAsync(_ => throw new InvalidOperationException("not needed"), postgres.ConnectionTo("public"));
        var notes = node.Services.GetRequiredService<IMesh>().Get<INotes>("ben");

        await notes.Add("stored");

        Assert.Equal(["stored"], await notes.Show());
    }

    private async Task<TestNode> StartAsync(Func<IServiceProvider, NpgsqlDataSource> getDataSource, string? configured = null)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(postgres.ConnectionTo("public")));
        if (configured is not null)
        {
            builder.Configuration["mesh:state:postgres"] = configured;
        }

        builder.AddMesh(mesh => mesh
            .AddService<INotes, NotesService>()
            .UsePostgres(getDataSource)
            .Set("mesh.node.port", $"{Ports.Free()}")
            .Set("mesh.node.data-port", "0")
            .Set("petabridge.cmd.port", "0")
            .Set("mesh.formation.alone", "on")
            .Set("mesh.drain.announce", "0ms"));
        var node = await TestNode.StartAsync(builder.Build());
        await Eventually.Async(() => node.State.Readiness.IsReady, () => string.Join(' ', node.State.Readiness.Faults), Patience);
        return node;
    }
}
