using System.Runtime.CompilerServices;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Storage.Postgres;
using Mesh.Storage.Sqlite;
using Mesh.Tests.Support;

namespace Mesh.Tests.Hosting;

/// <summary>Which store the settings of <c>mesh.state</c> come to.</summary>
public sealed class StateOptionsTests
{
    private const string Memory = "memory";
    private const string Database = "Host=db;Username=shop;Password=hush";

    private static NodeEnvironment Machine { get; } = TestDeployment.Box with
    {
        Program = new RunningProgram("Shop", "/srv/shop", IsTest: false),
        Exists = _ => false,
    };

    [Theory]
    [InlineData("", nameof(SqliteStoreProvider), "/home/anna/.local/state/mesh/Shop/127.0.0.1-4053")]
    [InlineData("mesh.state.store = memory", Memory, "")]
    [InlineData("mesh.state.store = sqlite", nameof(SqliteStoreProvider), "/home/anna/.local/state/mesh/Shop/127.0.0.1-4053")]
    [InlineData("mesh.state.directory = /data", nameof(SqliteStoreProvider), "/data")]
    [InlineData($"mesh.state.postgres = \"{Database}\"", nameof(PostgresStoreProvider), Database)]
    [InlineData($"mesh.state {{ store = memory, directory = /data, postgres = \"{Database}\" }}", Memory, "")]
    [InlineData($"mesh.state {{ store = sqlite, directory = /data, postgres = \"{Database}\" }}", nameof(SqliteStoreProvider), "/data")]
    public void OneLineChoosesAStore(string hocon, string kind, string location)
    {
        var state = StateOf(hocon, Machine);

        Assert.Equal((kind, location, hocon.Length == 0), (state.Provider?.GetType().Name ?? Memory, state.GetLocation(), state.IsDefault));
    }

    [Theory]
    [InlineData("hostname = 10.0.0.1", "nodes on several machines need a shared PostgreSQL database")]
    [InlineData("hostname = box.example", "nodes on several machines need a shared PostgreSQL database")]
    [InlineData("hostname = localhost", null)]
    public void AloneOnAMachineAClusterHasAFileByDefault(string hocon, string? whyNot)
    {
        var state = StateOf($"mesh.node.{hocon}", Machine);

        Assert.Equal(whyNot, state.WhyMissing);
        Assert.Equal(whyNot is null ? typeof(SqliteStoreProvider) : null, state.Provider?.GetType());
    }

    /// <summary>The unit is installed before anybody knows whether there will be one machine or more.</summary>
    [Theory]
    [InlineData("", nameof(SqliteStoreProvider), "/var/lib/mesh")]
    [InlineData("mesh.node { hostname = node1.example, seeds = [\"node1.example:4053\"] }", nameof(SqliteStoreProvider), "/var/lib/mesh")]
    [InlineData("mesh.node { hostname = node1.example, seeds = [\"node1.example:4053\", \"node2.example:4053\"] }", Memory, "")]
    [InlineData($"mesh.state.postgres = \"{Database}\"", nameof(PostgresStoreProvider), Database)]
    [InlineData("mesh.state.directory = /data", nameof(SqliteStoreProvider), "/data")]
    public void TheSystemdUnitFitsOneMachineAndSeveral(string hocon, string kind, string location)
    {
        var unit = File.ReadLines(Path.Combine(Path.GetDirectoryName(Here())!, "../../../deploy/systemd/mesh.service"));
        var variables = unit.Single(line => line.StartsWith("Environment=", StringComparison.Ordinal))["Environment=".Length..].Split(' ')
            .Select(variable => variable.Replace("%S", "/var/lib", StringComparison.Ordinal).Split('='))
            .Where(variable => variable[0].StartsWith("MESH_STATE_", StringComparison.Ordinal))
            .Select(variable => (variable[0], (string?)variable[1]));

        var state = StateOf(hocon, Machine, [.. variables]);

        Assert.Equal((kind, location, false), (state.Provider?.GetType().Name ?? Memory, state.GetLocation(), state.IsDefault));
        Assert.Equal(kind == Memory, state.WhyMissing is not null);
    }

    [Fact]
    public void AContainerHasNoneNorATest()
    {
        Assert.Equal("files in a container are lost when the container is removed", StateOf("", Machine, ("DOTNET_RUNNING_IN_CONTAINER", "true")).WhyMissing);

        var test = StateOf("", Machine with { Program = Machine.Program with { IsTest = true } });
        Assert.Equal((null, null), (test.Provider, test.WhyMissing));
        Assert.True(RunningProgram.Current.IsTest);
    }

    [Theory]
    [InlineData(false, null, true)]
    [InlineData(true, null, false)]
    [InlineData(true, "true", false)]
    public void Default_InAnEnvironment_WaitsForTheDiskOutsideDevelopment(bool isDevelopment, string? container, bool syncs)
    {
        var state = StateOf("", Machine with { IsDevelopment = isDevelopment }, ("DOTNET_RUNNING_IN_CONTAINER", container));

        Assert.Equal(new SqliteStoreProvider(state.GetLocation(), syncs).SharingKey, state.Provider!.SharingKey);
    }

    [Theory]
    [InlineData(true, false, false)]
    [InlineData(true, true, true)]
    [InlineData(false, false, true)]
    public void Default_InAContainerWithoutTheVariable_NeedsAVolumeOrDevelopment(bool isInLayer, bool isDevelopment, bool hasStore)
    {
        var state = StateOf("", Machine with { IsDevelopment = isDevelopment, IsInContainerLayer = _ => isInLayer });

        Assert.Equal((hasStore, hasStore), (state.Provider is not null, state.WhyMissing is null));
    }

