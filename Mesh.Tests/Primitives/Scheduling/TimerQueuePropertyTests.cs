using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Mesh.Primitives;

namespace Mesh.Tests.Primitives;

/// <summary>Random timers under fixed seeds, and a thread that wakes in time or too late.</summary>
public sealed class TimerQueuePropertyTests
{
    private const int Runs = 100;
    private const int Steps = 400;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    [Fact]
    public void EverythingRunsInOrderAndNeverEarlyAndNothingIsLeftBehind()
    {
        foreach (var seed in Enumerable.Range(0, Runs))
        {
            var (random, queue, timers, now) = (new Random(seed), new TimerQueue(Tick), new List<Timer>(), TimeSpan.Zero);
            for (var step = 0; step < Steps; step++)
            {
                switch (random.Next(8))
                {
                    case 0 or 1 or 2:
                        timers.Add(new Timer(now, Span(random, 500), random.Next(4) == 0 ? Span(random, 300) : TimeSpan.Zero));
                        queue.Add(timers[^1].Work, now, timers[^1].Delay);
                        break;
                    case 3 when timers.Count > 0:
                        timers[random.Next(timers.Count)].Cancel();
                        break;
                    default:
                        if (queue.WakeAt is { } wakeAt)
                        {
                            Assert.True(wakeAt < timers.Where(timer => timer.IsWaiting).Min(timer => timer.DueAt) + Tick, $"too late (seed {seed})");
                            now = (wakeAt > now ? wakeAt : now) + (random.Next(3) == 0 ? Span(random, 50) : TimeSpan.Zero);
                            RunDue(queue, timers, now, seed);
                        }

                        break;
                }
            }
        }
    }

    private static TimeSpan Span(Random random, int maxMilliseconds) => new(random.NextInt64(1, maxMilliseconds * TimeSpan.TicksPerMillisecond));

    private static void RunDue(TimerQueue queue, List<Timer> timers, TimeSpan now, int seed)
    {
        var last = TimeSpan.Zero;
        while (queue.TakeDue(now) is { } work)
        {
            var timer = timers.Single(timer => timer.Work == work);
            Assert.True(timer.IsWaiting, $"ran without being due again, or after it was cancelled (seed {seed})");
            Assert.InRange(timer.DueAt, last, now);
            last = timer.DueAt;
            timer.Ran(now);
        }

        var tickStart = now - new TimeSpan(now.Ticks % Tick.Ticks);
        Assert.DoesNotContain(timers, timer => timer.IsWaiting && timer.DueAt <= tickStart);
    }

    /// <summary>What a timer should do, by the simplest rules. No interval here shares a fraction of a second with the tick.</summary>
    [SuppressMessage("Reliability", "CA1001", Justification = "It has no timer of its own: it holds nothing to free.")]
    private sealed class Timer(TimeSpan addedAt, TimeSpan delay, TimeSpan interval)
    {
        private readonly Cancelable _cancelable = new Cancelable((IActionScheduler)null!);

        public ScheduledWork Work => field ??= new ScheduledWork(() => { }, interval, _cancelable);

        public TimeSpan Delay => delay;

        public TimeSpan DueAt { get; private set; } = addedAt + delay;

        public bool IsWaiting { get; private set; } = true;

        public void Cancel()
        {
            _cancelable.Cancel();
            IsWaiting = false;
        }

        public void Ran(TimeSpan now)
        {
            IsWaiting = interval > TimeSpan.Zero;
            while (IsWaiting && DueAt <= now)
            {
                DueAt += interval;
            }
        }
    }
}
