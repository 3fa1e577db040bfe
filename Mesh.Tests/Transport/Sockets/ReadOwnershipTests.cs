using Mesh.Transport;

namespace Mesh.Tests.Transport;

public sealed class ReadOwnershipTests
{
    private ReadOwnership _turn;

    [Fact]
    public void OneThreadReadsWhileTheBytesAreWanted()
    {
        var turn = _turn.Want();

        Assert.NotEqual(ReadOwnership.None, turn);
        Assert.True(_turn.TryTake(turn));
        Assert.Equal(ReadOwnership.None, _turn.Want()); // by the work on the bytes: its thread reads on
        Assert.True(_turn.TryGoOn(turn));
        Assert.True(_turn.TryTake(turn));
        Assert.False(_turn.TryGoOn(turn));
        Assert.NotEqual(ReadOwnership.None, _turn.Want());
    }

    [Fact]
    public void AThreadThatWorksCanBeReplacedOnce()
    {
        var first = _turn.Want();
        Assert.Equal(ReadOwnership.None, _turn.PassOn(first)); // it waits, and does not work
        _turn.TryTake(first);
        _turn.Want();

        var second = _turn.PassOn(first);

        Assert.NotEqual(ReadOwnership.None, second);
        Assert.NotEqual(first, second);
        Assert.Equal(ReadOwnership.None, _turn.PassOn(first));
        Assert.False(_turn.TryTake(first));
        Assert.False(_turn.TryGoOn(first));
        Assert.True(_turn.TryTake(second));
    }

    [Fact]
    public void NobodyReplacesAThreadWhileNothingIsWanted()
    {
        var first = _turn.Want();
        _turn.TryTake(first);

        Assert.Equal(ReadOwnership.None, _turn.PassOn(first));
        Assert.False(_turn.TryGoOn(first));

        var second = _turn.Want();
        Assert.NotEqual(ReadOwnership.None, second);
        Assert.True(_turn.TryTake(second));
    }

    [Fact]
    public void EitherTheThreadOrTheCancellationEndsARead()
    {
        var turn = _turn.Want();
        Assert.True(_turn.TryCancel());
        Assert.False(_turn.TryCancel());
        Assert.False(_turn.TryTake(turn));

        Assert.Equal(ReadOwnership.None, _turn.Want()); // the thread still waits
        Assert.True(_turn.TryTake(turn));
        Assert.False(_turn.TryCancel());
    }

    [Fact]
    public void EachReadIsTakenOnceHoweverOftenItsThreadIsReplaced()
    {
        const int reads = 100_000;
        var (taken, started, ended) = (0, 0, new ManualResetEventSlim());
        Start(_turn.Want());

        Assert.True(ended.Wait(TimeSpan.FromMinutes(1)));
        Assert.Equal(reads, taken);
        Assert.True(started > 1);

        void Start(int turn)
        {
            Interlocked.Increment(ref started);
            ThreadPool.UnsafeQueueUserWorkItem(_ => Read(turn), null);
        }

        void Read(int turn)
        {
            do
            {
                if (_turn.TryTake(turn))
                {
                    if (++taken == reads) // one thread at a time, or the count is wrong
                    {
                        ended.Set();
                        return;
                    }

                    var number = taken;
                    if (_turn.Want() is var next and not ReadOwnership.None)
                    {
                        Start(next);
                    }

                    if (number % 16 == 0 && _turn.PassOn(turn) is var other and not ReadOwnership.None)
                    {
                        Start(other);
                    }
                }
            }
            while (_turn.TryGoOn(turn));
        }
    }
}
