using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Tests.Support;
using Mesh.Workflows;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.Tests.Hosting;

[Fast]
public sealed class DefaultsLevelTests
{
    private const string Level = "mesh.defaults = V1_9";

    private static readonly Config Reference = MeshConfig.Reference(static _ => null);

    [Fact]
    public void Defaults_WithoutALevel_AreThoseOfRelease181()
    {
        var released = SettingsTree.Leaves(ConfigurationFactory.ParseString(ReadFile("Release-1.8.1/defaults.conf")));
        var settings = new SettingsReader(Config.Empty, Reference);

        Assert.True(released.Count > 190, $"Only {released.Count} defaults were read.");
        Assert.All(released, pair => Assert.Equal($"{pair.Key} = {pair.Value}", $"{pair.Key} = {settings.Find(pair.Key)}"));
        Assert.Equal((false, false, false), GetChecks(mesh => mesh.AddAuthorization())); // these were options in code
    }

    /// <summary>A released level never changes.</summary>
    [Fact]
    public void Defaults_WithV19_DifferInExactlyTheseValues()
    {
        var (without, with) = (new SettingsReader(Config.Empty, Reference), new SettingsReader(ConfigurationFactory.ParseString(Level), Reference));
        string[] released =
        [
            "mesh.authorization.check-sends-without-user = on",
            "mesh.authorization.check-workflow-calls = on",
            "mesh.authorization.require-known-scheme = on",
            "mesh.cluster.keep-starved = on",
            "mesh.service-defaults.max-queue-wait = 1s",
            "mesh.service-defaults.on-rollback = restore-state",
            "mesh.service-defaults.ordered-deletion = on",
            "mesh.service-defaults.repeated-sends = deliver",
            "mesh.service-defaults.replace-due-messages = on",
            "mesh.service-defaults.cancel-successors = on",
            "mesh.service-defaults.row-reads = auto",
            "mesh.service-defaults.runs-wait-for-abandoned = on",
            "mesh.service-defaults.strict-deletion = on",
            "mesh.service-defaults.unknown-job-arguments = wait",
            "mesh.state.lease-clock = database",
            "mesh.state.refuse-stale-sends = on",
            "mesh.workflows.cancel-delayed-starts = on",
            "mesh.workflows.strict-cancellation = on",
        ];

        AssertIsReleased(DefaultsLevels.GetValues("V1_9")); // also finds an added value that equals the value without a level
        AssertIsReleased(with.Defaults.Except(without.Defaults));

        void AssertIsReleased(IEnumerable<KeyValuePair<string, Setting>> values)
        {
            var actual = values.Select(pair => $"{pair.Key} = {pair.Value}").ToArray();
            Assert.True(
                released.Order().SequenceEqual(actual.Order()),
                "The level V1_9 has changed, but a released level never changes. Restore V1_9, and add a new level to DefaultsLevels and "
                + $"MeshDefaults. Do not edit this test. Missing: [{string.Join(", ", released.Except(actual))}]. "
                + $"Unexpected: [{string.Join(", ", actual.Except(released))}].");
        }
    }

    [Fact]
    public void Documentation_OfEachValueOfTheLevel_MatchesTheLevel()
    {
        var (reference, page) = (ReadFile("../../../hocon/reference.conf"), ReadFile("../../../docs/reference/defaults.md"));
        var values = DefaultsLevels.GetValues("V1_9").ToArray();

        Assert.Equal(
            values.Select(value => $"{value.Key.Split('.')[^1]} = {value.Value}").Order(),
            Regex.Matches(reference, @"# Level V1_9: (\S+)\.\s+(\S+) =").Select(match => $"{match.Groups[2]} = {match.Groups[1]}").Order());
        Assert.Equal(
            values.Select(value => $"{value.Key} {value.Value} {Reference.GetString(value.Key)}").Order(),
            Regex.Matches(page, @"\[`(mesh\S+)`\]\S+ \| `(\S+)` \| `(\S+)`").Select(match => string.Join(' ', match.Groups.Values.Skip(1))).Order());
    }

