using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Hosting;

namespace Mesh.Faults.Services;

/// <summary>Counts its calls in its stored state, and publishes each count after the commit.</summary>
[MeshService(AnnouncementServices.Announcer)]
internal interface IAnnouncer
{
    ValueTask Announce(int key);
}

/// <summary>Keys behind a route that publish through DistributedPubSub. The first replica has the sender and the subscriber.</summary>
/// <remarks>Each call and each received announcement is recorded as a run, with the key as its number and the count as its run number.</remarks>
internal static class AnnouncementServices
{
    /// <summary>The variable with the number of the replica. Without it, a node has none of these services and actors.</summary>
    internal const string Variable = "FAULTS_ANNOUNCEMENTS";

    internal const string Announcer = "announcer";

    /// <summary>The topic that gets each count with <see cref="Publish"/>.</summary>
    internal const string PlainTopic = "plain";

    /// <summary>The topic that gets each count with <see cref="PublishWithAck"/>.</summary>
    internal const string BufferedTopic = "buffered";

    internal const int Keys = 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan BufferTime = TimeSpan.FromSeconds(30);

    internal static void AddTo(MeshBuilder mesh)
    {
        if (Environment.GetEnvironmentVariable(Variable) is not { Length: > 0 } replica)
        {
            return;
        }

        mesh.AddService<IAnnouncer, AnnouncerService>()
            .AddRoute<Trigger, IAnnouncer>(route => route
                .On<Trigger>(trigger => $"{trigger.Key}").Call((announcer, trigger) => announcer.Announce(trigger.Key)))
            .ConfigureAkka(akka =>
            {
                if (replica == "1")
                {
                    akka.WithActors(StartActors);
                }
            });
    }

    private static void StartActors(ActorSystem system, IActorRegistry registry)
    {
        var subscriber = system.ActorOf(Props.Create(() => new Subscriber()));
        DistributedPubSub.Get(system).Mediator.Tell(new Subscribe(PlainTopic, subscriber), subscriber);
        DistributedPubSub.Get(system).Mediator.Tell(new Subscribe(BufferedTopic, subscriber), subscriber);
        Akka.Cluster.Cluster.Get(system).RegisterOnMemberUp(() =>
        {
            for (var key = 0; key < Keys; key++)
            {
                system.Scheduler.ScheduleTellRepeatedly(Interval * key / Keys, Interval, registry.Get<Trigger>(), new Trigger(key), ActorRefs.NoSender);
            }
        });
    }

    private sealed record Trigger(int Key);

    private sealed class Subscriber : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is string text && text.Split(' ') is [var topic, var key, var count])
            {
                BacklogServices.RecordRun(topic, int.Parse(key, null), int.Parse(count, null));
            }
        }
    }

    private sealed class AnnouncerService(IState<RouteProgress> state, IActors actors, ActorSystem system) : IAnnouncer
    {
        public ValueTask Announce(int key)
        {
            var count = state.Value.Count + 1;
            state.Value = new() { Count = count };
            BacklogServices.RecordRun(Announcer, key, count);

            var mediator = DistributedPubSub.Get(system).Mediator;
            actors.Tell(mediator, new Publish(PlainTopic, $"{PlainTopic} {key} {count}"));
            actors.Tell(mediator, new PublishWithAck(BufferedTopic, $"{BufferedTopic} {key} {count}", BufferTime));
            return default;
        }
    }
}
