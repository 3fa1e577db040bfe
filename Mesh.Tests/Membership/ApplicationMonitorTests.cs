using Mesh.Broadcasting;
using Mesh.Configuration;
using Mesh.KeyHandlers;
using Mesh.Membership;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Mesh.Tests.Transport;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Membership;

public sealed class ApplicationMonitorTests
{
    private static readonly MeshMember Shop = CreateMember("a", "Shop", typeof(int));

    private readonly ListLogger _log = new();
    private readonly NodeContext _node;
    private readonly ApplicationMonitor _monitor;

    public ApplicationMonitorTests()
    {
        _node = new("a", new FakeTimeProvider(), _log);
        _monitor = new(_node);
    }

    [Theory]
    [InlineData(typeof(TopicService), "Mesh.TypedServices.TopicService")]
    [InlineData(typeof(TransientTopicService), "Mesh.TypedServices.TransientTopicService")]
    public void ClassName_OfABuiltInService_IsThatOfEarlierReleases(Type service, string name) =>
        Assert.Equal(name, AkkaConfig.GetClassName(service));

    [Fact]
    public void Update_OtherApplicationHasAnotherClassForAService_ReportsOnceAndRaisesAnAlarmUntilItLeaves()
    {
        var restaurant = CreateMember("b", "Restaurant", typeof(string));

        Update(Shop, restaurant);
        Update(Shop, restaurant, CreateMember("c", "Restaurant", typeof(string)));

        Assert.Equal([LogLevel.Warning, LogLevel.Error], _log.Lines.Select(line => line.Level));
        var alarm = Assert.Single(_node.Alarms.All);
        Assert.Equal("different-applications", alarm.Kind);
        Mentions.All(alarm.Text, "Shop on a", "Restaurant on b", "'order'");

        Update(Shop);
        Assert.Empty(_node.Alarms.All);
    }

    [Fact]
    public void Update_OtherApplicationHasTheSameClass_OnlyWarns()
    {
        Update(Shop, CreateMember("b", "Shop.Worker", typeof(int)));

        Mentions.All(Assert.Single(_log.Lines).Text, "Shop.Worker", "mesh.cluster.name");
        Assert.Empty(_node.Alarms.All);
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
    public void Update_DifferentClusterNames_RaisesTheAlarm()
    {
        Update(WithName(Shop, "shop"), WithName(Members.Of("b"), "staging"));

        Mentions.All(Assert.Single(_node.Alarms.All).Text, "shop on a", "staging on b");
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
