using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>The store of a node. A send before the node's start opens it, and creates Mesh's tables as the node would.</summary>
internal sealed class NodeSenderStore(NodeStore node) : SenderStore
{
    public override IStoreProvider Provider => node.Connection.Provider ?? throw new InvalidOperationException(
        "Cannot send durable messages, because this node has no store. Call UsePostgresCluster. In seed mode, set mesh.state.postgres or "
        + "mesh.state.store = sqlite, and also mesh.state.always-open = on if the node has no stateful service.");

    public override MailboxLimits Mailboxes => node.Mailboxes;

    public override ValueTask<StateStore> GetAsync(CancellationToken cancellationToken)
    {
        if (node.Connection.IsOpen)
        {
            return new(node.Store);
        }

        return node.Connection.WaitReason is { } reason
            ? throw Rejected(Reason.StoreUnavailable, $"the node's store is not open: {reason}.")
            : base.GetAsync(cancellationToken);
    }

    public override void CheckReceiver(string service)
    {
        if ((node.Peers.ValidateReceiver(service) ?? node.Peers.ValidateSharedStore(service)) is { } error)
        {
            throw new InvalidOperationException(error);
        }

        if (!node.Peers.IsUnknown(service))
        {
            return;
        }

        if (service == TopicKey.Service)
        {
            node.Log.Of(service).TopicsNotOffered();
        }
        else
        {
            node.Log.Of(service).ReceiverNotOffered(service);
        }
    }

    public override void Notify(IReadOnlyList<OutgoingMessage> messages) => node.Notices?.Add(messages);

    protected override async Task<(StateStore Store, Func<Task> Close)> OpenAsync(CancellationToken cancellationToken)
    {
        node.Connection.Identify();
        var shared = await SharedStore.JoinAsync(Provider, mustExist: false, node.Connection.Decorator, node.Clock, cancellationToken)
            .ConfigureAwait(false);
        return (shared.Store, shared.LeaveAsync);
    }
}
