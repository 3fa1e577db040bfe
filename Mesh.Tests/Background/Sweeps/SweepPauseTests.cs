using Mesh.Background;
using Mesh.Services;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Background;

/// <summary>Tests the rate at which the sweep wakes the keys of a backlog.</summary>
public sealed class SweepPauseTests
{
    private const int Places = 1_024;

    private static readonly Key Work = new();

    private readonly FakeTimeProvider _clock = new();
    private readonly BackgroundSlots _slots;

    public SweepPauseTests() => _slots = new(limit: 1, _ => { }, _clock);

    private TimeSpan Pause => SweepRules.GetDelayedKeyPause(_slots.LongestWait);

    [Theory]
    [InlineData(3, 52)]
    [InlineData(3_000, 1_500)]
    [InlineData(600_000, 10_000)]
    public void Pause_KeysWaitForASlot_FollowsTheLongestWait(int waitMilliseconds, int pauseMilliseconds)
    {
        _slots.Acquire(Work);
        _slots.Acquire(Work);
        _clock.Advance(TimeSpan.FromMilliseconds(waitMilliseconds));
        _slots.Acquire(Work);

        Assert.Equal(pauseMilliseconds, Pause.TotalMilliseconds);
    }

    [Fact]
    public void Pause_SweepingNodeHasNoQueue_IsShortOnlyAfterARecentWait()
    {
        _slots.Acquire(Work);
        Assert.Equal(1_000, Pause.TotalMilliseconds);

        _slots.Acquire(Work);
        _slots.Release();
        _clock.Advance(TimeSpan.FromMilliseconds(30));
        Assert.Equal(70, Pause.TotalMilliseconds);

        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(1_000, Pause.TotalMilliseconds);
    }

    /// <summary>All places notify together, which is the worst case for the length of the queue.</summary>
    [Theory]
    [InlineData(250)]
    [InlineData(500)]
    [InlineData(1_000)]
    [InlineData(3_000)]
    [InlineData(10_000)]
    public void Backlog_FastOrSlowJobs_KeepsTheWorkersBusyWithoutFillingTheQueue(int jobsPerSecond)
    {
        const int Steps = 100 * Places;
        var (resumesAt, finished) = (_clock.GetUtcNow(), 0);
        for (var step = 0; step < Steps; step++)
        {
            var notifies = _clock.GetUtcNow() >= resumesAt;
            for (var place = 0; notifies && place < Places; place++)
            {
                Assert.NotEqual(Mesh.Services.Entry.Full, _slots.Acquire(Work));
            }

            _clock.Advance(TimeSpan.FromSeconds(1) / jobsPerSecond);
            resumesAt = notifies ? _clock.GetUtcNow() + Pause : resumesAt;
            if (_slots.Count.Running > 0)
            {
                _slots.Release();
                finished++;
            }
        }

        Assert.InRange(finished, Steps * 9 / 10, Steps);
    }

    private sealed class Key : IThreadPoolWorkItem
    {
        public void Execute()
        {
        }
    }
}
