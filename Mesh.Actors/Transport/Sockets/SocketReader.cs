using System.IO.Pipelines;
using System.Net.Sockets;
using System.Threading.Tasks.Sources;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>
/// Reads a socket. The code that awaits the bytes continues on the thread that received them. Before the peer is known, one thread waits
/// for all such connections (<see cref="UnidentifiedConnections"/>); after <see cref="UseThread"/>, each has its own, or waits as other
/// sockets of .NET do if there are too many.
/// </summary>
/// <remarks>For one caller at a time.</remarks>
internal sealed class SocketReader(Socket socket, TimeProvider clock) : PipeReader, IValueTaskSource<ReadResult>
{
    private readonly ReceiveBuffer _buffer = new();
    private ManualResetValueTaskSourceCore<ReadResult> _source;
    private ReadOwnership _turn;
    private readonly ReadPace _pace = new(clock);
    private readonly BusyPoll _poll = new(); // outlives each thread: they change most often where polling must pause
    private ReaderThreads? _threads; // null until the peer is known
    private int _hasThread; // 1 while this connection has one of them
    private volatile bool _isCancelled;
    private bool _hasEnded; // the peer sends no more

    /// <summary>The socket that it reads.</summary>
    public Socket Socket => socket;

    /// <summary>Whether a thread waits for this connection alone.</summary>
    public bool HasThread => Volatile.Read(ref _hasThread) != 0;

    /// <summary>Lets a thread wait for this connection alone, from the next read on, if one of these is left.</summary>
    public void UseThread(ReaderThreads threads)
    {
        _threads = threads;
        TryTakeThread();
    }

    /// <summary>Called when the connection is closed.</summary>
    public void ReleaseThread()
    {
        if (Interlocked.Exchange(ref _hasThread, 0) != 0)
        {
            _threads!.Release();
        }
    }

    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (TryRead(out var result))
        {
            return new(result);
        }

        return cancellationToken.CanBeCanceled ? ReadUntilAsync(cancellationToken) : NextAsync();
    }

    public override bool TryRead(out ReadResult result)
    {
        result = ResultNow();
        return _buffer.HasUnseen || _isCancelled || _hasEnded;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => _buffer.AdvanceTo(consumed, examined);

    /// <summary>Ends the pending read, and every later one.</summary>
    public override void CancelPendingRead()
    {
        _isCancelled = true;
        Interlocked.MemoryBarrier(); // either a concurrent read sees the flag, or it is seen here
        EndIfCancelled();
    }

    public override void Complete(Exception? exception = null)
    {
    }

    /// <summary>Receives what has arrived, and completes the pending read on this thread.</summary>
    /// <returns>Whether this thread waits for the next bytes.</returns>
    public bool Take(ReadingTurn turn)
    {
        var worker = BlockedBatchMonitor.WorkerOfThisThread();
        var before = worker.Reading; // of a thread that waits for this read
        worker.Reading = turn;
        if (_turn.TryTake(turn.Number))
        {
            Receive();
        }

        worker.Reading = before;
        return _turn.TryGoOn(turn.Number);
    }

    /// <summary>Starts waiting for bytes, on a thread that gets this turn.</summary>
    public void Wait(ReadingTurn turn)
    {
        if (HasThread)
        {
            LinkThreads.Run(new ReadingThread(turn, _threads!, _poll));
        }
        else if (_threads is null)
        {
            UnidentifiedConnections.Add(turn);
        }
        else
        {
            _ = WaitInPoolAsync(turn);
        }
    }

    /// <summary>Lets another thread read while the one of this turn works.</summary>
    public void PassOn(int turn)
    {
        if (_turn.PassOn(turn) is var next and not ReadOwnership.None)
        {
            Wait(new ReadingTurn(this, next));
        }
    }

    ReadResult IValueTaskSource<ReadResult>.GetResult(short token) => _source.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<ReadResult>.GetStatus(short token) => _source.GetStatus(token);

    void IValueTaskSource<ReadResult>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);

    private ValueTask<ReadResult> NextAsync()
    {
        _source.Reset();
        var read = new ValueTask<ReadResult>(this, _source.Version);
        if (_turn.Want() is var turn and not ReadOwnership.None)
        {
            Wait(new ReadingTurn(this, turn));
        }

        EndIfCancelled(); // it may have been cancelled before it was wanted
        return read;
    }

    private async Task WaitInPoolAsync(ReadingTurn turn)
    {
        // This thread may be the one that replaces blocked ones.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        do
        {
            try
            {
                await socket.ReceiveAsync(Memory<byte>.Empty, SocketFlags.None).ConfigureAwait(false);
            }
            catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
            {
                // the next receive reports the error
            }

            if (!Take(turn))
            {
                return;
            }
        }
        while (!HasThread);

        Wait(turn);
    }

    private void TryTakeThread()
    {
        if (!HasThread && _threads!.TryTake())
        {
            Volatile.Write(ref _hasThread, 1);
        }
    }

    /// <summary>Takes a thread for a busy connection, and gives up that of an idle one if others need it.</summary>
    private void AdaptToPace()
    {
        if (_threads is null || _pace.Note() is not { } isBusy)
        {
            return;
        }

        if (isBusy)
        {
            TryTakeThread();
        }
        else if (_threads.IsScarce)
        {
            ReleaseThread();
        }
    }

    private async ValueTask<ReadResult> ReadUntilAsync(CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var read = NextAsync();
        using var end = cancellation.UnsafeRegister(static reader => ((SocketReader)reader!).TryEndCancelled(), this);
        var result = await read.ConfigureAwait(false);
        return result.IsCanceled && !_isCancelled ? throw new OperationCanceledException(cancellation) : result;
    }

    private void EndIfCancelled()
    {
        if (_isCancelled)
        {
            TryEndCancelled();
        }
    }

    private void TryEndCancelled()
    {
        if (_turn.TryCancel())
        {
            WorkPool.Queue(
                static reader => reader._source.SetResult(new(reader._buffer.Unconsumed, isCanceled: true, isCompleted: false)),
                this,
                preferLocal: false);
        }
    }

    private void Receive()
    {
        AdaptToPace();
        SocketError error;
        try
        {
            int count;
            while ((count = socket.Receive(_buffer.Space(), SocketFlags.None, out error)) == 0 && error == SocketError.WouldBlock)
            {
                SocketWait.Until(socket, SelectMode.SelectRead); // the bytes that woke this thread were damaged, and are sent again
            }

            _buffer.Received(count);
            _hasEnded = count == 0;
        }
        catch (ObjectDisposedException)
        {
            error = SocketError.OperationAborted;
        }

        if (error == SocketError.Success)
        {
            _source.SetResult(ResultNow());
        }
        else
        {
            var cause = new SocketException((int)error);
            _source.SetException(new IOException(cause.Message, cause));
        }
    }

    private ReadResult ResultNow() => new(_buffer.Unconsumed, _isCancelled, _hasEnded);
}
