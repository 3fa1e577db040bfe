using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using Akka.Actor;
using Akka.TestKit;
using Mesh.Administration;
using Mesh.Membership;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Tests.Administration;

public sealed class DefaultsActorTests : ActorTest
{
    private const string Rollback = "mesh.service-defaults.on-rollback";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly NodeDefaults Own = Create("V1_9", (Rollback, "restore-state"));

    private readonly Peers _peers = new();
    private readonly IActorRef _actor;

    public DefaultsActorTests()
        : base("akka.scheduler.implementation = \"Akka.TestKit.TestScheduler, Akka.TestKit\"")
    {
        var (node, alarms) = (new NodeContext("node1", TimeProvider.System, NullLogger.Instance), TestActor);
        Action<ImmutableArray<Alarm>> publish = all => alarms.Tell(all.ToArray());
        _actor = ActorOfAsTestActorRef<DefaultsActor>(Props.Create(() => new DefaultsActor(node, Own, _peers, publish))); // runs on the caller's thread
    }

    [Fact]
    public async Task Alarm_NodesDifferForTenMinutes_NamesThemUntilTheyRestart()
    {
        _peers.Answers["node2"] = Answer("node2", Create("none", (Rollback, "unspecified")));
        _peers.Answers["node3"] = new("node3", NodeQueryStatus.UnknownKind, default); // release 1.8
        ShowMembers(Members.Of("node2"), Members.Of("node3"));

        Advance(DefaultsActor.Tolerance - Second);
        Assert.Empty(_peers.Asked);
        Advance(Second);

        var alarm = Assert.Single(await FishForMessageAsync<Alarm[]>(alarms => alarms is [{ Nodes.Length: 2 }], Patience));
        Assert.Equal("different-defaults", alarm.Kind);
        Mentions.All(alarm.Text, "node2, node3", "mesh.defaults = none instead of V1_9", "UseDefaults");

        ShowMembers(Members.Of("node2", incarnation: 2), Members.Of("node3", incarnation: 2));
        await FishForMessageAsync<Alarm[]>(alarms => alarms.Length == 0, Patience);
    }

    [Fact]
    public void Query_NodeIsReplacedDuringADeployment_IsNeverSent()
    {
        ShowMembers(Members.Of("node2"));
        Advance(DefaultsActor.Tolerance - Second);

        ShowMembers(Members.Of("node2", incarnation: 2));
        Advance(DefaultsActor.Tolerance - Second);

        Assert.Empty(_peers.Asked);
    }

    [Fact]
    public async Task Query_NodeDoesNotAnswerAtFirst_IsRepeatedUntilItAnswers()
    {
        ShowMembers(Members.Of("node2"));
        Advance(DefaultsActor.Tolerance);
        _peers.Answers["node2"] = Answer("node2", Create("V1_9", (Rollback, "keep-state")));

        await Eventually.Async(
            () =>
            {
                Advance(TimeSpan.FromMinutes(1));
                return _peers.Asked.Count > 1;
            },
            () => "the query was not repeated",
            Patience);

        Mentions.All(Assert.Single(await ExpectMsgAsync<Alarm[]>(Patience)).Text, $"{Rollback} = keep-state instead of restore-state");
        Advance(TimeSpan.FromDays(1));
        Assert.Equal(2, _peers.Asked.Count);
    }

    [Fact]
    public void DescribeDifference_OnlyOneNodeReportsASetting_FindsNone()
    {
        var other = Create("V1_9", (Rollback, "restore-state"), ("mesh.authorization.require-known-scheme", "off"));

        Assert.Equal((null, null), (Own.DescribeDifference(other), other.DescribeDifference(Own)));
    }

    private static NodeDefaults Create(string level, params (string Key, string Value)[] values) =>
        new(values.Append(("mesh.defaults", level)).ToDictionary());

    private static NodeAnswer Answer(string node, NodeDefaults defaults) =>
        new(node, NodeQueryStatus.Answered, JsonSerializer.SerializeToUtf8Bytes(defaults, NodeQueryJson.Of<NodeDefaults>()));

    private void ShowMembers(params MeshMember[] others) => _actor.Tell(MeshView.Empty with { Members = [Members.Of("node1"), .. others] });

    private void Advance(TimeSpan time) => ((TestScheduler)Sys.Scheduler).Advance(time);

    private sealed class Peers : INodeQueryClient
    {
        public ImmutableArray<string> Nodes => [];

        public ConcurrentDictionary<string, NodeAnswer> Answers { get; } = [];

        public ConcurrentQueue<string> Asked { get; } = [];

        public Task<NodeAnswer> AskAsync(string node, NodeQuery query, CancellationToken cancellation)
        {
            Asked.Enqueue(node);
            return Task.FromResult(Answers.GetValueOrDefault(node) ?? NodeAnswer.None(node));
        }
    }
}
