using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>The store of a node. A send before the node's start opens it, and creates Mesh's tables as the node would.</summary>
internal sealed class NodeSenderStore(StoreConnection connection, StorePeers peers, MessageReceivers receivers, NodeContext node)
    : SenderStore
{
    private readonly OfferLimit _offerLimit = new(node.RequestClock);

    public override IStoreProvider Provider => connection.Provider ?? throw new InvalidOperationException(
        "Cannot send durable messages, because this node has no store. Call UsePostgresCluster. In seed mode, set mesh.state.postgres or "
        + "mesh.state.store = sqlite, and also mesh.state.always-open = on if the node has no stateful service.");

    public override MailboxLimits Mailboxes => receivers.Limits;

    public override ValueTask<StateStore> GetAsync(CancellationToken cancellationToken)
    {
        if (connection.IsOpen)
        {
            return new(connection.Store);
        }

        return connection.WaitReason is { } reason
            ? throw Rejected(Reason.StoreUnavailable, $"the node's store is not open: {reason}.")
            : base.GetAsync(cancellationToken);
    }

    public override void CheckReceiver(string service)
    {
        if ((peers.ValidateReceiver(service) ?? peers.ValidateSharedStore(service)) is { } error)
        {
            throw new InvalidOperationException(error);
        }

        if (!peers.IsUnknown(service))
        {
            return;
        }

        if (service == TopicKey.Service)
        {
            node.ThrottledLog.Of(service).TopicsNotOffered();
        }
        else
        {
            node.ThrottledLog.Of(service).ReceiverNotOffered(service);
        }
    }

    public override RunOffer? TryOfferRun(OutgoingMessage message)
    {
        var isJob = message.Kind == WorkKind.Job;
        if (node.IsResetting || receivers.Notices.IsPaced(message) || (!isJob && _offerLimit.HasOverdueOffer)
            || receivers.Local.TryOfferRun(message, node.RequestClock.GetUtcNow()) is not { } offer)
        {
            return null;
        }

        var asNode = offer with { OnCommitted = row => RunAsNode(() => offer.OnCommitted(row)), OnUnknown = () => RunAsNode(offer.OnUnknown) };
        return isJob ? asNode : _offerLimit.Apply(asNode, () => Notify([message]));
    }

    public override Task? QueueNotifications(IReadOnlyList<OutgoingMessage> messages) =>
        node.IsResetting ? null : receivers.Notices.Add(messages); // the reset wakes the receivers when it has resumed the nodes

    protected override async Task<(StateStore Store, Func<Task> Close)> OpenAsync(CancellationToken cancellationToken)
    {
        connection.Identify();
        var shared = await SharedStore.JoinAsync(Provider, mustExist: false, connection.Decorator, node.RequestClock, cancellationToken)
            .ConfigureAwait(false);
        return (shared.Store, shared.LeaveAsync);
    }

    /// <summary>The work that an action starts must not inherit the sender's context or trace.</summary>
    private void RunAsNode(Action action)
    {
        using var tracked = node.Tracker?.Enter();
        WorkPool.Run(static run => ((Action)run!)(), action);
    }
}
