using Akka.Configuration;
using Mesh.FunctionalTests.Nodes;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Mesh.FunctionalTests.Hosting;

/// <summary>A real replica whose clock differs from the clock of its database.</summary>
public sealed class LeaseClockTests(PostgresServer postgres) : IClassFixture<PostgresServer>
{
    [MeshService("exports")]
    public interface IExports
    {
        Task Export(CancellationToken cancellationToken = default);
    }

    [PostgresFact]
    public async Task Lease_NodeClockIsAnHourBehind_EndsByTheClockOfTheDatabase()
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var builder = Host.CreateEmptyApplicationBuilder(new());
        var config = ConfigurationFactory.ParseString($$"""
            mesh.cluster.postgres = "{{postgres.ConnectionTo("public").EscapeForHocon()}}"
            mesh.node { hostname = "127.0.0.1", port = {{Ports.Free()}}, data-port = {{Ports.Free()}} }
            petabridge.cmd.port = 0
            mesh.drain { announce = 0ms, timeout = 1s }
            mesh.service-defaults.background-timeout = 5m
            """);
        builder.Services.AddSingleton<TimeProvider>(new SlowClock()).AddSingleton(started)
            .AddMesh(config, mesh => mesh.AddService<IExports, Exports>(), Safeguards.All);
        await using var node = await TestNode.StartAsync(builder.Build());
        await node.State.WaitUntilReadyAsync();

        await node.Services.GetRequiredService<IMesh>().EnqueueAsync<IExports>(exports => exports.Export());
        await started.Task.WaitAsync(BusyMachine.Patience);

        await using var source = NpgsqlDataSource.Create(postgres.ConnectionTo("public"));
        await using var query = source.CreateCommand("select extract(epoch from lease_until - clock_timestamp())::float8 from mesh_message");
        Assert.InRange((double)(await query.ExecuteScalarAsync())!, 0, 31);
    }

    private sealed class SlowClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddHours(-1);
    }

    private sealed class Exports(TaskCompletionSource started) : IExports
    {
        public Task Export(CancellationToken cancellationToken)
        {
            started.TrySetResult();
            return Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        }
    }
}
