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
    private Func<Task>? _rest; // what each method does asynchronously
    private bool _areThreadsBlocked;

    public ThreadQueueTests()
    {
        var limit = new QueueWaitLimit(TimeSpan.FromSeconds(1), _clock);
        var definition = TestOptions.Of().ServiceDefaults with { Name = "s" };
        _host = new(definition, this, 100, _clock, _log, new(_clock, TimeSpan.Zero), limit) { Threads = new(limit, this, _clock) };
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
    public void Burst_MethodsKeepThePoolBusy_RunsInOrder()
    {
        FallBehind();
        _method = _ => _clock.Advance(TimeSpan.FromMilliseconds(200));
        int[] numbers = [.. Enumerable.Range(1, 50)];
        Send(numbers);
        Assert.Empty(_started);
        RunPool();

        Assert.Equal(numbers, _started);
    }

    [Fact]
    public async Task Calls_QueueKeepsGrowing_AreRejectedAtTheLimit()
    {
        FallBehind();
        var (sent, startedBeforeRejection) = (2, 0);
        _method = _ =>
        {
            startedBeforeRejection += _host.Shed.Count == 0 ? 1 : 0;
            _clock.Advance(TimeSpan.FromMilliseconds(250));
            Send([.. Enumerable.Range(0, sent < 100 ? 4 : 0).Select(_ => ++sent)]);
        };
        Send(1, 2);
        RunPool();

        var firstRejected = Enumerable.Range(1, sent).Except(_started).First();
        Assert.InRange(startedBeforeRejection, 11, 14); // about 3 s
        Assert.Equal(Reason.Overloaded, (await _answers.AnswerTo((ulong)firstRejected)).Reason);
        Assert.True(_started[startedBeforeRejection - 1] > 2 * startedBeforeRejection); // the newest calls come first, even before that
        Assert.Equal((sent - _started.Count, 0), (_host.Shed.Count, _host.Pending));
        Mentions.Any(_log.All, "Processor overloaded", "'s'", "for a thread");
    }

    [Fact]
    public Task Calls_OtherCodeDelaysEachRoundWhileMethodsAwait_AreNotRejected() => Task.Run(() =>
    {
        FallBehind();

        // A shared task would resume all calls but one on the real pool, where a call can occupy a thread while the clock moves.
        var payments = new List<TaskCompletionSource>();
        _rest = () =>
        {
            payments.Add(new());
            return payments[^1].Task;
        };
        for (var round = 0; round < 10; round++)
        {
            Send([.. Enumerable.Range(1 + (20 * round), 20)]);
            _clock.Advance(TimeSpan.FromSeconds(1.5));
            var ended = payments;
            payments = [];
            RunRound();
            ended.ForEach(payment => payment.SetResult());
        }

        RunPool();

        Assert.Equal((200, 0), (_started.Count, _host.Shed.Count));
    });

    [Fact]
    public Task Wait_WhileAMethodComputesAfterAnAwait_Counts() => Task.Run(() =>
    {
        FallBehind();
        var query = new TaskCompletionSource();
        _rest = async () =>
        {
            await query.Task.ConfigureAwait(false);
            _clock.Advance(TimeSpan.FromSeconds(2));
        };
        Send(1);
        RunPool();
        _host.Threads!.Add(new IdleWaiter(), _host.WaitLimit!.BeginWait(TimeSpan.FromSeconds(20)));
        var before = _host.WaitLimit.Now;

        _clock.Advance(TimeSpan.FromSeconds(5));
        query.SetResult();
        _clock.Advance(TimeSpan.FromSeconds(5));

        Assert.Equal(TimeSpan.FromSeconds(2), _host.WaitLimit.Now - before);
    });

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
        return _rest is null ? new(Reply.Empty) : ReplyAfterAsync(_rest());
    }

    private static async ValueTask<Reply> ReplyAfterAsync(Task rest)
    {
        await rest.ConfigureAwait(false);
        return Reply.Empty;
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

    /// <summary>Runs the items that the pool has at this moment.</summary>
    private void RunRound()
    {
        for (var left = _pool.Count; left > 0; left--)
        {
            _pool.Dequeue().Execute();
        }
    }

    private void RunPool()
    {
        while (_pool.TryDequeue(out var work))
        {
            work.Execute();
        }
    }

    private sealed class IdleWaiter : IThreadWaiter
    {
        public bool Resume() => true;

        public void Reject() => Assert.Fail("The call was rejected.");
    }
}
