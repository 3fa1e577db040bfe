using System.Text.Json;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.TypedServices;

/// <summary>Where a node keeps the state of its typed services. Thread-safe.</summary>
/// <param name="options">Which store.</param>
/// <param name="node">The node's name, clock and log.</param>
/// <param name="maxPayloadBytes">The largest payload of a request and of a reply.</param>
/// <param name="view">Returns the members of the cluster.</param>
internal sealed partial class NodeStore(StateOptions options, NodeContext node, int maxPayloadBytes, Func<MeshView> view)
    : ITopicStore, IAsyncDisposable, IDisposable
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan TroubleLasts = TimeSpan.FromSeconds(30); // without requests, recovery would go unnoticed

    private const int MaxUnclaimedReads = 2;

    private SharedStore? _shared;
    private NodeTableWatcher? _nodeTable;
    private NodeTopics? _topics;
    private int _unclaimedReads;
    private volatile Tuple<string, TimeSpan>? _trouble; // why, and since when

    /// <summary>The clock of requests and their deadlines.</summary>
    public TimeProvider Clock => node.RequestClock;

    /// <summary>The deadlines of the requests that wait for the store.</summary>
    public SharedDeadlines Deadlines { get; } = new(node.RequestClock);

    /// <summary>The largest payload of a request and of a reply.</summary>
    public int MaxPayloadBytes => maxPayloadBytes;

    /// <summary>How state and arguments are stored.</summary>
    public JsonSerializerOptions Json { get; init; } = ContractJson.Options;

    /// <summary>Whether a request that has run before gets its stored reply. Only tests switch that off.</summary>
    public bool FindsReplies => node.Safeguards.StoredReplies;

    /// <inheritdoc cref="Safeguards.ReadsAwaitCommits"/>
    public bool ReadsAwaitCommits => node.Safeguards.ReadsAwaitCommits;

    /// <summary>Notifies the receivers of messages. Null only in tests: then messages wait until a key checks its mailbox.</summary>
    public MailNotices? Notices { get; init; }

    /// <summary>Returns the id of this node's cluster, or null before it has one. If this is null, other clusters are not detected.</summary>
    public Func<ClusterId?>? GetClusterId { get; init; }

    /// <summary>Whether other clusters use the store.</summary>
    public StoreSharing Sharing { get; } = new();

    /// <summary>Keeps mailboxes bounded.</summary>
    public MailboxLimits Mailboxes { get; } = new(node.RequestClock);

    /// <summary>What the keys of topics need.</summary>
    public NodeTopics Topics => _topics ?? LazyInitializer.EnsureInitialized(ref _topics, () => new(this, node, view));

    /// <summary>The node's name.</summary>
    public string NodeName => node.Name;

    /// <summary>The node's log.</summary>
    public ThrottledLog Log => node.ThrottledLog;

    /// <summary>Counts the commits.</summary>
    public CommitCounts Commits { get; } = new();

    /// <summary>Why the last try to load or store a key failed; null if it did not, or was long ago.</summary>
    public string? Trouble => _trouble is { } trouble && node.Clock.Monotonic() - trouble.Item2 < TroubleLasts ? trouble.Item1 : null;

    /// <summary>The open store.</summary>
    public StateStore Store => _shared?.Store ?? throw new InvalidOperationException("The store is opened when the node starts.");

    /// <summary>Uses a store that is open: for tests.</summary>
    internal void Use(StateStore store, string? id = null)
    {
        (_shared, Id) = (SharedStore.Of(store), id);
        store.Older.Ask(SeesOlderNodes);
    }

    /// <summary>
    /// Says why no key of a service can get messages, or returns null: also if no node offers the service yet, since messages wait.
    /// </summary>
    public string? MailboxFault(string service) =>
        view().Services.TryGetValue(service, out var known) && known.Members.All(member => !member.StoresStateOf(service))
            ? $"'{service}' can get no messages: its nodes keep nothing of its keys in a store. It needs IState, "
                + "IMessages or IReminders, and mesh.state.postgres or mesh.state.directory."
            : null;

    /// <summary>
    /// Whether a key may be read without a claim; <see cref="EndUnclaimedRead"/> must follow. Not while others do: claims share their
    /// transactions, and take less time when there are many.
    /// </summary>
    public bool TryBeginUnclaimedRead()
    {
        if (Interlocked.Increment(ref _unclaimedReads) <= MaxUnclaimedReads)
        {
            return true;
        }

        EndUnclaimedRead();
        return false;
    }

    /// <summary>Called when it was read.</summary>
    public void EndUnclaimedRead() => Interlocked.Decrement(ref _unclaimedReads);

    /// <summary>Counts a commit, and logs what operators should know of it.</summary>
    public void OnCommitted(string service, in CommitResult result, TimeSpan took, int bytes)
    {
        Commits.Add(service, result.Outcome, took, bytes);
        switch (result.Outcome)
        {
            case CommitOutcome.Committed:
                OnReached();
                break;
            case CommitOutcome.ClaimLost:
                node.ThrottledLog.Of(service).ClaimLost(service);
                break;
            case CommitOutcome.InDoubt:
                node.ThrottledLog.Of(service).CommitInDoubt(service);
                break;
            case CommitOutcome.Unavailable:
                OnNotReached(service, result.Detail ?? "");
                break;
        }
    }

    public void OnReached()
    {
        if (_trouble is not null)
        {
            _trouble = null;
        }
    }

    public void OnNotReached(string service, string why)
    {
        _trouble = new(why, node.Clock.Monotonic());
        node.ThrottledLog.Of(service).StoreNotReached(service, why);
    }

    public async ValueTask DisposeAsync()
    {
        _topics?.Dispose();
        if (Interlocked.Exchange(ref _nodeTable, null) is { } nodeTable)
        {
            await nodeTable.DisposeAsync().ConfigureAwait(false);
        }

        if (Interlocked.Exchange(ref _shared, null) is { } shared)
        {
            shared.Store.Older.Forget(SeesOlderNodes);
            await shared.LeaveAsync().ConfigureAwait(false);
        }

        _place?.Dispose();
    }

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
}
