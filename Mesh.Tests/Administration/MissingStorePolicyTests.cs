using System.Runtime.CompilerServices;
using Akka.Cluster;
using Mesh.Administration;
using Mesh.Membership;
using Mesh.Tests.Support;

namespace Mesh.Tests.Administration;

public sealed class MissingStorePolicyTests
{
    private const string Service = "cart";

    private static readonly Quorum Voters = Quorum.Of(TestOptions.Of().Node with { Seeds = [new("a", 4053), new("b", 4053), new("c", 4053)] });

    [Theory]
    [InlineData(null, "postgres", true)]
    [InlineData(null, "file", true)]
    [InlineData("file", "postgres", true)]
    [InlineData("postgres", "file", false)]
    [InlineData("postgres", "postgres", false)]
    [InlineData("postgres", null, false)]
    [InlineData(null, null, false)]
    public void FindStoringMember_TwoNodes_FindsOnlyAStoreThatThisNodeLacks(string? own, string? other, bool isFound)
    {
        var view = CreateView(CreateMember("a", own), CreateMember("b", other));

        Assert.Equal(isFound ? "b" : null, MissingStorePolicy.FindStoringMember(view, Service)?.Name);
    }

    [Fact]
    public void FindStoringMember_StoringMemberIsDown_ReturnsNull()
    {
        var view = CreateView(CreateMember("a", null), CreateMember("b", "postgres") with { Status = MemberStatus.Down });

        Assert.Null(MissingStorePolicy.FindStoringMember(view, Service));
    }

    [Theory]
    [InlineData(MemberStatus.Joining, null, nameof(MissingStoreStep.Exit))]
    [InlineData(MemberStatus.Up, "postgres", nameof(MissingStoreStep.Leave))]
    [InlineData(MemberStatus.Up, null, nameof(MissingStoreStep.RejectRequests))]
    public void Decide_ThreeVoters_KeepsTheQuorumOfARunningCluster(MemberStatus status, string? third, string expected)
    {
        var storing = CreateMember("b", "postgres");
        var view = CreateView(CreateMember("a", null) with { Status = status }, storing, CreateMember("c", third));

        Assert.Equal(expected, MissingStorePolicy.Decide(view, Voters, Service, storing).ToString());
    }

    [Theory]
    [InlineData(MemberStatus.Up, null, true)]
    [InlineData(MemberStatus.Up, "postgres", false)]
    [InlineData(MemberStatus.Down, "postgres", false)]
    public void HasReturnedWithoutStore_MemberHadTheStore_IsTrueOnlyWhileItRunsWithoutOne(MemberStatus status, string? store, bool expected)
    {
        var view = CreateView(CreateMember("a", null), CreateMember("b", store) with { Status = status });

        Assert.Equal(expected, MissingStorePolicy.HasReturnedWithoutStore(view, Service, "b"));
    }

    [Fact]
    public void FindMembersInMemory_OneVersionOfTheServiceIsStateless_IgnoresThatVersion()
    {
        var stateless = Members.Of("c") with { Services = [Service] };
        var view = CreateView(CreateMember("a", "postgres"), CreateMember("b", null), stateless);

        Assert.Equal(["b"], MissingStorePolicy.FindMembersInMemory(view, Service));
    }

    [Fact]
    public void KubernetesManifest_ConnectionString_IsNotOptional()
    {
        var lines = File.ReadLines(Path.Combine(GetDirectory(), "../../deploy/kubernetes/nodes.yaml"));

        Assert.DoesNotContain("optional", lines.Single(line => line.Contains("mesh-postgres", StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    private static string GetDirectory([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;

    private static MeshView CreateView(params MeshMember[] members) => MeshView.Empty with { Self = members[0], Members = [.. members] };

    private static MeshMember CreateMember(string name, string? store) => Members.Of(name) with
    {
        Services = [Service],
        Roles = store is null ? [$"keyed:{Service}"] : [$"keyed:{Service}", $"durable:{Service}", $"store:{store}"],
    };
}