    [Fact]
    public void UseDefaults_EachMemberOfTheEnum_IsAKnownLevel() =>
        Assert.All(Enum.GetValues<MeshDefaults>(), level => Assert.Equal(level.ToString(), Build(mesh => mesh.UseDefaults(level)).DefaultsLevel));

    [Theory]
    [InlineData(Level, null)]
    [InlineData("mesh.defaults = v1_9", null)]
    [InlineData("", "V1_9")]
    [InlineData("mesh.defaults = none", "V1_9")]
    public void Read_LevelInAFileOrAVariable_AppliesToEachService(string hocon, string? variable)
    {
        var service = TestDeployment.Options($"{hocon}\nmesh.services.cart.hedge = on", ("MESH_DEFAULTS", variable)).DefinitionOf("cart");

        Assert.Equal((OnRollback.RestoreState, RepeatedSends.Deliver, true), (service.OnRollback, service.RepeatedSends, service.HasStrictDeletion));
    }

    [Fact]
    public void Read_ConfigurationWithoutTheReference_HasTheLevel()
    {
        var config = ConfigurationFactory.ParseString(Level);

        Assert.Equal(OnRollback.RestoreState, MeshOptionsReader.Read(config).Options!.ServiceDefaults.OnRollback);
        Assert.True(WorkflowSettings.Read(config).HasStrictCancellation);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void UseDefaults_ExplicitValueOfTheReference_WinsInEitherOrder(bool isLevelFirst)
    {
        Action<MeshBuilder> level = mesh => mesh.UseDefaults(MeshDefaults.V1_9);
        Action<MeshBuilder> setting = mesh => mesh.ConfigureServiceDefaults(services => services.StrictDeletion = false);

        var defaults = Build(isLevelFirst ? level + setting : setting + level).ServiceDefaults;

        Assert.Equal((false, OnRollback.RestoreState), (defaults.HasStrictDeletion, defaults.OnRollback));
    }

    [Fact]
    public void Read_OwnFileNamedLikeTheReference_OverridesTheLevel()
    {
        var (config, _) = MeshConfig.Load([new("reference.conf", $"{Level}\nmesh.service-defaults.on-rollback = keep-state")], _ => null);

        Assert.Equal(OnRollback.KeepState, MeshOptionsReader.Read(config!).Options!.ServiceDefaults.OnRollback);
    }

    [Fact]
    public void UseDefaults_TheDeploymentSetsNone_HasNoLevel() => Assert.Equal(
        OnRollback.Unspecified, Build(mesh => mesh.UseDefaults(MeshDefaults.V1_9), ("Mesh:Defaults", "none")).ServiceDefaults.OnRollback);

    [Fact]
    public void ConfigureServiceDefaults_ServiceAndDeploymentHaveOwnValues_IsOverridden()
    {
        var options = Build(
            mesh => mesh.ConfigureServiceDefaults(services => (services.Concurrency, services.QueueLimit, services.MailboxLimit) = (1, 1, 1))
                .ConfigureService("cart", cart => cart.Concurrency = 2),
            ("Mesh:ServiceDefaults:QueueLimit", "3"));

        var cart = options.DefinitionOf("cart");
        Assert.Equal((2, 3, 1), (cart.Concurrency, cart.QueueLimit, cart.MailboxLimit));
    }

    [Theory]
    [InlineData("1.9")]
    [InlineData("V1_10")]
    [InlineData("latest")]
    public void Start_UnknownLevel_FailsAndListsTheLevels(string level)
    {
        var outbox = Assert.Throws<MeshConfigurationException>(() => CreateBuilder(("Mesh:Defaults", level)).AddMeshOutbox());

        Mentions.All(Assert.Single(TestDeployment.Faults($"mesh.defaults = {level}")), "mesh.defaults", level, "none", "V1_9");
        Mentions.All(outbox.Message, level, "V1_9");
    }

    [Fact]
    public void AddMesh_CompleteConfiguration_RefusesDefaultsThatItWouldHide()
    {
        Mentions.All(Add(mesh => mesh.UseDefaults(MeshDefaults.V1_9)), "UseDefaults", Level);
        Mentions.All(Add(mesh => mesh.ConfigureServiceDefaults(_ => { })), "ConfigureServiceDefaults", "mesh.service-defaults");

        static string Add(Action<MeshBuilder> configure) =>
            Assert.Throws<InvalidOperationException>(() => new ServiceCollection().AddMesh(Reference, configure)).Message;
    }

    [Fact]
    public void Read_ScheduledCancellationWithTheLevel_FailsAndNamesTheLevel() => Mentions.All(
        Assert.Single(TestDeployment.Faults($"{Level}\nmesh.services.jobs.cancel-job = scheduled")), "mesh.services.jobs.strict-deletion", "V1_9");

    [Fact]
    public void IsGiven_ValuesOfTheLevel_CountAsDefaults()
    {
        var settings = new SettingsReader(MeshConfig.Load([new("node.conf", Level)], _ => null).Config!, Reference);

        Assert.All(DefaultsLevels.Keys, key => Assert.Equal((false, settings.Defaults[key]), (settings.IsGiven(key), settings.Given[key])));
    }

    [Fact]
    public void AddAuthorization_WithTheLevel_HasEachCheckThatCodeDoesNotSet()
    {
        Assert.Equal((true, true, true), GetChecks(mesh => mesh.AddAuthorization().UseDefaults(MeshDefaults.V1_9)));
        Assert.Equal(
            (true, false, true),
            GetChecks(mesh => mesh.UseDefaults(MeshDefaults.V1_9).AddAuthorization(options => options.CheckSendsWithoutUser = false)));
        Assert.Equal((false, false, false), GetChecks(mesh => mesh.UseDefaults(MeshDefaults.V1_9)));
    }

    [Fact]
    public void AddMeshOutbox_WithTheLevel_HasTheChecks()
    {
        using var host = CreateBuilder().AddMeshOutbox(mesh => mesh.UseDefaults(MeshDefaults.V1_9).AddAuthorization()).Build();

        Assert.True(host.Services.GetRequiredService<MeshAuthorizationOptions>().CheckSendsWithoutUser);
    }

    [Fact]
    public void AddMeshOutbox_MisspelledKey_WarnsOfOnlyThatKey()
    {
        using var events = new EventRecorder();
        var builder = CreateBuilder(("Mesh:Default", "V1_9"), ("Mesh:Services:cart:QueueLimit", "5"));
        builder.Logging.AddProvider(events);
        using var host = builder.AddMeshOutbox(mesh => mesh.UsePostgresCluster("Host=127.0.0.1")).Build();

        host.Services.GetRequiredService<IMeshOutbox>();

        Mentions.All(Assert.Single(events.Find(1009)), "Perhaps you meant mesh.defaults", "Mesh:Default");
    }

    private static (bool Workflows, bool Sends, bool Schemes) GetChecks(Action<MeshBuilder> configure)
    {
        using var host = CreateBuilder().AddMesh(configure).Build();
        var options = host.Services.GetRequiredService<MeshAuthorizationOptions>();
        return (options.CheckWorkflowCalls, options.CheckSendsWithoutUser, options.RequireKnownScheme);
    }

    private static MeshOptions Build(Action<MeshBuilder> configure, params (string Key, string Value)[] settings)
    {
        using var host = CreateBuilder(settings).AddMesh(configure).Build();
        return host.Services.GetRequiredService<MeshOptions>();
    }

    private static HostApplicationBuilder CreateBuilder(params (string Key, string Value)[] settings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.AddInMemoryCollection(settings.Select(setting => KeyValuePair.Create(setting.Key, (string?)setting.Value)));
        return builder;
    }

    private static string ReadFile(string path, [CallerFilePath] string test = "") => File.ReadAllText(Path.Combine(Path.GetDirectoryName(test)!, path));
}
