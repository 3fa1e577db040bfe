using Mesh.Services;

namespace Mesh.Tests.Services;

/// <summary>Runs the rule against a model of one queue. Each seed draws a method time and a pattern of arrivals.</summary>
public sealed class OverloadRuleTests
{
    private const int Seeds = 200;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    [Fact]
    public void Burst_OfAnySizeWithinTwoSeconds_IsNeverRejected() => ForEachSeed(random =>
    {
        var (spread, seconds) = (2 * random.NextDouble(), Between(random, 0.001, 3));
        var calls = Enumerable.Range(0, random.Next(1, 1_000)).Select(_ => new Call(spread * random.NextDouble(), seconds));

        return Run(calls).TrueForAll(call => !call.IsRejected);
    });

    [Fact]
    public void Stall_OfAnyLengthBelowTheCapacity_RejectsNothing() => ForEachSeed(random =>
    {
        var seconds = Between(random, 0.005, 0.2);
        var calls = Steady(Between(random, 0.05, 0.95), seconds, until: 60).Append(new(Between(random, 0, 10), Between(random, 1, 20)));

        return Run(calls).TrueForAll(call => !call.IsRejected);
    });

    [Fact]
    public void Workers_ThatAwaitTheirCalls_AreNeverRejected() => ForEachSeed(random =>
    {
        var seconds = Between(random, 0.005, 1);
        var calls = Enumerable.Range(0, random.Next(1, 500)).Select(_ => new Call(random.NextDouble(), seconds));

        return Run(calls, repeats: 2_000).TrueForAll(call => !call.IsRejected);
    });

    [Fact]
    public void Overload_OfQuickMethods_BoundsTheWaitAndKeepsTheQueueBusy() => ForEachSeed(random =>
    {
        var seconds = Between(random, 0.01, 0.1);
        var calls = Run(Steady(Between(random, 1.5, 10), seconds, until: 20));

        return calls.TrueForAll(call => call.At < 4 || call.EndedAt - call.At < 1.5)
            && calls.TrueForAll(call => !call.IsRejected || call.EndedAt - call.At > 0.999)
            && calls.Count(call => !call.IsRejected && call.EndedAt <= 20) * seconds > 19.5;
    });

    [Fact]
    public void Burst_AfterAnOverloadAndTheCalmTime_IsNeverRejected() => ForEachSeed(random =>
    {
        var burstAt = 12 + OverloadRule.CalmTime.TotalSeconds;
        var calls = Run(Steady(Between(random, 1.5, 10), 0.05, until: 10).Concat(Enumerable.Range(0, 300).Select(_ => new Call(burstAt, 0.05))));

        return calls.Exists(call => call.IsRejected) && calls.TrueForAll(call => call.At < burstAt || !call.IsRejected);
    });

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void OnEnded_OneArrivalForEachRun_IsAnOverloadOnlyIfTheRunsAreOfNoUse(bool isAnswered, bool isOverloaded)
    {
        var (rule, now) = (new OverloadRule(), Limit);
        for (var check = 0; check <= OverloadRule.RisesUntilOverloaded; check++)
        {
            Assert.False(rule.IsOverloaded(now));
            now += OverloadRule.CheckInterval;
            rule.OnArrived();
            rule.OnEnded(now, new(now - Limit, Limit), isAnswered);
        }

        Assert.Equal(isOverloaded, rule.IsOverloaded(now));
    }

    private static void ForEachSeed(Func<Random, bool> holds) => Assert.DoesNotContain(Enumerable.Range(0, Seeds), seed => !holds(new(seed)));

    private static double Between(Random random, double min, double max) => min + ((max - min) * random.NextDouble());

    private static IEnumerable<Call> Steady(double load, double seconds, double until) =>
        Enumerable.Range(0, (int)(until * load / seconds)).Select(number => new Call(number * seconds / load, seconds));

    /// <summary>Runs the calls one at a time. After each of the first <paramref name="repeats"/> answers, that caller calls again.</summary>
    private static List<Call> Run(IEnumerable<Call> planned, int repeats = 0)
    {
        var (rule, waiting, ended) = (new OverloadRule(), new Queue<Call>(), new List<Call>());
        var arrivals = new PriorityQueue<Call, double>(planned.Select(call => (call, call.At)));
        Call? running = null;
        while (running is not null || arrivals.Count > 0)
        {
            double now;
            if (arrivals.TryPeek(out _, out var at) && (running is null || at < running.EndedAt))
            {
                now = at;
                if (waiting.Count == 0)
                {
                    rule.Restart();
                }

                rule.OnArrived();
                waiting.Enqueue(arrivals.Dequeue());
            }
            else
            {
                now = running!.EndedAt;
                if (waiting.TryPeek(out var oldest))
                {
                    rule.OnEnded(TimeSpan.FromSeconds(now), oldest.Wait, isAnswered: true);
                }

                if (repeats-- > 0)
                {
                    arrivals.Enqueue(new(now, running.Seconds), now);
                }

                ended.Add(running);
                running = null;
            }

            while (waiting.TryPeek(out var first) && rule.Rejects(TimeSpan.FromSeconds(now), first.Wait))
            {
                ended.Add(waiting.Dequeue() with { EndedAt = now, IsRejected = true });
            }

            if (running is null && waiting.TryDequeue(out var next))
            {
                running = next with { EndedAt = now + next.Seconds };
            }
        }

        return ended;
    }

    private sealed record Call(double At, double Seconds, double EndedAt = 0, bool IsRejected = false)
    {
        public QueueWait Wait => new(TimeSpan.FromSeconds(At), Limit);
    }
}
