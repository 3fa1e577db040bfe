using Akka.Cluster;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Membership;
using Mesh.Tests.Support;
using Mesh.Tests.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Membership;

public sealed class ApplicationMonitorTests
{
    private static readonly MeshMember Shop = CreateMember("a", "Shop", typeof(int));

    private readonly ListLogger _log = new();
    private readonly List<string> _exits = [];
    private readonly ApplicationMonitor _monitor;

    public ApplicationMonitorTests() => _monitor = new(new("a", new FakeTimeProvider(), _log), (code, why) => _exits.Add($"{code} {why}"));

    [Theory]
    [InlineData(typeof(ScheduleService), "Mesh.Schedules.ScheduleService")]
    [InlineData(typeof(TopicService), "Mesh.TypedServices.TopicService")]
    [InlineData(typeof(TransientTopicService), "Mesh.TypedServices.TransientTopicService")]
    public void ClassName_OfABuiltInService_IsThatOfEarlierReleases(Type service, string name) =>
        Assert.Equal(name, AkkaConfig.GetClassName(service));

    [Fact]
    public void Update_TwoAdmittedNodesHaveDifferentClassesForAService_EndsOnlyOne()
    {
        var restaurant = CreateMember("b", "Restaurant", typeof(string));

        Update(Shop, restaurant);
        Update(restaurant, Shop);

        Mentions.All(Assert.Single(_exits), "78", "Restaurant", "Shop", "'order'", "own database or schema");
    }

    [Fact]
    public void Update_ConflictingNodeIsStillJoining_KeepsTheFullMember()
    {
        var restaurant = CreateMember("b", "Restaurant", typeof(string));

        Update(Shop, restaurant with { Status = MemberStatus.Joining });
        Update(restaurant, Shop with { Status = MemberStatus.Joining });

        Assert.Empty(_exits);
    }

    [Fact]
    public void Update_OtherApplicationHasTheSameClass_OnlyWarns()
    {
        Update(Shop with { Status = MemberStatus.Joining }, CreateMember("b", "Shop.Worker", typeof(int)));

        Mentions.All(Assert.Single(_log.Lines).Text, "Shop.Worker", "mesh.cluster.name");
        Assert.Empty(_exits);
    }

    [Fact]
    public void Update_RenamedClassOrEarlierRelease_ReportsNothing()
    {
        Update(Shop, CreateMember("b", "Shop", typeof(string)), Members.Of("c") with { Services = ["order"] });

        Assert.Empty(_log.Lines);
    }

    [Fact]
    public void Update_SameClusterName_ReportsNothing()
    {
        Update(WithName(Shop, "shop"), WithName(CreateMember("b", "Restaurant", typeof(string)), "shop"));

        Assert.Empty(_log.Lines);
    }

    [Fact]
    public void Update_DifferentClusterNames_EndsTheJoiningNode()
    {
        Update(WithName(Shop, "shop") with { Status = MemberStatus.Joining }, WithName(Members.Of("b"), "staging"));

        Mentions.All(Assert.Single(_exits), "mesh.cluster.name is shop", "must be staging");
    }

    private static MeshMember CreateMember(string name, string application, Type order) =>
        Members.Of(name) with
        {
            Services = ["order"],
            Roles = [.. ApplicationMonitor.GetRoles(application, [("order", AkkaConfig.GetClassName(order))])],
        };

    private static MeshMember WithName(MeshMember member, string cluster) =>
        member with { Roles = member.Roles.Add(NodeRoles.ClusterNamePrefix + cluster) };

    private void Update(params MeshMember[] members) => _monitor.Update(MeshView.Empty with { Self = members[0], Members = [.. members] });
}
