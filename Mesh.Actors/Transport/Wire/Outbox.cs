using System.IO.Pipelines;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The entries that wait to be written to one connection. Thread-safe.</summary>
/// <remarks>
/// <para>
/// Any thread may append an entry, which is serialized into the filling buffer under a short lock. Only one thread writes at a time. That
/// thread swaps the two buffers under the lock, and then owns the writing buffer and the connection without the lock. Entries that are
/// appended meanwhile are collected into the next frames.
/// </para>
/// <para>
/// A thread that reads a connection writes at the end of its batch. Any other thread queues the write to the thread pool's global queue,
/// behind the continuations that are about to append. That gives frames of dozens of requests, instead of one to three.
/// </para>
/// </remarks>
/// <param name="output">The connection; nothing else writes to it.</param>
/// <param name="clock">Provides the frames' timestamps.</param>
/// <param name="maxBytes">How much may wait: see <see cref="Append"/> and <see cref="RoomAsync"/>.</param>
/// <param name="failed">
/// Called once after writing has failed, with null if the peer stopped reading; the outbox is closed then.
/// </param>
/// <param name="traffic">Counts what is written; null to count nothing.</param>
internal sealed class Outbox(PipeWriter output, TimeProvider clock, int maxBytes, Action<Exception?> failed, WireTraffic? traffic = null)
    : IThreadPoolWorkItem, IPostponedWrite
{
    private readonly Lock _gate = new();
    private readonly Transfers _transfers = new();
    private FrameBuffer _filling = new(clock);
    private FrameBuffer _writing = new(clock);
    private long _takenBefore; // bytes handed to the connection so far
    private Flush _flush;
    private bool _closed;
    private TaskCompletionSource? _room;
    private TaskCompletionSource? _written;

    /// <summary>Runs queued writes; null for the thread pool.</summary>
    public Action<IThreadPoolWorkItem>? Pool { get; init; }

    /// <summary>Everything up to this position was handed to the connection, and may have reached the peer.</summary>
    public long Taken
    {
        get
        {
            lock (_gate)
            {
                return _takenBefore;
            }
        }
    }

    /// <summary>
    /// The time that the times in an entry are relative to. Only the callback that writes the entry may read it, because that callback runs
    /// under the lock.
    /// </summary>
    public TimeSpan FrameOpenedAt => _filling.OpenedAt;

    private long Waiting => _filling.Length + _transfers.Bytes;

    /// <summary>Whether this many bytes would be accepted now.</summary>
    public bool HasRoomFor(int bytes)
    {
        lock (_gate)
        {
            return Waiting + bytes <= maxBytes;
        }
    }

    /// <summary>Completes when there is room again, or when the outbox is closed. Producers of replies await it.</summary>
    public Task RoomAsync()
    {
        lock (_gate)
        {
            return _closed || Waiting <= maxBytes ? Task.CompletedTask : (_room ??= new()).Task;
        }
    }

    /// <summary>Completes when everything appended is written; after <see cref="Close"/>, when writing has stopped.</summary>
    /// <remarks>The connection's buffers return to their pool after that, never while they are written to.</remarks>
    public Task WrittenAsync()
    {
        lock (_gate)
        {
            return _flush != Flush.None ? (_written ??= new()).Task : Task.CompletedTask;
        }
    }

    /// <summary>Appends one entry, and calls <paramref name="appended"/> before anything can be written.</summary>
    /// <param name="state">Passed to the callbacks.</param>
    /// <param name="size">Space for the entry, without its length field.</param>
    /// <param name="write">Writes the entry and returns its length. If it throws, nothing is appended.</param>
    /// <param name="appended">Called with the position where the entry ends in the outbox; must not throw.</param>
    /// <param name="transfer">The payload that the entry announces, to be sent in parts.</param>
    /// <param name="bounded">Whether to refuse the entry if too much would wait; otherwise it is appended even then.</param>
    /// <param name="kick">
    /// Whether to start writing; a caller that appends many entries calls <see cref="WriteNow"/> once instead.
    /// </param>
    public AppendResult Append<TState>(
        TState state,
        int size,
        WriteEntry<TState> write,
        Action<TState, long>? appended = null,
        in Transfer transfer = default,
        bool bounded = false,
        bool kick = true)
        where TState : allows ref struct
    {
        lock (_gate)
        {
            if (_closed)
            {
                return AppendResult.Closed;
            }

            // The limit may be that of a payload, which then has no room for its header.
            if (bounded && Waiting + size + transfer.Payload.Length > maxBytes && (Waiting > 0 || transfer.Payload.Length > maxBytes))
            {
                return AppendResult.Full;
            }

            _filling.Add(state, size, write);
            if (!transfer.Payload.IsEmpty)
            {
                _transfers.Add(transfer);
            }

            appended?.Invoke(state, _takenBefore + _filling.Length);
            if (kick)
            {
                KickLocked();
            }

            return AppendResult.Appended;
        }
    }

    /// <summary>Refuses further entries; those that were not taken yet are never sent.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _closed = true;
            _transfers.Clear();
            SignalRoom();
        }
    }

    public void Execute() => WriteNow();

    /// <summary>
    /// Writes the waiting entries on the current thread, unless another thread is writing. Use it to save a thread switch when the current
    /// thread has nothing more to append.
    /// </summary>
    public void WriteNow()
    {
        lock (_gate)
        {
            if (_flush == Flush.Writing || (_flush == Flush.None && Waiting == 0))
            {
                return;
            }

            _flush = Flush.Writing;
        }

        _ = WriteAsync();
    }

    private async Task WriteAsync()
    {
        Exception? fault = null;
        try
        {
            while (true)
            {
                if (!TryTake())
                {
                    return;
                }

                _writing.WriteTo(output);
                var result = await output.FlushAsync().ConfigureAwait(false);
                if (result.IsCompleted || result.IsCanceled)
                {
                    break;
                }
            }
        }
        catch (Exception thrown)
        {
            fault = thrown;
        }

        Fail(fault);
    }

    /// <summary>Swaps the buffers; false, and writing has stopped, if there is nothing to write.</summary>
    private bool TryTake()
    {
        lock (_gate)
        {
            if (!_closed && _transfers.TryTakePart(out var part))
            {
                // One at a time, so that pings and other entries are sent between the parts.
                _filling.Add(part, PartEntry.SizeOf(part), PartEntry.Write);
            }

            if (_filling.Length == 0 || _closed)
            {
                StoppedWriting();
                return false;
            }

            _takenBefore += _filling.Length;
            _writing.Clear();
            (_filling, _writing) = (_writing, _filling);
            traffic?.Add(_writing.Count);
            if (Waiting <= maxBytes)
            {
                SignalRoom();
            }

            return true;
        }
    }

    private void Fail(Exception? fault)
    {
        lock (_gate)
        {
            Close();
            StoppedWriting();
        }

        failed(fault);
    }

    private void StoppedWriting()
    {
        _flush = Flush.None;
        Signal(_written);
        _written = null;
    }

    private void SignalRoom()
    {
        Signal(_room);
        _room = null;
    }

    /// <summary>Completes a task on the thread pool, because its continuations must not run under the lock.</summary>
    private static void Signal(TaskCompletionSource? signal)
    {
        if (signal is not null)
        {
            WorkPool.Queue(static signal => signal.TrySetResult(), signal, preferLocal: false);
        }
    }

    private void KickLocked()
    {
        if (_flush is Flush.Queued or Flush.Writing || _closed)
        {
            return;
        }

        if (PostponedWrites.TryAdd(this) || BlockedBatchMonitor.OfThisThread?.TryPostpone(this) == true)
        {
            _flush = Flush.Postponed;
        }
        else if (Pool is { } pool)
        {
            _flush = Flush.Queued;
            pool(this);
        }
        else
        {
            _flush = Flush.Queued;
            WorkPool.Queue(this, preferLocal: false);
        }
    }

    private enum Flush
    {
        None,
        Postponed, // until the appending thread has finished its batch, or a thread without a batch appends
        Queued,
        Writing,
    }
}
