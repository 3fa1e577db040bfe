using System.Text;
using Akka.Actor;
using Mesh.Administration;
using Mesh.Serialization;

namespace Mesh.Tests.Administration;

public sealed class NodeQueryTests : ActorTest
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly MeshSerializer _serializer;
    private readonly TaskCompletionSource _release = new();
    private readonly NodeQueryHandler _desk;

    public NodeQueryTests()
    {
        _serializer = new MeshSerializer((ExtendedActorSystem)Sys);
        _desk = new NodeQueryHandler(
            TimeProvider.System,
            new NodeQueryHandler.Handler("echo", (body, _) => body.ToArray()),
            new NodeQueryHandler.Handler("large", (_, _) => new byte[NodeQueryFormat.MaxBodyBytes + 1]),
            new NodeQueryHandler.Handler("throws", (_, _) => throw new InvalidOperationException("secret")),
            new NodeQueryHandler.Handler("slow", (_, cancellation) =>
            {
                _release.Task.Wait(cancellation);
                return [];
            }),
            NodeQueryHandler.Handler.Of(NodeQueryKinds.Opinions, (_, _) => new OpinionsAnswer(1, [], 0)));
    }

    [Theory]
    [InlineData("echo", "Answered", "hello")]
    [InlineData("other", "UnknownKind", "")]
    [InlineData("large", "Failed", "the answer has 65537 bytes, and the maximum is 65536.")]
    [InlineData("throws", "Failed", "the query failed with InvalidOperationException. See that node's log for details.")]
    [InlineData("opinions-1", "Failed", "the node could not parse the query.")]
    public void AnInspectorAnswersWhatItKnowsAndSaysWhatItCannot(string kind, string end, string body)
    {
        Inspector().Tell(new NodeQuery(kind, Patience, Encoding.UTF8.GetBytes("hello")), TestActor);

        var answer = ExpectMsg<NodeQueryAnswer>();
        Assert.Equal((end, body), (answer.End.ToString(), Encoding.UTF8.GetString(answer.Body.Span)));
    }

    [Theory]
    [InlineData("""{"doubt":1,"leftOut":0}""")]
    [InlineData("""{"doubt":1,"peers":null,"leftOut":0}""")]
    [InlineData("""{"doubt":1,"peers":[null],"leftOut":0}""")]
    [InlineData("""{"doubt":1,"peers":[{"node":null,"state":"healthy","phi":0,"cause":"none"}],"leftOut":0}""")]
    [InlineData("""{"doubt":1,"peers":[{"node":"a","state":"healthy","phi":1e999,"cause":"none"}],"leftOut":0}""")]
    [InlineData("""{"doubt":1,"doubt":1,"peers":[],"leftOut":0}""")]
    public void AnAnswerWithoutWhatBelongsIntoItIsNone(string json)
    {
        var answer = NodeQueryClientExtensions.Read(new NodeAnswer("node2", NodeQueryStatus.Answered, Encoding.UTF8.GetBytes(json)), NodeQueryKinds.Opinions);

        Assert.Equal((null, "the node's answer cannot be parsed."), (answer.Value, answer.Fault));
    }

    [Fact]
    public void AnInspectorTakesAFewInquiriesAtOnce()
    {
        var inspector = Inspector();
        for (var i = 0; i < NodeQueryActor.MaxInFlight; i++)
        {
            inspector.Tell(new NodeQuery("slow", Patience, default), TestActor);
        }

        inspector.Tell(new NodeQuery("echo", Patience, default), TestActor);
        var refused = ExpectMsg<NodeQueryAnswer>();
        Assert.Equal("the node is already answering 8 queries. Try again.", Encoding.UTF8.GetString(refused.Body.Span));

        _release.SetResult();
        ReceiveN(NodeQueryActor.MaxInFlight);
        inspector.Tell(new NodeQuery("echo", Patience, default), TestActor);
        Assert.Equal(NodeQueryStatus.Answered, ExpectMsg<NodeQueryAnswer>().End);
    }

    [Fact]
    public void AnAnswerThatComesTooLateIsGivenUp() => Assert.ThrowsAny<OperationCanceledException>(
        () => _desk.Answer(new NodeQuery("slow", TimeSpan.FromMilliseconds(1), default), CancellationToken.None));

    [Theory]
    [InlineData("inquiry-1", 0)]
    [InlineData("inquiry-1", 100_000)]
    [InlineData("inquiry-answer-1", 0)]
    [InlineData("inquiry-answer-1", 100_000)]
    public void WhatIsTooShortOrTooLongIsRefused(string manifest, int bytes) =>
        Assert.Throws<System.Runtime.Serialization.SerializationException>(() => _serializer.FromBinary(new byte[bytes], manifest));

    [Fact]
    public void AnEndThatIsNoneIsRefused() =>
        Assert.Throws<System.Runtime.Serialization.SerializationException>(() => _serializer.FromBinary([9], "inquiry-answer-1"));

    private IActorRef Inspector() => Sys.ActorOf(Props.Create(
        () => new NodeQueryActor(_desk, Mesh.Telemetry.ThrottledLog.None)));
}
