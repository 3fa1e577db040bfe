using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace Mesh.TestKit.Network;

/// <summary>One side of a connection between two control planes. Thread-safe.</summary>
internal sealed class MemoryAssociation : AssociationHandle, IBreakable
{
    private readonly Lock _gate = new();
    private readonly Queue<IHandleEvent> _early = new(); // what came before Akka listened
    private readonly MemoryNetwork _network;
    private IHandleEventListener? _listener;
    private MemoryAssociation? _peer;
    private bool _isClosed;

    private MemoryAssociation(MemoryNetwork network, Address local, Address remote)
        : base(local, remote)
    {
        _network = network;
        _ = ListenAsync();
    }

    public (int One, int Other) Ends => (LocalAddress.Port!.Value, RemoteAddress.Port!.Value);

    /// <summary>Creates both sides.</summary>
    public static (MemoryAssociation Near, MemoryAssociation Far) Pair(MemoryNetwork network, Address near, Address far)
    {
        var dialler = new MemoryAssociation(network, near, far);
        var acceptor = new MemoryAssociation(network, far, near) { _peer = dialler };
        dialler._peer = acceptor;
        network.Add(dialler);
        return (dialler, acceptor);
    }

    public override bool Write(ByteString payload) => !Volatile.Read(ref _isClosed) && _peer!.TryReceive(new InboundPayload(payload));

#pragma warning disable CS0672 // Akka.NET has deprecated this abstract method, but a transport must implement it.
    /// <inheritdoc/>
    public override void Disassociate() => Break();
#pragma warning restore CS0672

    public void Break()
    {
        _network.Remove(this);
        _network.Remove(_peer!);
        Close();
        _peer!.Close();
    }

    private async Task ListenAsync()
    {
        var listener = await ReadHandlerSource.Task.ConfigureAwait(false);
        lock (_gate)
        {
            _listener = listener;
            while (_early.TryDequeue(out var early))
            {
                listener.Notify(early);
            }
        }
    }

    private void Close()
    {
        lock (_gate)
        {
            if (!_isClosed)
            {
                ReceiveLocked(new Disassociated(DisassociateInfo.Unknown));
                Volatile.Write(ref _isClosed, true);
            }
        }
    }

    private bool TryReceive(IHandleEvent received)
    {
        lock (_gate)
        {
            if (!_isClosed)
            {
                ReceiveLocked(received);
            }

            return !_isClosed;
        }
    }

    /// <summary>Keeps the order: messages are only handed to actors here, which takes no time.</summary>
    private void ReceiveLocked(IHandleEvent received)
    {
        if (_listener is { } listener)
        {
            listener.Notify(received);
        }
        else
        {
            _early.Enqueue(received);
        }
    }
}
