using System.Net.Sockets;
using System.Security.Authentication;
using Mesh.Administration;
using Mesh.FunctionalTests.Nodes;
using Mesh.Identity;
using Mesh.Serialization;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

using static Mesh.FunctionalTests.Nodes.DurableServiceTests;

namespace Mesh.FunctionalTests.Hosting;

/// <summary>Applications whose only configuration is a connection string.</summary>
public sealed class ReplicaModeTests(PostgresServer postgres) : IClassFixture<PostgresServer>
{
    private static readonly string[] Keys = [.. Enumerable.Range(0, 20).Select(number => $"key-{number}")];

    [PostgresFact]
    public async Task Replicas_OnOneMachine_FormAClusterAndHandOverTheirKeys()
    {
        var database = await CreateSchemaAsync("together");
        var nodes = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => StartAsync(database)));
        await using var last = nodes[2];
        await WaitForClusterAsync(nodes);
        await Task.WhenAll(Keys.Select(key => GetNotes(nodes[0], key).Add("first").AsTask()));

        var replicas = ClusterReplicasCommand.Format(last.Runtime.Directory!.Current!).Document!;
        Assert.Equal(nodes.Select(node => node.Name).Order(), replicas["nodes"]!.AsArray().Select(node => (string?)node!["name"]).Order());
        Assert.All(last.State.View.Members, member => Assert.Equal(("akka.ssl.tcp", false), (member.Address.Protocol, member.Voter)));

        await Task.WhenAll(nodes[..2].Select(node => node.DisposeAsync().AsTask()));
        foreach (var key in Keys)
        {
            await GetNotes(last, key).Add("second");
            Assert.Equal(["first", "second"], await GetNotes(last, key).Show());
        }

        Assert.Empty(last.State.Alarms);
    }

    [PostgresFact]
    public async Task Replica_OfAnotherApplication_JoinsOnlyWithoutAConflict()
    {
        var database = await CreateSchemaAsync("copied");
        await using var shop = await StartAsync(database, mesh => mesh.AddService<ShopHandler>("order"), "Shop");
        await WaitForClusterAsync(shop);

        await using var restaurant = await StartAsync(database, mesh => mesh.AddService<RestaurantHandler>("order"), "Restaurant");
        await Eventually.Async(() => restaurant.Runtime.Lifecycle.Ending is not null, () => "the other application still runs", Patience);

        Mentions.All(restaurant.Runtime.Lifecycle.Ending!.Why, "Restaurant", "Shop", "'order'", "own database or schema");
        Assert.Null(restaurant.State.View.Self);
        await using var worker = await StartAsync(database, mesh => mesh.AddService<RestaurantHandler>("menu"), "Shop.Worker");
        await using var update = await StartAsync(database, mesh => mesh.AddService<RestaurantHandler>("order"), "Shop");
        await WaitForClusterAsync(shop, worker, update);
    }

    [PostgresFact]
    public async Task Replica_AnAkkaExtensionAddsConfiguration_StillLimitsGossip()
    {
        await using var node = await StartAsync(await CreateSchemaAsync("extended"));
        await WaitForClusterAsync(node);
        var first = GetSerializer();

        node.System.Settings.InjectTopLevelFallback("some-extension.enabled = on");

        Assert.NotSame(first, GetSerializer());
        Assert.NotNull(GetSerializer().AdmitsGossip);

        ClusterSerializer GetSerializer() =>
            Assert.IsType<ClusterSerializer>(node.System.Serialization.FindSerializerForType(typeof(Akka.Cluster.IClusterMessage)));
    }

    [PostgresFact]
    public async Task Replicas_ThatCannotReachEachOther_AnswerCorrectlyAndRaiseAnAlarm()
    {
        // Both nodes announce the same address, as on a platform where each instance has only its own loopback.
        var database = await CreateSchemaAsync("apart");
        var port = $"{Ports.Free()}";
        await using var first = await StartAsync(database, mesh => mesh.Set("mesh.node.port", port));
        await WaitForClusterAsync(first);
        await GetNotes(first, "anna").Add("1");
        await using var second = await StartAsync(database, mesh => mesh.Set("mesh.node.port", port).Set("mesh.node.bind-hostname", "127.0.0.2"));
        await WaitForClusterAsync(second);

        await GetNotes(second, "anna").Add("2");
        Assert.Equal(["1", "2"], await GetNotes(first, "anna").Show());
        await GetNotes(first, "anna").Add("3");
        Assert.Equal(["1", "2", "3"], await GetNotes(second, "anna").Show());

        await Eventually.Async(() => first.State.Alarms.Any(alarm => alarm.Kind == "multiple-clusters"), () => "no alarm", Patience);
        Mentions.All(first.State.Readiness.Checks.Single(check => check.Name == "replica-mode").Warning, second.Name);
        Assert.Equal(2, (int?)ClusterReplicasCommand.Format(first.Runtime.Directory!.Current!).Document!["clusters"]);
        Assert.True(first.State.Readiness.IsReady);
    }

    [PostgresFact]
    public async Task Connect_WithACertificateThatHasNoRow_IsRefusedOnBothPorts()
    {
        await using var node = await StartAsync(await CreateSchemaAsync("closed"));
        await WaitForClusterAsync(node);
        var stranger = TlsIdentity.CreatePinned(new CertificateSubject(node.Name, [Roles.Node]), _ => true, TimeProvider.System);
        var self = node.State.View.Self!;

        foreach (var port in new[] { self.Address.Port!.Value, self.DataPort })
        {
            using var client = new TcpClient("127.0.0.1", port);
            var exception = await Record.ExceptionAsync(async () =>
            {
                var (stream, _) = await stranger.DialAsync(client.GetStream(), [Roles.Node], name: null, default);
                await stream.ReadExactlyAsync(new byte[1]).AsTask().WaitAsync(Patience); // with TLS 1.3, the refusal comes after the handshake
            });
            Assert.True(exception is IOException or AuthenticationException, $"{exception}");
        }

        await Eventually.Async(
            () => node.Runtime.Plane.RefusalLog.Count == 1 && node.Services.GetRequiredService<Mesh.Remoting.RemotingSetup>().Refusals.Count == 1,
            () => "a port did not count its refusal",
            Patience);
    }

    private static async Task<TestNode> StartAsync(string connectionString, Action<MeshBuilder>? configure = null, string? application = null)
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { ApplicationName = application });
        builder.Logging.ClearProviders();
        builder.AddMesh(mesh =>
        {
            mesh.AddService<INotes, NotesService>()
                .UsePostgresCluster(connectionString)
                .Set("mesh.node.hostname", "127.0.0.1")
                .Set("mesh.drain.announce", "0ms")
                .Set("mesh.requests.default-deadline", "30s");
            configure?.Invoke(mesh);
        });
        return await TestNode.StartAsync(builder.Build());
    }

    private static Task WaitForClusterAsync(params TestNode[] nodes) => Eventually.Async(
        () => nodes.All(node => node.State.Readiness.IsReady && node.State.View.Services["notes"].Members.Length == nodes.Length),
        () => string.Join("; ", nodes.Select(node => $"{node.Name}: {string.Join(' ', node.State.Readiness.Faults)}")),
        Patience);

    private static INotes GetNotes(TestNode node, string key) => node.Services.GetRequiredService<IMesh>().Get<INotes>(key);

    private async Task<string> CreateSchemaAsync(string schema)
    {
        await using var source = NpgsqlDataSource.Create(postgres.ConnectionTo("public"));
        await using var command = source.CreateCommand($"create schema {schema}");
        await command.ExecuteNonQueryAsync();
        return postgres.ConnectionTo(schema);
    }

    internal class ShopHandler : IServiceHandler
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.Empty);
    }

    internal sealed class RestaurantHandler : ShopHandler;
}
