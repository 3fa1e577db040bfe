using System.Collections.Concurrent;
using Dapper;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Input;

/// <summary>A URL reaches the database through each way to configure a connection string.</summary>
public sealed class UrlHostingTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [MeshService("tally")]
    public interface ITally
    {
        ValueTask Add();
    }

    [PostgresFact]
    public async Task NodeAndOutbox_Url_UseItsDatabaseAndSchema()
    {
        var database = await postgres.CreateDatabaseAsync();
        await using var connection = new NpgsqlConnection($"{database};Pooling=false");
        await connection.ExecuteAsync("create schema shop");

        // The first server does not exist.
        var socket = Uri.EscapeDataString(postgres.Server.SocketDirectory);
        var url = $"postgresql://mesh:hush@{socket}:1,{socket}/{connection.Database}?options=-c%20search_path%3Dshop&keepalives_idle=9";
        var log = new ConcurrentQueue<string>();
        await using (var cluster = await MeshTestCluster.StartAsync(
            1,
            TimeProvider.System,
            mesh => mesh.AddService<ITally, Tally>(),
            new() { Hocon = $"mesh.state.postgres = \" {url}\\n\"", Log = log.Enqueue }))
        {
            await cluster.Get<ITally>("called").Add();
        }

        using var host = Host.CreateEmptyApplicationBuilder(settings: null)
            .AddMeshOutbox(mesh => mesh.UsePostgresCluster($" {url}\n"))
            .Build();
        await connection.OpenAsync();
        await using (var transaction = await connection.BeginTransactionAsync())
        {
            await host.Services.GetRequiredService<IMeshOutbox>()
                .WriteAsync(transaction, messages => messages.To<ITally>("sent").Send(tally => tally.Add()));
            await transaction.CommitAsync();
        }

        Assert.Equal(1, await connection.ExecuteScalarAsync<int>("select count(*) from shop.mesh_state where key = 'called'"));
        Assert.Equal(1, await connection.ExecuteScalarAsync<int>("select count(*) from shop.mesh_message where key = 'sent'"));
        Assert.NotEmpty(log);
        Assert.DoesNotContain(log, line => line.Contains("hush", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("mesh.cluster.postgres", "not a valid PostgreSQL URL: the parameter 'pool' is not supported")]
    [InlineData("mesh.state.postgres", "not a valid PostgreSQL URL: the parameter 'pool' is not supported")]
    [InlineData("mesh.state.store", "postgresql://[redacted]")]
    public void AddMesh_InvalidSetting_NamesTheSettingAndNotThePassword(string key, string cause)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);

        var error = Assert.Throws<MeshConfigurationException>(
            () => builder.AddMesh(mesh => mesh.Set(key, "postgresql://anna:hush@db/shop?pool=5")));

        Mentions.All(error.Message, key, cause);
        Assert.DoesNotContain("hush", error.ToString(), StringComparison.Ordinal);
    }

    public sealed record Total
    {
        public int Count { get; init; }
    }

    public sealed class Tally(IState<Total> state) : ITally
    {
        public ValueTask Add()
        {
            state.Value = new() { Count = state.Value.Count + 1 };
            return default;
        }
    }
}
