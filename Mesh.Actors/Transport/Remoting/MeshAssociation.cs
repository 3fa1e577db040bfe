using System.Buffers;
using System.Buffers.Binary;
using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;
using Microsoft.AspNetCore.Connections;

namespace Mesh.Transport;

/// <summary>One connection of the control plane; see <see cref="AssociationFrame"/>.</summary>
internal sealed class MeshAssociation : AssociationHandle
{
    // Akka keeps what isn't accepted, and tries again: anything above this waits there, not here.
    private const int MaxWaiting = 1 << 20;

    // The dialler identifies itself in its first frame: an address, and what Akka adds. Akka remembers it for as long as it runs.
    private const int MaxGreeting = 1_024;

    private readonly ConnectionContext _connection;
    private readonly int _maxPayload;
    private readonly RefusalLog _refusals;
    private readonly TimeProvider _clock;
    private readonly Lock _gate = new();
    private ArrayBufferWriter<byte> _filling = new();
    private ArrayBufferWriter<byte> _writing = new();
    private bool _isWriting;
    private readonly TaskCompletionSource _closing = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _closed;
    private Task _written = Task.CompletedTask;

    public MeshAssociation(
        ConnectionContext connection, Address local, Address remote, int maxPayload, RefusalLog refusals, TimeProvider clock)
        : base(local, remote)
    {
        (_connection, _maxPayload, _refusals, _clock) = (connection, maxPayload, refusals, clock);
        ReadHandlerSource = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Ended = RunAsync();
    }

    /// <summary>
    /// Called once, when the peer's first complete frame has arrived: returns whether to accept the peer. Until then, frames must
    /// be short. Null where this node dials.
    /// </summary>
    public Func<ValueTask<bool>>? Greeted { get; set; }

    /// <summary>Completes when the connection is closed and freed. Never fails.</summary>
    public Task Ended { get; }

    /// <inheritdoc/>
    public override bool Write(ByteString payload)
    {
        lock (_gate)
        {
            if (_closed || _filling.WrittenCount > MaxWaiting)
            {
                return false;
            }

            var space = _filling.GetSpan(AssociationFrame.HeaderBytes + payload.Length);
            BinaryPrimitives.WriteInt32LittleEndian(space, payload.Length);
            payload.Span.CopyTo(space[AssociationFrame.HeaderBytes..]);
            _filling.Advance(AssociationFrame.HeaderBytes + payload.Length);
            if (!_isWriting)
            {
                _isWriting = true;
                _written = Task.Run(WriteAsync);
            }

            return true;
        }
    }

#pragma warning disable CS0672 // Akka.NET has deprecated this abstract method, but a transport must implement it.
    /// <inheritdoc/>
    public override void Disassociate() => Close();
#pragma warning restore CS0672

    /// <summary>Closes the connection once the peer has received everything. Safe to call more than once.</summary>
    public void Close()
    {
        lock (_gate)
        {
            if (_closed)
            {
                return;
            }

            _closed = true;
        }

        StopReading();
    }

    private void StopReading()
    {
        _closing.TrySetResult();
        _connection.Transport.Input.CancelPendingRead(); // frames that have arrived are still handed on
    }

    private async Task WriteAsync()
    {
        try
        {
            while (Take() is { } bytes)
            {
                await _connection.Transport.Output.WriteAsync(bytes.WrittenMemory).ConfigureAwait(false);
            }
        }
        catch (Exception gone) when (gone is IOException or InvalidOperationException or OperationCanceledException)
        {
            lock (_gate)
            {
                _closed = true;
            }

            StopReading();
        }
    }

    /// <summary>Returns the bytes to write next; null if there are none, which ends the writer.</summary>
    private ArrayBufferWriter<byte>? Take()
    {
        lock (_gate)
        {
            if (_filling.WrittenCount == 0)
            {
                _isWriting = false;
                return null;
            }

            (_filling, _writing) = (_writing, _filling);
            _filling.ResetWrittenCount();
            return _writing;
        }
    }

    private async Task RunAsync()
    {
        await Task.Yield();
        IHandleEventListener? events = null;
        try
        {
            await Task.WhenAny(ReadHandlerSource.Task, _closing.Task).ConfigureAwait(false);
            events = ReadHandlerSource.Task.IsCompletedSuccessfully ? await ReadHandlerSource.Task.ConfigureAwait(false) : null;
            while (events is not null && await ReadAsync(events).ConfigureAwait(false))
            {
            }
        }
        catch (InvalidDataException fault)
        {
            _refusals.Record(_connection, fault.Message, (_connection as SecureConnection)?.Peer.Name);
        }
        catch (Exception gone) when (gone is IOException or InvalidOperationException or OperationCanceledException)
        {
            // its end is reported below
        }

        lock (_gate)
        {
            _closed = true;
        }

        events?.Notify(new Disassociated(DisassociateInfo.Unknown));
        await _connection.FlushAndFreeAsync(_written, _clock).ConfigureAwait(false);
    }

    private async Task<bool> ReadAsync(IHandleEventListener events)
    {
        var input = _connection.Transport.Input;
        var read = await input.ReadAsync().ConfigureAwait(false);
        var left = read.Buffer;
        while (AssociationFrame.TryTake(ref left, Greeted is null ? _maxPayload : MaxGreeting, out var payload))
        {
            if (Greeted is { } greeted && !await greeted().ConfigureAwait(false))
            {
                throw new InvalidDataException("too many handshakes are in progress");
            }

            Greeted = null;
            events.Notify(new InboundPayload(payload));
        }

        input.AdvanceTo(left.Start, left.End);
        return !read.IsCompleted && !read.IsCanceled;
    }
}
