using Akka.Actor;
using Mesh.Primitives;

namespace Mesh.Tests.Primitives;

public sealed class TimerQueueTests
{
    private static readonly TimeSpan Tick = Milliseconds(10);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly TimerQueue _queue = new(Tick);
    private readonly List<(string Name, TimeSpan At)> _runs = [];
    private TimeSpan _now;
    private int _wakes;

    [Fact]
    public void WhatIsDueInOneTickRunsTogetherInTheOrderOfItsTimes()
    {
        Add("third", Milliseconds(109));
        Add("first", Milliseconds(101));
        Add("second", Milliseconds(101));
        Add("next tick", Milliseconds(111));

        RunUntil(Second);

        Assert.Equal([("first", 110), ("second", 110), ("third", 110), ("next tick", 120)], Runs());
        Assert.Equal(2, _wakes);
    }

    [Fact]
    public void NothingWakesItWithoutWork()
    {
        Assert.Null(_queue.WakeAt);

        using var cancelled = new Cancelable(scheduler: (IActionScheduler)null!);
        Add("cancelled", Second, cancelable: cancelled);
        cancelled.Cancel();

        Assert.Null(_queue.WakeAt);
    }

    [Fact]
    public void CancelledTimersDoNotPileUp()
    {
        var (random, live) = (new Random(1), new List<(string Name, TimeSpan Delay)>());
        for (var index = 0; index < 100_000; index++)
        {
            using var restarted = new Cancelable(scheduler: (IActionScheduler)null!);
            Add("cancelled", Milliseconds(random.Next(1_200_000)), cancelable: restarted);
            restarted.Cancel();
            if (index % 1_000 == 0)
            {
                live.Add(($"{index}", Milliseconds(random.Next(1_200_000))));
                Add(live[^1].Name, live[^1].Delay);
            }

            Assert.InRange(_queue.Count, live.Count, 1_024);
        }

        RunUntil(TimeSpan.FromMinutes(20));

        Assert.Equal(live.OrderBy(timer => timer.Delay).Select(timer => timer.Name), _runs.Select(run => run.Name));
    }

    [Fact]
    public void WorkThatAddsItselfAgainWithoutDelayRunsOnceInATick()
    {
        Add("first", TimeSpan.Zero);
        Assert.NotNull(_queue.TakeDue(Milliseconds(10.1)));

        _now = Milliseconds(10.2);
        Add("again", TimeSpan.Zero);

        Assert.Null(_queue.TakeDue(Milliseconds(10.3)));
        Assert.Equal(Milliseconds(20), _queue.WakeAt);
        Assert.NotNull(_queue.TakeDue(Milliseconds(20.1)));
    }

    [Fact]
    public void LongDelaysDoNotOverflow()
    {
        Add("never", TimeSpan.MaxValue, interval: TimeSpan.MaxValue);

        Assert.True(_queue.WakeAt > TimeSpan.FromDays(36_000));
        Assert.NotNull(_queue.TakeDue(TimeSpan.FromDays(36_501)));
    }

    [Fact]
    public void RunsThatAPauseSwallowedAreNotMadeUpFor()
    {
        Add("beat", Second, interval: Second);
        RunUntil(TimeSpan.FromSeconds(2));
        _now = Milliseconds(12_300); // the process was frozen
        RunUntil(TimeSpan.FromSeconds(14));

        Assert.Equal([("beat", 1_000), ("beat", 2_000), ("beat", 12_300), ("beat", 13_000), ("beat", 14_000)], Runs());
    }

    [Fact]
    public void RepeatedWorkMovesToCommonTimesByATickAtMost()
    {
        Add("four in a second", Milliseconds(33), interval: Milliseconds(250));
        Add("two in a second", Milliseconds(171), interval: Milliseconds(500));
        Add("one in a second", Milliseconds(555), interval: Second);
        RunUntil(TimeSpan.FromMinutes(1));

        _wakes = 0;
        RunUntil(TimeSpan.FromMinutes(2));

        Assert.Equal(4 * 60, _wakes);
        Assert.All(Gaps("four in a second"), gap => Assert.InRange(gap, Milliseconds(250), Milliseconds(260)));
        Assert.All(Gaps("two in a second"), gap => Assert.InRange(gap, Milliseconds(500), Milliseconds(510)));
        Assert.All(Gaps("one in a second"), gap => Assert.InRange(gap, Second, Second + Tick));
    }

    [Fact]
    public void AThousandTimersDoNotMoveToTheSameTime()
    {
        foreach (var index in Enumerable.Range(0, 1_000))
        {
            Add($"{index}", Milliseconds(index), interval: Second);
        }

        RunUntil(TimeSpan.FromMinutes(3));

        Assert.Equal(10, _runs.Where(run => run.At > TimeSpan.FromMinutes(2)).GroupBy(run => run.At).Max(runs => runs.Count()));
    }

    private static TimeSpan Milliseconds(double count) => TimeSpan.FromMilliseconds(count);

    private IEnumerable<(string Name, int At)> Runs() => _runs.Select(run => (run.Name, (int)run.At.TotalMilliseconds));

    private IEnumerable<TimeSpan> Gaps(string name)
    {
        var times = _runs.Where(run => run.Name == name).Select(run => run.At).ToArray();
        return times.Zip(times.Skip(1), (one, next) => next - one);
    }

    private void Add(string name, TimeSpan delay, TimeSpan interval = default, ICancelable? cancelable = null) =>
        _queue.Add(new ScheduledWork(() => _runs.Add((name, _now)), interval, cancelable), _now, delay);

    /// <summary>Wakes as the scheduler's thread does.</summary>
    private void RunUntil(TimeSpan end)
    {
        while (_queue.WakeAt is { } wakeAt && wakeAt <= end)
        {
            _now = wakeAt > _now ? wakeAt : _now;
            _wakes++;
            while (_queue.TakeDue(_now) is { } due)
            {
                due.Run();
            }
        }

        _now = end;
    }
}
