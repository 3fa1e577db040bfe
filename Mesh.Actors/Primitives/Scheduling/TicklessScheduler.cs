using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Mesh.Primitives;

/// <summary>
/// Akka's scheduler of a node. Its thread sleeps until something is due; Akka's own wakes a hundred times a second. Thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// Named in <c>akka-defaults.conf</c>, and created by Akka. <c>akka.scheduler.tick-duration</c> is how late work may be: see
/// <see cref="TimerQueue"/>. <c>shutdown-timeout</c> is what it is for Akka's own; <c>ticks-per-wheel</c> has no meaning here.
/// </para>
/// <para>Work runs on the scheduler's thread, so it must not block: messages to actors don't.</para>
/// </remarks>
internal sealed class TicklessScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider, IDisposable
{
    private const string TickDuration = "akka.scheduler.tick-duration";

    private static readonly TimeSpan MinTick = TimeSpan.FromMilliseconds(1);

    private readonly TimeProvider _clock = TimeProvider.System;
    private readonly long _createdAt; // ticks count from here, so that the nodes of one machine don't wake together
    private readonly TimeSpan _shutdownTimeout;
    private readonly object _gate = new(); // no Lock: the thread waits for it to be pulsed
    private readonly TimerQueue _queue;
    private Thread? _thread; // started with the first work
    private TimeSpan _sleepsUntil = TimeSpan.MinValue; // MinValue while the thread is awake
    private volatile bool _isStopped;

    /// <summary>Called by Akka.</summary>
    /// <exception cref="ConfigurationException">The tick is too short.</exception>
    public TicklessScheduler(Config config, ILoggingAdapter log)
        : base(config, log)
    {
        var tick = config.GetTimeSpan(TickDuration);
        if (tick < MinTick)
        {
            throw new ConfigurationException($"{TickDuration} is {tick.TotalMilliseconds} ms; it must be 1 ms or more.");
        }

        _queue = new TimerQueue(tick);
        _shutdownTimeout = config.GetTimeSpan("akka.scheduler.shutdown-timeout");
        _createdAt = _clock.GetTimestamp();
    }

    /// <summary>Returns whether to leave out a message that is due. It runs on the scheduler's thread.</summary>
    public Func<object, bool>? SkipsMessage { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public override TimeSpan MonotonicClock => _clock.Monotonic();

    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    protected override DateTimeOffset TimeNow => _clock.GetUtcNow();

    private TimeSpan Now => _clock.GetElapsedTime(_createdAt);

    /// <summary>
    /// Stops the thread, and runs everything that is still scheduled once, as Akka's own scheduler does: a caller may be waiting for it.
    /// </summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_isStopped)
            {
                return;
            }

            _isStopped = true;
            Monitor.Pulse(_gate);
        }

        if (_thread is { } thread && thread != Thread.CurrentThread && !thread.Join(_shutdownTimeout))
        {
            Log.Warning(
                "The scheduler is still running a task {0} after shutdown began. The remaining scheduled tasks are dropped.",
                _shutdownTimeout);
            return;
        }

        foreach (var work in _queue.TakeAll())
        {
            Run(work);
        }
    }

    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Schedule(delay, TimeSpan.Zero, () => TellUnlessSkipped(receiver, message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Schedule(initialDelay, interval, () => TellUnlessSkipped(receiver, message, sender), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        Schedule(delay, TimeSpan.Zero, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        Schedule(delay, TimeSpan.Zero, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Schedule(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Schedule(initialDelay, interval, action.Run, cancelable);

    private void TellUnlessSkipped(ICanTell receiver, object message, IActorRef sender)
    {
        if (SkipsMessage?.Invoke(message) != true)
        {
            receiver.Tell(message, sender);
        }
    }

    private void Schedule(TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancelable)
    {
        var work = new ScheduledWork(action, interval, cancelable);
        lock (_gate)
        {
            if (_isStopped)
            {
                throw new SchedulerException("Cannot schedule a task, because the scheduler has stopped.");
            }

            if (_thread is null)
            {
                var thread = new Thread(RunAll) { IsBackground = true, Name = "mesh scheduler" };
                thread.UnsafeStart();
                _thread = thread; // not before: if the system has no thread left, the next work tries again
            }

            _queue.Add(work, Now, delay);
            if (_queue.WakeAt < _sleepsUntil)
            {
                Monitor.Pulse(_gate);
            }
        }
    }

    private void RunAll()
    {
        while (WaitForDue() is { } work)
        {
            Run(work);
        }
    }

    /// <summary>Returns the next work once it is due; null when the scheduler has stopped.</summary>
    private ScheduledWork? WaitForDue()
    {
        lock (_gate)
        {
            while (!_isStopped)
            {
                var now = Now;
                if (_queue.TakeDue(now) is { } due)
                {
                    return due;
                }

                _sleepsUntil = _queue.WakeAt ?? TimeSpan.MaxValue;
                Monitor.Wait(_gate, (int)Math.Min(Math.Ceiling((_sleepsUntil - now).TotalMilliseconds), int.MaxValue));
                _sleepsUntil = TimeSpan.MinValue;
            }

            return null;
        }
    }

    private void Run(ScheduledWork work)
    {
        try
        {
            work.Run();
        }
        catch (SchedulerException) when (_isStopped)
        {
            // it wanted to schedule more
        }
        catch (Exception fault)
        {
            Log.Error(fault, "A scheduled task threw an exception, and will not run again");
        }
    }
}
