using System.Net;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Tests.Keys;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Hosting;

/// <summary>What <c>mesh.cluster.postgres</c> changes in a node's configuration.</summary>
public sealed class ReplicaOptionsTests
{
    private const string Database = "Host=db;Username=shop;Password=hush";
    private const string Replica = $"mesh.cluster.postgres = \"{Database}\"\n";

    [Fact]
    public void Read_OnlyTheVariable_IsAReplicaThatStoresItsStateThere()
    {
        var options = TestDeployment.Options("", ("MESH_CLUSTER_POSTGRES", Database));

        Assert.Equal((true, true, Database), (options.Node.IsReplica, options.ComparesReads, options.State.GetLocation()));
        Assert.Equal(["mesh.node.port", "mesh.node.data-port", "petabridge.cmd.port"], options.FlexiblePorts.AsEnumerable());
    }

    [Fact]
    public void Read_ClusterName_IsOptionalAndValidated()
    {
        Assert.Null(TestDeployment.Options(Replica).Node.ClusterName);
        Assert.Equal("shop", TestDeployment.Options(Replica, ("MESH_CLUSTER_NAME", "shop")).Node.ClusterName);
        Mentions.All(Assert.Single(TestDeployment.Faults("mesh.cluster.name = \"my shop\"")), "mesh.cluster.name", "my shop");
    }

    [Theory]
    [InlineData("", "Shop.Api")]
    [InlineData("mesh.node.seeds = [\"127.0.0.1:4053\"]", null)]
    public void Build_NamedCluster_AnnouncesTheNameAndTheApplicationOfAReplica(string seeds, string? application)
    {
        var options = TestDeployment.Options(Replica + seeds, ("MESH_CLUSTER_NAME", "shop"));
        var cart = options.ServiceDefaults with { Name = "cart", Type = typeof(KeyedActor) };
        options = options with { Services = [cart], ApplicationName = "Shop.Api" };

        var roles = AkkaConfig.Build(options, ["cart"], 4054).GetStringList("akka.cluster.roles");
        var member = Members.Of("a") with { Roles = [.. CompactRoles.Unpack(roles)] };

        Assert.Equal(("shop", application), (member.ClusterName, member.Application));
        Assert.Equal(ApplicationConflict.Describe(member.Roles), AkkaConfig.DescribeApplication(options, ["cart"]));
    }

    [Fact]
    public void Read_SettingAndSeeds_KeepsTheVotersAndComparesReads()
    {
        var options = TestDeployment.Options($"{Replica} mesh.node.seeds = [\"127.0.0.1:4053\"], mesh.state.postgres = \"{Database}\"");

        Assert.Equal((false, true, "box", "127.0.0.1"), (options.Node.IsReplica, options.ComparesReads, options.Node.Name, options.Node.Hostname));
        Assert.Empty(options.FlexiblePorts);
    }

    [Theory]
    [InlineData("127.0.0.1 169.254.172.2+ 10.0.0.7+", "10.0.0.7")]
    [InlineData("172.17.0.1 192.168.1.5+", "192.168.1.5")]
    [InlineData("172.17.0.1 172.18.0.1", "172.17.0.1")]
    [InlineData("127.0.0.1 169.254.1.1+", "127.0.0.1")]
    [InlineData("fd00::7+ 10.0.0.7", "10.0.0.7")]
    [InlineData("127.0.0.1 ::1 169.254.172.2+ fe80::1+ fd00::7+", "fd00::7")]
    [InlineData("fd00::1 fd00::2+", "fd00::2")]
    [InlineData("::1 fe80::1+", "127.0.0.1")]
    public void Read_NoHostname_ChoosesAnAddressThatOtherMachinesReach(string addressesWithPlusForAGateway, string expected)
    {
        var addresses = addressesWithPlusForAGateway.Split(' ').Select(text => new InterfaceAddress(IPAddress.Parse(text.TrimEnd('+')), text[^1] == '+'));
        var machine = TestDeployment.Box with { GetInterfaceAddresses = () => addresses };

        Assert.Equal(expected, Read(Replica, machine).Node.Hostname);
        Assert.Equal(expected, Read($"{Replica} mesh.node.hostname = \"\"", machine).Node.Hostname);
    }

    [Fact]
    public void Read_SeveralIPv6Addresses_ChoosesThatOfTheHostName()
    {
        var (temporary, named) = (IPAddress.Parse("fd00::1"), IPAddress.Parse("fd00::2"));
        var machine = TestDeployment.Box with
        {
            GetInterfaceAddresses = () => [new(temporary, HasGateway: true), new(named, HasGateway: true)],
            Resolve = _ => [named],
        };

        Assert.Equal("fd00::2", Read(Replica, machine).Node.Hostname);
    }

