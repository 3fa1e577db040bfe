using System.Collections.Concurrent;
using System.Collections.Immutable;
using Mesh.Broadcasting;
using Mesh.Membership;
using Mesh.Persistence;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.MailDelivery;

/// <summary>
/// Knows which services subscribe to which topics by their contracts, even while all nodes of a service are down. Thread-safe.
/// </summary>
/// <remarks>
/// Members announce their subscriptions in their roles, and store them before they join. Each node reads the stored subscriptions at its
/// start and every few seconds. Events are therefore distributed from memory, which cannot fail.
/// </remarks>
internal sealed class SubscriberDirectory(StoreConnection connection, StoreHealth health, TimeProvider clock, Func<MeshView> getView)
{
    /// <summary>
    /// How long a subscription outlasts the last node that has it, while others offer its service: that node may be replaced.
    /// </summary>
    public static readonly TimeSpan Lasts = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<Subscription, TimeSpan> _seenAt = new();
    private volatile StoredSubscriptions _stored = StoredSubscriptions.None;
    private volatile Snapshot? _known;

    /// <summary>All subscriptions of services: those of members, and those that are stored.</summary>
    public ImmutableHashSet<Subscription> All => Current.All;

    private Snapshot Current
    {
        get
        {
            var (members, stored) = (getView(), _stored);
            return _known is { } known && ReferenceEquals(known.View, members) && ReferenceEquals(known.Stored, stored)
                ? known
                : _known = CreateSnapshot(members, stored);
        }
    }

    /// <summary>Returns the keys that get the events of a topic's key without subscribing, each once.</summary>
    public DurableKey[] GetReceivers(string topic, string key) =>
        [.. Current.ByContract.GetValueOrDefault(topic, []).Select(one => new DurableKey(one.Service, one.AllKeysTo ?? key)).Distinct()];

    /// <summary>
    /// Whether some node of a service may have a method for a topic's events: false once this node has missed it for <see cref="Lasts"/>.
    /// </summary>
    public bool IsTaken(string topic, string service)
    {
        Subscription[] both = [new(topic, service), new(topic, service, ByRequest: true)];
        return both.Any(All.Contains)
            || Current.ByContract.GetValueOrDefault(topic, []).Any(one => one.Service == service)
            || both.Count(HasEnded) < both.Length; // Count checks both, which starts both lifetimes
    }

    /// <summary>Stores this node's subscriptions and reads those of other nodes, and then repeats that periodically.</summary>
    /// <exception cref="OperationCanceledException">The start was abandoned.</exception>
    public async Task StartAsync(ImmutableArray<Subscription> own, CancellationToken cancellation, CancellationToken stop)
    {
        while (!await TryRefreshAsync(own, cancellation).ConfigureAwait(false))
        {
            await Task.Delay(Interval, clock, cancellation).ConfigureAwait(false);
        }

        WorkPool.Queue(static start => _ = start.Self.RunAsync(start.own, start.stop), (Self: this, own, stop), preferLocal: false);
    }

    /// <summary>Whether an operator has unsubscribed a service, and no node has subscribed it again.</summary>
    public bool IsRetired(string topic, string service) =>
        _stored.Retired.Contains(new(topic, service)) && !All.Contains(new(topic, service)) && !All.Contains(new(topic, service, true));

    /// <summary>Unsubscribes a service that is gone.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task RetireAsync(Subscription gone, CancellationToken cancellationToken) =>
        _stored = await StoredSubscriptions.ChangeAsync(connection.Store, stored => stored.Retire(gone), cancellationToken)
            .ConfigureAwait(false);

    private async Task RunAsync(ImmutableArray<Subscription> own, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await Task.Delay(Interval, clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await TryRefreshAsync(own, stop).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryRefreshAsync(ImmutableArray<Subscription> own, CancellationToken cancellationToken)
    {
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            _known = CreateSnapshot(getView(), _stored);
            _stored = await StoredSubscriptions.ChangeAsync(
                connection.Store,
                stored => (stored with { ByContract = stored.ByContract.Except(stored.ByContract.Where(HasEnded)) }).With(own),
                cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            health.OnNotReached(TopicKey.Service, exception.Message);
            return false;
        }
        catch (Exception)
        {
            return false; // the store is closed
        }
    }

    private bool HasEnded(Subscription one) => clock.Monotonic() - _seenAt.GetOrAdd(one, clock.Monotonic()) >= Lasts;

    private Snapshot CreateSnapshot(MeshView members, StoredSubscriptions stored)
    {
        var present = Subscription.Of(members).ToImmutableHashSet();

        // A service without nodes keeps its subscriptions, because it may still need them when it returns.
        var away = stored.ByContract.Where(one => !members.Members.Any(member => member.Services.Contains(one.Service)));
        foreach (var one in present.Concat(away).Concat(_known is { } before ? Subscription.Of(before.View) : []))
        {
            _seenAt[one] = clock.Monotonic();
        }

        var all = present.Union(stored.ByContract);
        return new(members, stored, all, all.Where(one => !one.ByRequest).GroupBy(one => one.Topic)
            .ToImmutableDictionary(topic => topic.Key, topic => topic.OrderBy(one => one.ToRole(), StringComparer.Ordinal).ToImmutableArray()));
    }

    private sealed record Snapshot(
        MeshView View,
        StoredSubscriptions Stored,
        ImmutableHashSet<Subscription> All,
        ImmutableDictionary<string, ImmutableArray<Subscription>> ByContract);
}
