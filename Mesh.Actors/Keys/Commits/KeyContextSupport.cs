using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>The components of a node that <see cref="DurableKeyContext{TState}"/> uses. The context keeps this object private.</summary>
/// <remarks>A node can have millions of active keys, so each key holds one reference instead of one for each component.</remarks>
internal sealed class KeyContextSupport(
    NodeContext node,
    KeySettings settings,
    StoreConnection connection,
    StoreHealth health,
    StorePeers peers,
    WorkingCopySupport workingCopies,
    MessageReceivers receivers,
    FailingReminders failingReminders)
{
    public NodeContext Node => node;

    public KeySettings Settings => settings;

    public StoreConnection Connection => connection;

    public StoreHealth Health => health;

    public StorePeers Peers => peers;

    public WorkingCopySupport WorkingCopies => workingCopies;

    public MessageReceivers Receivers => receivers;

    public FailingReminders FailingReminders => failingReminders;

    public SharedDeadlines Deadlines { get; } = new(node.RequestClock);
}
