using Mesh.Tests.Support;
using Mesh.Transport;

namespace Mesh.Tests.Transport;

public sealed class BusyPollTests
{
    private const int Waits = 20_000;

    private static readonly TimeSpan Idle = TimeSpan.FromMicroseconds(2); // a poll on a processor that nobody else wants
    private static readonly TimeSpan Soon = TimeSpan.FromMicroseconds(30);
    private static readonly TimeSpan TimeSlice = TimeSpan.FromMilliseconds(3);

    private readonly BusyPoll _poll = new();

    [Theory]
    [InlineData(30, 0.99, 1)]
    [InlineData(1_000, 0, 0.02)]
    public void AThreadPollsOnlyWhileMessagesFollowClosely(int meanMicroseconds, double leastShare, double mostShare)
    {
        var random = new Random(7);

        var polled = PolledWaits(() => TimeSpan.FromMicroseconds(-meanMicroseconds * Math.Log(1 - random.NextDouble())), Idle);

        Assert.InRange((double)polled / Waits, leastShare, mostShare);
    }

    [Fact]
    public void PingsAloneAreNeverPolledFor() => Assert.Equal(0, PolledWaits(() => TimeSpan.FromMilliseconds(50), Idle));

    [Theory]
    [InlineData(2, 100)] // its budget
    [InlineData(300, 5)] // a long wait
    public void PollingEndsWhenNoBytesCome(int microsecondsEach, int polls) =>
        Assert.Equal(polls, Enumerable.Range(1, 1_000).First(_ => !_poll.NotePolled(TimeSpan.FromMicroseconds(microsecondsEach), false)));

    [Fact]
    public void ShortWorkOfOtherThreadsIsNoReasonToStop() =>
        Assert.Equal(Waits - 1, PolledWaits(() => TimeSpan.FromMicroseconds(600), TimeSpan.FromMicroseconds(100)));

    [Fact]
    public void OneLongWaitIsNoReasonToStop()
    {
        _poll.NoteBlocked(Soon);
        _poll.NotePolled(TimeSlice, hasBytes: true);

        Assert.True(_poll.IsWorthwhile);
    }

    [Fact]
    public void BesideABusyProgramItHardlyTriesUntilTheProcessorIsFree()
    {
        Assert.InRange(PolledWaits(() => Soon, TimeSlice), 1, 6); // three until the longest pause, then one for each 0.2 s
        Assert.InRange(PolledWaits(() => Soon, Idle), Waits - 7_000, Waits);
    }

    [Fact]
    public void ALullEndsThePause()
    {
        PolledWaits(() => Soon, TimeSlice);

        _poll.NoteBlocked(TimeSpan.FromMilliseconds(500));

        Assert.Equal(Waits - 1, PolledWaits(() => Soon, Idle));
    }

    [Fact]
    public void TwoThreadsOfANodePollAtMost()
    {
        var threads = new ReaderThreads(32, mayPoll: true);

        Assert.Equal([true, true, false], [threads.TryBeginPolling(), threads.TryBeginPolling(), threads.TryBeginPolling()]);
        threads.EndPolling();
        Assert.True(threads.TryBeginPolling());
        Assert.False(new ReaderThreads(32, mayPoll: false).TryBeginPolling());
    }

    [Theory]
    [InlineData("0::/", "cpu.max", "max 100000", false)]
    [InlineData("0::/", "cpu.max", "150000 100000", true)]
    [InlineData("0::/a.slice/mesh.service", "a.slice/cpu.max", "50000 100000", true)]
    [InlineData("0::/a.slice/mesh.service", "b.slice/cpu.max", "50000 100000", false)]
    [InlineData("3:cpuset:/\n2:cpu,cpuacct:/docker/f00", "cpu/cpu.cfs_quota_us", "-1", false)]
    [InlineData("3:cpuset:/\n2:cpu,cpuacct:/docker/f00", "cpu/cpu.cfs_quota_us", "200000", true)]
    [InlineData(null, "cpu.max", "max 100000", true)]
    public void AQuotaIsFoundInTheGroupOfTheProcessAndAbove(string? groups, string file, string content, bool mayHaveQuota)
    {
        var mount = Directory.CreateTempSubdirectory().FullName;
        try
        {
            var (list, limit) = (Path.Join(mount, "groups"), new FileInfo(Path.Join(mount, file)));
            limit.Directory!.Create();
            File.WriteAllText(limit.FullName, content + "\n");
            if (groups is not null)
            {
                File.WriteAllText(list, groups + "\n");
            }

            Assert.Equal(mayHaveQuota, BusyPollDefault.MayHaveQuota(list, mount));
        }
        finally
        {
            Directory.Delete(mount, recursive: true);
        }
    }

    [Theory]
    [InlineData("auto", null)]
    [InlineData("on", true)]
    [InlineData("Off", false)]
    public void TheSettingDecidesBeforeTheMachine(string setting, bool? isOn) =>
        Assert.Equal(isOn, TestOptions.Of($"mesh.links.busy-poll = {setting}").Links.BusyPoll);

    /// <summary>Counts the waits that begin with polling.</summary>
    /// <param name="nextBytes">When the bytes of a wait come.</param>
    /// <param name="eachPoll">How long it takes to yield and poll.</param>
    private int PolledWaits(Func<TimeSpan> nextBytes, TimeSpan eachPoll)
    {
        var polled = 0;
        for (var wait = 0; wait < Waits; wait++)
        {
            var left = nextBytes();
            if (!_poll.IsWorthwhile)
            {
                _poll.NoteBlocked(left);
                continue;
            }

            polled++;
            do
            {
                left -= eachPoll;
            }
            while (_poll.NotePolled(eachPoll, hasBytes: left <= TimeSpan.Zero));
        }

        return polled;
    }
}