    [Theory]
    [InlineData("fd00::7")]
    [InlineData("[FD00:0::0007]")]
    public void Read_IPv6AddressInAnyNotation_IsTheSameAddressAsItsSeedAndInAkka(string hostname)
    {
        var options = TestDeployment.Options("", ("MESH_HOSTNAME", hostname), ("MESH_SEEDS", "[fd00:0:0::7]:4053,[fd00::8]:4053"));

        var (node, address) = (options.Node, Voters.AddressOf(options.Node));
        Assert.Equal("[fd00::7]", AkkaConfig.Build(options, [], 4054).GetString("akka.remote.dot-netty.tcp.public-hostname"));
        Assert.Equal(("fd00::7", "::", "[fd00::7]:4053"), (node.Hostname, node.BindHostname, address.ToString()));
        Assert.True(NodeRoles.IsVoter(node));
        Assert.Equal(address, Voters.AddressOf(Akka.Actor.Address.Parse(AkkaConfig.AddressOf(address))));
        Assert.Equal(address, NodeRows.ParseAddress(new("node#1", address.ToString(), Cluster: null, [])));
    }

    [Theory]
    [InlineData("mesh.node.hostname", "::")]
    [InlineData("mesh.node.hostname", "fe80::1%2")]
    [InlineData("mesh.node.hostname", "[fd00::7]:4053")]
    [InlineData("mesh.node.seeds", "fd00::7:4053")]
    [InlineData("mesh.node.seeds", "[fd00::7]")]
    [InlineData("mesh.node.seeds", "[10.0.0.7]:4053")]
    public void Read_UnusableIPv6Address_IsRefused(string key, string value) =>
        Mentions.All(Assert.Single(TestDeployment.Faults($"{key} = \"{value}\"")), key, value);

    [Fact]
    public void Read_SettingsThatEqualTheirDefaults_KeepsThem()
    {
        var machine = TestDeployment.Box with { GetInterfaceAddresses = () => [new(IPAddress.Parse("10.0.0.1"), HasGateway: true)] };
        var config = ConfigurationFactory.ParseString($"{Replica} mesh.node {{ name = box, hostname = \"127.0.0.1\", port = 4053 }}");

        var options = MeshOptionsReader.Read(config, _ => null, machine).Options!;

        Assert.Equal(("box", "127.0.0.1"), (options.Node.Name, options.Node.Hostname));
        Assert.DoesNotContain("mesh.node.port", options.FlexiblePorts);
    }

    [Theory]
    [InlineData("box", "box-000042")]
    [InlineData("Anna's Mac", "Anna-s-Mac-000042")]
    [InlineData("shop-0123456789-0123456789-0123456789-0123456789-0123456789-abc", "shop-0123456789-0123456789-0123456789-0123456789-0123456-000042")]
    public void Read_NoName_AddsDigitsToTheHostName(string hostName, string expected) =>
        Assert.Equal(expected, Read(Replica, TestDeployment.Box with { HostName = hostName, NameSuffix = 42 }).Node.Name);

    [Theory]
    [InlineData("mesh.state.postgres = \"Host=other;Password=hush\"", "mesh.state.postgres")]
    [InlineData("mesh.state.directory = /data", "mesh.state.directory")]
    [InlineData("mesh.state.store = memory", "mesh.state.store")]
    public void Read_AnotherStore_IsRefusedWithoutShowingPasswords(string setting, string key)
    {
        var error = Assert.Single(TestDeployment.Faults(Replica + setting));

        Mentions.All(error, key, "mesh.cluster.postgres");
        Assert.DoesNotContain("hush", error, StringComparison.Ordinal);
    }

    [Fact]
    public void AddMesh_StrictServiceInMemory_IsRefusedOnlyWithTheRule()
    {
        var config = ConfigurationFactory.ParseString($"{Replica} mesh.services.counter.state = memory");
        void Add(Safeguards safeguards) => new ServiceCollection().AddMesh(config, mesh => mesh.AddService<ICounter, Counter<Total>>(), safeguards);

        var exception = Assert.Throws<MeshConfigurationException>(() => Add(Safeguards.All));

        Mentions.All(Assert.Single(exception.Faults), "'counter'", "mesh.services.counter.state = auto", "mesh.node.seeds");
        Assert.Null(Record.Exception(() => Add(Safeguards.All.Without(Safeguard.RefuseStrictInMemory))));
    }

    private static MeshOptions Read(string hocon, NodeEnvironment machine)
    {
        var (options, errors) = TestDeployment.Read(hocon, machine, []);
        Assert.Empty(errors);
        return options!;
    }
}
