using System.Text.Json;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.TypedServices;

/// <summary>Holds the components and settings that all stateful keys of a node share. Thread-safe.</summary>
internal sealed class NodeStore : ITopicStore, IAsyncDisposable, IDisposable
{
    private readonly NodeContext _node;
    private readonly Func<MeshView> _getView;
    private NodeTopics? _topics;
    private OutboxSettings? _outbox;

    /// <param name="connection">The store. This object disposes it.</param>
    /// <param name="node">The node's name, clock and log.</param>
    /// <param name="maxPayloadBytes">The largest payload of a request and of a reply.</param>
    /// <param name="getView">Returns the members of the cluster.</param>
    /// <param name="trustsLease">See <see cref="IStateAuthority.TrustsLease"/>.</param>
    public NodeStore(StoreConnection connection, NodeContext node, int maxPayloadBytes, Func<MeshView> getView, bool trustsLease = true)
    {
        (_node, _getView) = (node, getView);
        Connection = connection;
        MaxPayloadBytes = maxPayloadBytes;
        Health = new(connection, node);
        Authority = trustsLease ? new LeaseAuthority(connection) : new DatabaseAuthority(connection, Health, node);
        Peers = new(connection, node, getView);
        Versions = new(node, getView);
        SweepTakeovers = new(node);
        FailingReminders = new(node);
        Deadlines = new(node.RequestClock);
        Mailboxes = new(node.RequestClock);
        Suspects = new(node.RequestClock, node.Log);
        ParkGrace = new(node.RequestClock);
        ConnectionBudget = new(poolSize => BackgroundConnections ?? ConnectionBudget.GetDefaultLimit(
            poolSize,
            connection.IsOpen ? Store.ApplicationTables?.ServerConnections : null,
            getView().Members.Count(static member => member.KnowsKeyMetadata))); // the role of nodes with stored services
    }

    /// <summary>Creates the components for a store that no other cluster uses.</summary>
    public NodeStore(StateOptions options, NodeContext node, int maxPayloadBytes, Func<MeshView> getView, bool trustsLease = true)
        : this(new StoreConnection(options, node, getView), node, maxPayloadBytes, getView, trustsLease)
    {
    }

    public StoreConnection Connection { get; }

    public StoreHealth Health { get; }

    public IStateAuthority Authority { get; }

    public StorePeers Peers { get; }

    public ServiceVersions Versions { get; }

    public SweepTakeovers SweepTakeovers { get; }

    public FailingReminders FailingReminders { get; }

    public LocalReceivers Receivers { get; } = new();

    public SendCounts Sends { get; } = new();

    public UnclaimedReads UnclaimedReads { get; } = new();

    public ActiveIndexes ActiveIndexes { get; } = new();

    /// <summary>The deadlines of the requests that wait for the store.</summary>
    public SharedDeadlines Deadlines { get; }

    /// <summary>Keeps mailboxes bounded.</summary>
    public MailboxLimits Mailboxes { get; }

    /// <summary>The calls that may have crashed a process.</summary>
    public Suspects Suspects { get; }

    public ParkGrace ParkGrace { get; }

    /// <summary>Limits the background work that uses the application's connections.</summary>
    public ConnectionBudget ConnectionBudget { get; }

    public SharedConnections SharedConnections { get; } = new();

    /// <summary>The value of <c>mesh.state.crash-limit</c>.</summary>
    public int CrashLimit { get; init; } = MailRules.DefaultCrashLimit;

    /// <summary>The value of <c>mesh.state.background-connections</c>; null for auto.</summary>
    public int? BackgroundConnections { private get; init; }

    /// <inheritdoc/>
    public NodeTopics Topics => _topics ?? LazyInitializer.EnsureInitialized(
        ref _topics, () => new(this, _node, _getView) { Counts = TopicCounts, Transient = TransientEvents });

    /// <inheritdoc cref="NodeTopics.Counts"/>
    public TopicCounts TopicCounts { private get; init; } = new();

    /// <inheritdoc cref="NodeTopics.Transient"/>
    public TransientPublisher? TransientEvents { get; init; }

    public OutboxSettings Outbox => _outbox ??= new(MaxPayloadBytes, Peers.ValidateReceiver, Json, GetSendFilters, Log)
    {
        EventTypes = EventTypes,
        IsTransient = topic => TransientEvents?.Topics.IsDeclared(topic) == true,
    };

    /// <summary>Notifies the receivers of messages. Null only in tests: then messages wait until a key checks its mailbox.</summary>
    public MailNotices? Notices { get; init; }

    /// <summary>Reports state that has unknown members or is large; null only in tests.</summary>
    public StateWarnings? Warnings { get; init; }

    /// <summary>Reports entries and stored replies that do not match their types; null only in tests.</summary>
    public StoredValueCheck? StoredValues { get; init; }

    /// <summary>Checks published events against the types that this node's subscribers take; null only in tests.</summary>
    public EventTypeCheck? EventTypes { get; init; }

    /// <summary>Returns the node's send filters, which are created after this object; null only in tests.</summary>
    public Func<IMeshSendFilter[]>? GetSendFilters { get; init; }

    /// <summary>How state and arguments are stored.</summary>
    public JsonSerializerOptions Json { get; init; } = ContractJson.Options;

    /// <summary>Whether reminders and failed messages are held back, so that an operator can inspect them after a restore.</summary>
    public bool HoldsReminders { get; init; }

    /// <inheritdoc/>
    public int MaxPayloadBytes { get; }

    /// <inheritdoc/>
    public StateStore Store => Connection.Store;

    /// <inheritdoc/>
    public TimeProvider Clock => _node.RequestClock;

    /// <inheritdoc/>
    public ThrottledLog Log => _node.ThrottledLog;

    public string NodeName => _node.Name;

    public Safeguards Safeguards => _node.Safeguards;

    /// <summary>Applies <see cref="MailRules.ChooseStep"/>. Suspects run alone while a member would park them after two crashes.</summary>
    public MailStep ChooseStep(string service, int failures, int unknownEnds, MailRetries retries)
    {
        var step = MailRules.ChooseStep(failures, unknownEnds, retries, CrashLimit);
        var mustRunAlone = step == MailStep.RunAsSuspect
            && _getView().Services.TryGetValue(service, out var offered) && !offered.Members.All(member => member.RunsSuspectsTogether);
        return mustRunAlone ? MailStep.RunAlone : step;
    }

    string? ITopicStore.ValidateReceiver(string service) => Peers.ValidateReceiver(service);

    void ITopicStore.OnNotReached(string service, string reason) => Health.OnNotReached(service, reason);

    public async ValueTask DisposeAsync()
    {
        _topics?.Dispose();
        await Connection.DisposeAsync().ConfigureAwait(false);
    }

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
}
