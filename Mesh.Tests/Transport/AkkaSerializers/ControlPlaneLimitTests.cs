using Akka.Actor;
using Mesh.Serialization;

namespace Mesh.Tests.Transport;

/// <summary>Akka drops a frame that is too large, and tells nobody.</summary>
public sealed class ControlPlaneLimitTests : IDisposable
{
    private const int Limit = 128_000 - 4_096;

    private readonly ActorSystem _system = ActorSystem.Create("limits", "akka.remote.dot-netty.tcp.maximum-frame-size = 128000b");
    private readonly MeshSerializer _serializer;

    public ControlPlaneLimitTests() => _serializer = new MeshSerializer((ExtendedActorSystem)_system);

    public void Dispose() => _system.Dispose();

    [Fact]
    public void OfALargerRequestOnlyItsSizeIsSent()
    {
        var arrived = Pass(new MeshRequest("s", "k", new byte[200_000]));

        Assert.Equal((200_000, Limit), arrived.Excess);
        Assert.Equal((200_000, Limit), Pass(arrived).Excess); // from the first node to another
        Assert.Null(Pass(new MeshRequest("s", "k", new byte[Limit])).Excess);
    }

    [Fact]
    public void ALargerReplyBecomesAFailureThatNamesTheLimit()
    {
        var result = new RequestResult { Outcome = Outcome.Replied, Payload = new byte[Limit + 1], Node = "node1", Attempts = 1 };
        var arrived = Pass(result);

        Assert.Equal((Outcome.HandlerFailed, Reason.ReplyTooLarge, "node1"), (arrived.Outcome, arrived.Reason, arrived.Node));
        Assert.Equal(0, arrived.Payload.Length);
        Assert.Contains($"the maximum between actor systems is {Limit}", arrived.Detail, StringComparison.Ordinal);
        Assert.Equal(Limit, Pass(result with { Payload = new byte[Limit] }).Payload.Length);
    }

    private T Pass<T>(T message)
        where T : notnull => (T)_serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message));
}
