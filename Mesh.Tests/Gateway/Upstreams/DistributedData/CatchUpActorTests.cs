using Akka.Actor;
using Akka.DistributedData;
using Akka.TestKit;
using Mesh.Membership;
using Mesh.Tests.Support;
using Mesh.Upstreams;

namespace Mesh.Tests.Upstreams;

/// <summary>The test is the replicator, and moves the time.</summary>
public sealed class CatchUpActorTests() : ActorTest("akka.scheduler.implementation = \"Akka.TestKit.TestScheduler, Akka.TestKit\"")
{
    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public void CatchUp_GivesUpAfterSilence_ButNotWhileAnswersArrive(int secondsBetweenAnswers, bool givesUp)
    {
        var (parent, replicator) = (CreateTestProbe(), CreateTestProbe());
        var actor = parent.ChildActorOf(Props.Create(() => new CatchUpActor(replicator.Ref)));
        actor.Tell(MeshView.Empty with { Self = Members.Of("node1"), Members = [Members.Of("node1"), Members.Of("node2")] });

        actor.Tell(new NotFound(replicator.ExpectMsg<Get>().Key, null));
        Pass(actor, seconds: 2);
        actor.Tell(new NotFound(replicator.ExpectMsg<Get>().Key, null));
        Pass(actor, secondsBetweenAnswers);

        Assert.Equal(givesUp, !IsAlive(actor));
        if (givesUp)
        {
            parent.ExpectMsg<CatchUpActor.Done>();
        }
    }

    private void Pass(IActorRef actor, int seconds)
    {
        Assert.True(IsAlive(actor));
        ((TestScheduler)Sys.Scheduler).Advance(TimeSpan.FromSeconds(seconds));
    }

    /// <summary>Answers when the actor has handled what it was sent before.</summary>
    private bool IsAlive(IActorRef actor)
    {
        actor.Tell(new Identify(null), TestActor);
        return ExpectMsg<ActorIdentity>().Subject is not null;
    }
}
