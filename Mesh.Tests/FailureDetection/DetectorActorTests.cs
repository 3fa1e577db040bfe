using Akka.Actor;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Mesh.Tests.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.FailureDetection;

public sealed class DetectorActorTests : ActorTest
{
    [Fact]
    public async Task ANodeDoesNotCountItsOwnStartAsStarvation()
    {
        var (options, clock) = (TestOptions.Of().Detection, new FakeTimeProvider());
        var starvation = new StarvationProbe(clock, options.Tick);
        var first = new TaskCompletionSource<Starvation>();
        starvation.Measured += measured => first.TrySetResult(measured);
        clock.Advance(TimeSpan.FromSeconds(2)); // the gateway and the actor system start

        var node = new NodeContext("node1", clock, new ListLogger());
        var states = new StateGossip(clock);
        var detector = Sys.ActorOf(Props.Create(() => new DetectorActor(
            node, options, states, starvation, () => Array.Empty<IMonitoredPeer>(), Reroute)));
        await detector.Ask<ActorIdentity>(new Identify(null), TimeSpan.FromSeconds(30)); // it has started
        clock.Advance(options.Tick);

        Assert.Equal(TimeSpan.Zero, (await first.Task.WaitAsync(TimeSpan.FromSeconds(30))).Late);
    }

    private static void Reroute(ICandidate suspect) => Assert.Fail($"{suspect.Name} is no peer");
}
