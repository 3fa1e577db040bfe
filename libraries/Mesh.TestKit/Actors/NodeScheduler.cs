using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using Mesh.Primitives;

namespace Mesh.TestKit.Actors;

/// <summary>
/// Akka's scheduler of a node. A timer's receiver decides the clock: the test's for the actors of services, the cluster's for all others.
/// Created by Akka.
/// </summary>
internal sealed class NodeScheduler(Config config, ILoggingAdapter log) : SchedulerBase(config, log)
{
    private readonly NodeParts _node = NodeParts.Of(config.GetConfig("akka"));

    public override TimeSpan MonotonicClock => _node.ClusterTime.Monotonic();

    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    protected override DateTimeOffset TimeNow => _node.ClusterTime.GetUtcNow();

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Schedule(ClockOf(receiver), delay, Timeout.InfiniteTimeSpan, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Schedule(ClockOf(receiver), initialDelay, interval, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        Schedule(_node.ClusterTime, delay, Timeout.InfiniteTimeSpan, action, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Schedule(_node.ClusterTime, initialDelay, interval, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        InternalScheduleOnce(delay, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        InternalScheduleRepeatedly(initialDelay, interval, action.Run, cancelable);

    /// <summary>Returns the clock for messages to an actor.</summary>
    private TimeProvider ClockOf(ICanTell receiver) => receiver is not IActorRef actor
        ? _node.ClusterTime
        : actor.Path.Elements switch
        {
            ["user", "mesh", "services", _] => _node.KeyTime,
            ["user", "mesh", "services", ..] => _node.ServiceTime,
            ["user", "mesh" or "ddataReplicator", ..] => _node.ClusterTime,
            ["user", ..] => _node.ServiceTime,
            _ => _node.ClusterTime,
        };

    private static void Schedule(TimeProvider clock, TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancelable)
    {
        if (cancelable?.IsCancellationRequested == true)
        {
            return;
        }

        var timer = clock.CreateTimer(
            _ =>
            {
                if (cancelable?.IsCancellationRequested != true)
                {
                    action();
                }
            },
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
        cancelable?.Token.UnsafeRegister(static timer => ((ITimer)timer!).Dispose(), timer);
        timer.Change(delay, interval);
    }
}
