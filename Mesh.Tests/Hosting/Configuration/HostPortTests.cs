using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Gateway.Http;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Tests.Support;
using Mesh.Upstreams;

namespace Mesh.Tests.Hosting;

/// <summary>Letter case and a dot at the end make no other host.</summary>
public sealed class HostPortTests
{
    [Theory]
    [InlineData("node1", "NODE1", true)]
    [InlineData("node1.internal", "Node1.Internal.", true)]
    [InlineData("node1", "node11", false)]
    [InlineData("node1", "node1..", false)]
    [InlineData(".", "", false)]
    public void HostsAreComparedAsDnsDoes(string one, string other, bool isSame)
    {
        Assert.Equal(isSame, new HostPort(one, 1) == new HostPort(other, 1));
        Assert.Equal(isSame, HostName.Comparer.Compare(one, other) == 0);
        Assert.Equal(isSame ? 1 : 2, new[] { one, other }.Distinct(HostName.Comparer).Count());
        Assert.NotEqual(new HostPort(one, 1), new HostPort(one, 2));
    }

    [Fact]
    public void ANodeFindsItselfAmongItsSeedsAndWritesItselfAsTheyDo()
    {
        var node = TestDeployment.Options("mesh.node { hostname = Node1.Internal, port = 4053, seeds = [\"node1.internal.:4053\", \"node2:4053\"] }").Node;

        Assert.True(NodeRoles.IsVoter(node));
        Assert.Equal("node1.internal.", node.Hostname);
        Assert.Equal("node1.internal.:4053", node.Seeds[0].ToString()); // sent as it is given: the release before compares letters
    }

    [Fact]
    public void ASeedIsGivenOnceHoweverItIsWritten() => Assert.Contains(
        "mesh.node.seeds[1] is NODE1:4053; it must be different from mesh.node.seeds[0].",
        TestDeployment.Faults("mesh.node.seeds = [\"node1:4053\", \"NODE1:4053\"]"));

    [Fact]
    public void SeedsThatDifferInLetterCaseAloneAreTheSame()
    {
        var (self, asker) = (Joining("node1", "node1:1", "node2:1"), Joining("node2", "NODE1:1", "Node2.:1"));

        var (answer, _) = new JoinPolicy(self, [], null, null, false, _ => false).Answer(asker);

        Assert.IsType<InNone>(answer);
    }

    [Theory]
    [InlineData("orders.mesh", "orders")]
    [InlineData("ORDERS.Mesh.", "ORDERS")]
    [InlineData("example.com.", "example.com.")]
    public void AnUpstreamIsFoundByItsHost(string host, string service)
    {
        Assert.Equal(service, HostRoute.ServiceOf(host));
        Assert.Equal(service != host, HostRoute.IsUpstreamHost(host, UpstreamTable.Empty));
    }

    [Fact]
    public void ADnsNameMayEndWithADot() => Assert.Equal("http://orders.internal:8080", $"{DnsName.Parse("http://Orders.internal.:8080", out _)}");

    private static JoiningNode Joining(string name, params string[] seeds)
    {
        ImmutableArray<HostPort> voters = [.. seeds.Select(seed => new HostPort(seed.Split(':')[0], 1))];
        return new(1, 2, "", voters, name, new(name, 1), 1);
    }
}
