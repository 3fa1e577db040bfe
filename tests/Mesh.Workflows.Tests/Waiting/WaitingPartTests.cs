using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests;

public sealed class WaitingPartTests
{
    private readonly FakeTimeProvider _clock = new();

    [Fact]
    public void WorkerQueue_WithManyWaiters_KeepsOnlyItsFrontAndReadsOnFromTheFirstThatItLacks()
    {
        var queue = new WorkerQueue();
        for (var number = 0; number < 5_000; number++)
        {
            queue.Update($"{number}", Instance.None, CreateWaiter(number), isOffered: false);
        }

        Assert.Equal((WorkerQueue.MaxCount, null), (queue.Count, queue.BeginRead()));
        queue.Ordinary.ToList().ForEach(waiter => queue.Remove(waiter.Key));
        queue.Update("newcomer", Instance.None, CreateWaiter(5_000), isOffered: false);

        Assert.Equal(0, queue.Count);
        Assert.Equal(WaitIndex.GetPosition(WaitPlace.Find(CreateWaiter(WorkerQueue.MaxCount))!).Value, queue.BeginRead()?.Value);
    }

    [Fact]
    public void WorkerQueue_WaiterThatOverflowsDuringARead_IsReadAfterward()
    {
        var queue = new WorkerQueue();
        queue.Rewind(WaitIndex.GetPosition(WaitPlace.Worker));
        queue.EndRead(new([new("first", CreateWaiter(0))], Next: queue.BeginRead()));
        queue.BeginRead();

        queue.Update("late", Instance.None, CreateWaiter(1), isOffered: false);
        queue.EndRead(new([], Next: null));

        Assert.NotNull(queue.BeginRead());
    }

    [Theory]
    [InlineData(3, 0, 63)]
    [InlineData(3, 1, 8)]
    [InlineData(3, 3, 32)]
    [InlineData(3, 1_000, 603)]
    public void SearchPause_WhileSearchesFail_DoublesUpToABound(int pagesRead, int failedSearches, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), WaitWatch.GetSearchPause(pagesRead, failedSearches));

    [Theory]
    [InlineData(2, 2, true)]
    [InlineData(2, 3, false)]
    [InlineData(3, 2, false)]
    public void SuspectSteps_BehindALongSuspect_JoinItOnlyBeforeTheThirdCrash(int runningLapses, int nextLapses, bool joins)
    {
        var suspects = new SuspectSteps(_clock);
        Assert.Equal((true, true), (suspects.TryEnter(runningLapses, out var isAlone), isAlone));
        Assert.False(suspects.CanEnter(nextLapses));

        _clock.Advance(WorkflowLimits.SuspectTime);

        Assert.Equal((joins, false), (suspects.TryEnter(nextLapses, out isAlone), isAlone));
    }

    [Fact]
    public void SuspectSteps_AfterASeriesWithoutACrash_RunTogether()
    {
        var suspects = new SuspectSteps(_clock);
        for (var number = 0; number < 3; number++)
        {
            Assert.True(suspects.TryEnter(lapses: 2, out var isAlone) && isAlone);
            _clock.Advance(WorkflowLimits.SuspectTime / 3);
            suspects.Exit();
        }

        Assert.All(Enumerable.Range(0, 100), _ => Assert.True(suspects.TryEnter(lapses: 2, out var isAlone) && !isAlone));
    }

    [Fact]
    public async Task EarlyReleases_DuringACall_ShareTheNextCall()
    {
        var (work, counts) = (new Queue<IThreadPoolWorkItem>(), new List<int>());
        var (first, second) = (new TaskCompletionSource<RequestResult>(), new TaskCompletionSource());
        var releases = new EarlyReleases(new(Send, work.Enqueue));
        releases.Add(new("mail", null, "1"));
        work.Dequeue().Execute();

        releases.Add(new("mail", null, "2"));
        releases.Add(new("mail", null, "3"));
        first.SetResult(new() { Outcome = Outcome.Rejected });

        await second.Task;
        Assert.Equal([1, 2], counts);
        Assert.Empty(work);

        ValueTask<RequestResult> Send(string service, string key, byte[] payload)
        {
            counts.Add(payload.AsSpan().Count("mail"u8));
            if (counts.Count == 2)
            {
                second.SetResult();
            }

            return new(first.Task);
        }
    }

    private Instance CreateWaiter(int second) => new()
    {
        Phase = WorkflowPhase.Running,
        Open = [new("work", WorkflowOperationKind.Step, _clock.Start) { QueuedAt = _clock.Start.AddSeconds(second) }],
    };
}
