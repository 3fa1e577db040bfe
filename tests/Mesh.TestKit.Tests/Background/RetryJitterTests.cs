using Mesh.Administration;
using Mesh.Primitives;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class RetryJitterTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void Shorten_ManyKeys_SpreadsEvenlyOverTheLastTenth()
    {
        var delays = Enumerable.Range(0, 1_000).Select(key => new RetryJitter(10).Shorten(100 * Second, "mail", $"{key}", "", 1)).ToList();

        Assert.All(delays, delay => Assert.InRange(delay, 90 * Second, 100 * Second));
        Assert.All(delays.CountBy(delay => (int)delay.TotalSeconds), second => Assert.InRange(second.Value, 1, 140));
        Assert.Equal(delays[7], new RetryJitter(10).Shorten(100 * Second, "mail", "7", "", 1));
    }

    [Fact]
    public void Create_Auto_HasJitterOnlyWithTheSystemClock() =>
        Assert.Equal((10, 0), (RetryJitter.Create(null, TimeProvider.System).Percent, RetryJitter.Create(null, Clock).Percent));

    [Theory]
    [InlineData("auto", false)]
    [InlineData("10", true)]
    public async Task MessageAndReminder_Fail_AreRetriedWithinTheDelay(string setting, bool isEarly)
    {
        Work.Run = (_, _) => Task.FromException(new IOException("outage"));
        await using var cluster = await StartJobsAsync(_ => { }, $"mesh.requests.retry.background-jitter = {setting}");
        await cluster.Get<IJobs>("a").Schedule("renewal", Second);
        Assert.Equal(1, await CountAttemptsAfterAsync(Second));
        await cluster.Get<IJobs>("a").Send("b", ["mail"]);
        Assert.Equal(2, await CountAttemptsAfterAsync(TimeSpan.Zero));

        Assert.Equal(2, await CountAttemptsAfterAsync(TimeSpan.FromMilliseconds(899)));
        Assert.Equal(isEarly ? 4 : 2, await CountAttemptsAfterAsync(TimeSpan.FromMilliseconds(100)));
        Assert.Equal(4, await CountAttemptsAfterAsync(TimeSpan.FromMilliseconds(1)));

        async Task<int> CountAttemptsAfterAsync(TimeSpan time)
        {
            Clock.Advance(time);
            await cluster.WaitUntilIdleAsync();
            return Work.Started.Count;
        }
    }

    [Fact]
    public async Task Pacer_AfterAStall_KeepsItsRateWithoutCatchingUp()
    {
        var pacer = new CommandPacer(perSecond: 20, Clock);
        await pacer.WaitAsync(pacer.BatchSize, default);
        Clock.Advance(60 * Second);
        await pacer.WaitAsync(pacer.BatchSize, default);

        var next = pacer.WaitAsync(pacer.BatchSize, default);

        Clock.Advance(TimeSpan.FromMilliseconds(99));
        Assert.False(next.IsCompleted);
        Clock.Advance(TimeSpan.FromMilliseconds(1));
        await next;
    }
}