    [Fact]
    public void Default_OnAnOverlayWithAnEmptyVariable_IsRefusedWithTheOverride()
    {
        var state = StateOf("", Machine with { IsInContainerLayer = _ => true }, ("DOTNET_RUNNING_IN_CONTAINER", ""));

        Assert.Contains("is on an overlay file system", state.WhyMissing);
        Assert.Contains("DOTNET_RUNNING_IN_CONTAINER=false", state.WhyMissing);
    }

    [Theory]
    [InlineData("10.96.0.1", false, false)]
    [InlineData("10.96.0.1", true, true)]
    [InlineData("", false, true)]
    public void Default_InAKubernetesPod_ExistsOnlyInDevelopment(string serviceHost, bool isDevelopment, bool hasStore)
    {
        var state = StateOf("", Machine with { IsDevelopment = isDevelopment }, ("KUBERNETES_SERVICE_HOST", serviceHost));

        Assert.Equal((hasStore, hasStore), (state.Provider is not null, state.WhyMissing is null));
    }

    [Fact]
    public void Default_WithoutAHome_IsMissing() =>
        Assert.StartsWith("there is no default directory for the state file", StateOf("", Machine, ("HOME", null)).WhyMissing, StringComparison.Ordinal);

    [Theory]
    [InlineData("port = 4063, seeds = [\"127.0.0.1:4053\", \"127.0.0.1:4063\", \"127.0.0.1:4073\"]", "127.0.0.1-4053")]
    [InlineData("port = 4063, seeds = [\"localhost:4063\", \"localhost:4053\"], hostname = localhost", "127.0.0.1-4053")]
    [InlineData("port = 4063", "127.0.0.1-4063")]
    public void NodesOfOneClusterShareADirectory(string node, string name) =>
        Assert.Equal($"/home/anna/.local/state/mesh/Shop/{name}", StateOf($"mesh.node {{ {node} }}", Machine).GetLocation());

    [LinuxTheory(Requires.Paths)]
    [InlineData("/src/one/Shop/bin/Debug/net11.0/", "/src/one/Shop/obj", "Shop-[0-9a-f]{8}")]
    [InlineData("/src/one/Shop/bin/Debug/net11.0/", "/src/two/Shop/obj", "Shop")]
    [InlineData("/opt/shop/2026-12-21/", "/src/one/Shop/obj", "Shop")]
    [InlineData("/usr/local/bin/", "/src/one/Shop/obj", "Shop")]
    public void EachWorkingCopyOfAProgramHasADirectoryAndAllThatWereInstalledShareOne(string folder, string exists, string name) =>
        Assert.Matches($"^{name}$", new RunningProgram("Shop", folder, IsTest: false).PlaceName(path => path == exists));

    [Fact]
    public void WorkingCopiesDifferAndTheirBuildsDoNot()
    {
        string[] folders = ["/src/one/bin/Debug/net11.0", "/src/one/bin/Release/net11.0", "/src/two/bin/Debug/net11.0"];

        var names = folders.Select(folder => new RunningProgram("Shop", folder, IsTest: false).PlaceName(_ => true)).ToArray();

        Assert.Equal(names[0], names[1]);
        Assert.NotEqual(names[0], names[2]);
    }

    [LinuxFact(Requires.Paths)]
    public void WhatANodeOfFormerVersionsHasStoredIsFound()
    {
        const string Former = "/home/anna/.local/state/mesh/box";
        var machine = Machine with { Exists = path => path == $"{Former}/state.db" };

        Assert.Equal(Former, StateOf("mesh.state.store = sqlite", machine).GetLocation());
        Assert.NotEqual(Former, StateOf("", machine).GetLocation()); // it may be another program's
    }

    [Fact]
    public void PostgresVariable_WithTheStoreSetting_SelectsTheDatabase() => Assert.Equal(
        Database, TestDeployment.Options("mesh.state.store = postgres", ("MESH_STATE_POSTGRES", Database)).State.GetLocation());

    [Theory]
    [InlineData("mesh.state.store = sqlite", "mesh.state.directory is \"\"", "XDG_STATE_HOME", "HOME")]
    [InlineData("mesh.state.store = postgres", "mesh.state.postgres is empty", "a connection string such as")]
    [InlineData("mesh.state.postgres = \"Password=hush\"", "mesh.state.postgres is not a valid Npgsql connection string", "a connection string such as")]
    [InlineData("mesh.state.postgres = \"Host=db;Passwort=hush\"", "mesh.state.postgres is not a valid Npgsql connection string", "a connection string such as")]
    [InlineData($"mesh.state {{ directory = /data, postgres = \"{Database}\" }}", "mesh.state.directory and mesh.state.postgres are both set.")]
    public void WhatIsWrongIsSaidWithoutAPassword(string hocon, params string[] fault)
    {
        var found = Assert.Single(TestDeployment.Faults(hocon));

        Mentions.All(found, fault);
        Assert.DoesNotContain("hush", found, StringComparison.Ordinal);
    }

    private static string Here([CallerFilePath] string path = "") => path;

    private static StateOptions StateOf(string hocon, NodeEnvironment machine, params (string Name, string? Value)[] variables)
    {
        var (options, faults) = TestDeployment.Read(hocon, machine, [.. variables, ("HOME", "/home/anna")]);
        Assert.Empty(faults);
        return options!.State;
    }
}
