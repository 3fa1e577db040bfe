using Mesh.Primitives;
using Mesh.Services;
using Mesh.Tests.Support;
using Mesh.Tests.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Services;

/// <summary>A stateless service whose pool is a list. A method runs further rounds to stand for other threads.</summary>
public sealed class ThreadQueueTests : IPoolThreads, IServiceHandler
{
    private readonly FakeTimeProvider _clock = new();
    private readonly Queue<IThreadPoolWorkItem> _pool = new();
    private readonly ReplyCollector _answers = new();
    private readonly ListLogger _log = new();
    private readonly List<int> _started = [];
    private readonly HandlerHost _host;
    private Action<int>? _method;
    private bool _areThreadsBlocked;

    public ThreadQueueTests()
    {
        var limit = new QueueWaitLimit(TimeSpan.FromSeconds(1), _clock);
        var definition = TestOptions.Of().ServiceDefaults with { Name = "s" };
        _host = new(definition, this, 100, _clock, _log, new(_clock, TimeSpan.Zero), limit) { Threads = new(limit, this) };
        Send(0); // the first call, which also queues a probe
    }

    int IPoolThreads.MaxComputing => 1;

    int IPoolThreads.Busy => 1;

    [Fact]
    public void Call_PoolRunsItsProbes_StartsAtOnce()
    {
        RunPool();
        _clock.Advance(ThreadQueue.ProbeInterval);
        Send(1, 2);

        Assert.Equal([0, 1, 2], _started);
    }

    [Fact]
    public async Task Calls_MethodsKeepThePoolBusy_AreRejectedAtTheLimit()
    {
        FallBehind();
        _method = _ => _clock.Advance(TimeSpan.FromMilliseconds(200));
        Send(1, 2, 3, 4, 5, 6, 7, 8);
        Assert.Empty(_started);
        RunPool();

        Assert.Equal([1, 2, 3, 8, 7], _started); // the newest calls come first after half of the limit
        Assert.Equal(Reason.Overloaded, (await _answers.AnswerTo(4)).Reason);
        Assert.Equal((3, 0), (_host.Shed.Count, _host.Pending));
        Mentions.Any(_log.All, "Processor overloaded", "'s'", "for a thread");
    }

    [Fact]
    public void Calls_OtherCodeBlocksThePool_AreNotRejected()
    {
        FallBehind();
        Send(1, 2);
        for (var step = 0; step < 20; step++)
        {
            _clock.Advance(TimeSpan.FromMilliseconds(100));
            Send(3 + step);
        }

        RunPool();

        Assert.Equal(22, _started.Count);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void Call_AnotherCallHasAThread_WaitsOnlyIfThatThreadComputes(bool isBlocked, int startedMeanwhile)
    {
        FallBehind();
        var seen = 0;
        _areThreadsBlocked = isBlocked;
        _method = number =>
        {
            if (number == 1)
            {
                RunPool();
                seen = _started.Count;
            }
        };
        Send(1, 2);
        RunPool();

        Assert.Equal((startedMeanwhile, 2), (seen, _started.Count));
    }

    [Fact]
    public void Queue_RoundsAreQuick_IsBypassedAgain()
    {
        FallBehind();
        for (var round = 1; round <= ThreadQueue.QuickRoundsUntilOpen; round++)
        {
            Assert.True(_host.Threads!.HoldsCalls);
            Send(round);
            RunPool();
        }

        Assert.False(_host.Threads!.HoldsCalls);
    }

    [Fact]
    public void WatchCurrentThread_OnLinux_SaysWhetherTheThreadIsBlocked()
    {
        Func<bool>? isOtherComputing = null;
        using var release = new ManualResetEventSlim();
        var other = new Thread(() =>
        {
            Volatile.Write(ref isOtherComputing, ProcessThreads.Instance.WatchCurrentThread());
            release.Wait();
        });
        other.Start();
        var hasBlocked = SpinWait.SpinUntil(() => Volatile.Read(ref isOtherComputing)?.Invoke() == false, BusyMachine.Patience);
        release.Set();
        other.Join();

        Assert.True(hasBlocked);
        Assert.Equal(OperatingSystem.IsLinux(), ProcessThreads.Instance.WatchCurrentThread()());
    }

    void IPoolThreads.Queue(IThreadPoolWorkItem work) => _pool.Enqueue(work);

    Func<bool> IPoolThreads.WatchCurrentThread() => () => !_areThreadsBlocked;

    ValueTask<Reply> IServiceHandler.HandleAsync(Request request, CancellationToken cancellation)
    {
        _started.Add(request.Payload.Span[0]);
        _method?.Invoke(_started[^1]);
        return new(Reply.Empty);
    }

    /// <summary>The next call finds that the probe of the first call has not run.</summary>
    private void FallBehind()
    {
        _clock.Advance(2 * ThreadQueue.ProbeInterval);
        Send(byte.MaxValue);
        _started.Clear();
    }

    private void Send(params int[] numbers)
    {
        foreach (var number in numbers)
        {
            _host.Accept(new((ulong)number, _answers, "s", Key: null, new[] { (byte)number }, _clock.Monotonic() + TimeSpan.FromSeconds(20)));
        }
    }

    private void RunPool()
    {
        while (_pool.TryDequeue(out var work))
        {
            work.Execute();
        }
    }
}
