using System.Collections.Concurrent;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Storage.Sqlite;
using Mesh.Tests.Support;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests;

/// <summary><see cref="MeshTestOptions.Configuration"/>.</summary>
public sealed class ConfigurationTests : IDisposable
{
    private const string Database = "Host=db.invalid;Username=shop;Password=hush";

    private readonly string _folder = Directory.CreateTempSubdirectory("mesh-configuration-").FullName;
    private readonly ConcurrentQueue<string> _log = [];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Start_SettingsInEachSource_HaveThePrecedenceOfTheApplication()
    {
        await using var cluster = await StartAsync(
            mesh => mesh.ConfigureServiceDefaults(services => (services.Concurrency, services.QueueLimit, services.MailboxLimit) = (10, 10, 10)),
            "mesh.service-defaults.mailbox-limit = 30",
            "Mesh:ServiceDefaults:QueueLimit=20",
            "Mesh:ServiceDefaults:MailboxLimit=20");

        var defaults = GetOptions(cluster).ServiceDefaults;
        Assert.Equal((10, 20, 30, OnRollback.RestoreState), (defaults.Concurrency, defaults.QueueLimit, defaults.MailboxLimit, defaults.OnRollback));
    }

    [Fact]
    public async Task Start_MisspelledKey_FailsAsTheApplicationDoes() => Mentions.All(
        (await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(_ => { }, "", "Mesh:Node:zoone=east"))).Message, "mesh.node.zone");

    [Theory]
    [InlineData("Mesh:Cluster:Postgres=" + Database, "mesh.cluster.postgres")]
    [InlineData("Mesh:State:Postgres=" + Database, "mesh.state.postgres")]
    [InlineData("Mesh:State:Directory=FOLDER/state", "mesh.state.directory")]
    [InlineData("Mesh:State:LocalDirectory=FOLDER/state", "mesh.state.local-directory")]
    [InlineData("Mesh:Node:Directory=FOLDER/node", "mesh.node.directory")]
    [InlineData("Mesh:Tls:Directory=FOLDER/tls", "mesh.tls.directory")]
    [InlineData("Mesh:Http:Store=FOLDER/http", "mesh.http.store")]
    [InlineData("Mesh:Audit:File=FOLDER/audit.log", "mesh.audit.file")]
    [InlineData("Mesh:Upstreams:orders:Instances:a:Address=http://orders.invalid", "mesh.upstreams")]
    public async Task Start_ConfigurationNamesALocation_IgnoresAndReportsIt(string setting, string key)
    {
        await using var cluster = await StartAsync(
            _ => { }, "", setting, "Mesh:State:Store=postgres", "Mesh:Node:Seeds=node.invalid:4053", "Mesh:Node:Hostname=node.invalid");
        await cluster.Get<IBasket>("anna").Add("tea", 2);

        Assert.Equal("2 tea", await cluster.Get<IBasket>("anna").Show());
        Assert.Empty(Directory.EnumerateFileSystemEntries(_folder));
        Assert.False(cluster.Nodes[0].Services.GetRequiredService<Deployment>().Settings.HasPath("mesh.upstreams.orders"));
        Mentions.All(Assert.Single(_log, line => line.Contains("ignores the application's", StringComparison.Ordinal)), key);
        Assert.DoesNotContain(_log, line => line.Contains("hush", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("mesh.state.directory = \"FOLDER\"")]
    [InlineData("mesh.state { store = sqlite, directory = \"FOLDER\" }")]
    public async Task Start_TestNamesItsOwnStore_UsesOnlyThatStore(string hocon)
    {
        await using var cluster = await StartAsync(mesh => mesh.UsePostgresCluster(Database), hocon, "Mesh:State:Postgres=" + Database);

        Assert.IsType<SqliteStoreProvider>(cluster.Nodes[0].Services.GetRequiredService<StoreConnection>().Provider);
    }

    [Fact]
    public async Task Start_TestAsksForPostgresWithoutADatabase_DoesNotTakeThatOfTheApplication() => Mentions.All(
        (await Assert.ThrowsAsync<MeshConfigurationException>(
            () => StartAsync(_ => { }, "mesh.state.store = postgres", "Mesh:Cluster:Postgres=" + Database, "Mesh:State:Postgres=" + Database))).Message,
        "mesh.state.postgres is empty");

    [Fact]
    public async Task Start_ReplicaWithAStrictActor_IsRefusedAsInProduction() => Mentions.All(
        (await Assert.ThrowsAsync<MeshConfigurationException>(
            () => StartAsync(mesh => mesh.AddService<Counter>("counter"), "", "Mesh:Cluster:Postgres=" + Database))).Message,
        "mesh.services.counter.affinity = preferred");

    [Theory]
    [InlineData("Petabridge:Cmd:Host=0.0.0.0")]
    [InlineData("Petabridge:Cmd:Port=4055")]
    public async Task Start_ApplicationHasItsOwnPbmAddress_Starts(string setting)
    {
        await using var cluster = await StartAsync(_ => { }, "", setting, "Mesh:Tls:Directory=FOLDER/tls");
        await cluster.Get<IBasket>("anna").Add("tea", 2);

        Assert.Equal("2 tea", await cluster.Get<IBasket>("anna").Show());
    }

    [Theory]
    [InlineData("memory")]
    [InlineData("Memory")]
    public async Task Start_ApplicationHasNoStore_RefusesMessagesAsInProduction(string store) => Mentions.All(
        (await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(_ => { }, "", "Mesh:State:Store=" + store))).Message,
        "need a state store");

    [Fact]
    public void Configuration_OnlyTheSectionOfMesh_IsRefused()
    {
        var section = new ConfigurationBuilder().AddCommandLine(["Mesh:Node:Name=node1"]).Build().GetSection("Mesh");

        Mentions.All(Assert.Throws<ArgumentException>(() => new MeshTestOptions { Configuration = section }).Message, "contains this section");
    }

    [Fact]
    public async Task Services_OfANode_DoNotSeeTheConnectionStrings()
    {
        await using var cluster = await StartAsync(_ => { }, "", "ConnectionStrings:shop=" + Database);

        Assert.Null(cluster.Nodes[0].Services.GetRequiredService<IConfiguration>().GetConnectionString("shop"));
    }

    private static MeshOptions GetOptions(MeshTestCluster cluster) => cluster.Nodes[0].Services.GetRequiredService<MeshOptions>();

    private Task<MeshTestCluster> StartAsync(Action<MeshBuilder> configure, string hocon, params string[] settings)
    {
        var folder = _folder.Replace('\\', '/');
        var configuration = new ConfigurationBuilder().AddCommandLine([.. settings.Select(setting => setting.Replace("FOLDER", folder, StringComparison.Ordinal))]);
        return MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(),
            mesh => configure(mesh.AddService<IBasket, BasketService>()),
            new() { Configuration = configuration.Build(), Hocon = hocon.Replace("FOLDER", folder, StringComparison.Ordinal), Log = _log.Enqueue });
    }
}
