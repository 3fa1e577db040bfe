using System.Collections.Concurrent;
using System.Collections.Immutable;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Background;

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
    /// How long a subscription remains after its last node has left, while other nodes subscribe the service to the topic in another way.
    /// The node that left may be replaced. A subscription without any method remains until an operator ends it.
    /// </summary>
    private static readonly TimeSpan SubscriptionLifetime = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<Subscription, TimeSpan> _seenAt = new();
    private ImmutableHashSet<Subscription> _foundWaiting = [];
    private StoredSubscriptions _stored = StoredSubscriptions.None;
    private volatile Snapshot? _snapshot;

    /// <summary>All subscriptions of services: the members' subscriptions and the stored subscriptions.</summary>
    public ImmutableHashSet<Subscription> All => Current.All;

    /// <summary>The topics and services whose events wait, because no node has the method.</summary>
    public IEnumerable<Subscription> Waiting => Current.Waiting.Union(Volatile.Read(ref _foundWaiting));

    private StoredSubscriptions Stored => Volatile.Read(ref _stored);

    private Snapshot Current
    {
        get
        {
            var (members, stored) = (getView(), Stored);
            return _snapshot is { } cached && ReferenceEquals(cached.View, members) && ReferenceEquals(cached.Stored, stored)
                ? cached
                : _snapshot = CreateSnapshot(members, stored);
        }
    }

    /// <summary>Returns the keys that get the events of a topic's key without subscribing, without duplicates.</summary>
    public DurableKey[] GetReceivers(string topic, string key) =>
        [.. Current.ByContract.GetValueOrDefault(topic, [])
            .Select(entry => new DurableKey(entry.Service, entry.AllKeysTo ?? key)).Distinct()];

    /// <summary>Notes that an event is stored for a service. If no node has the method, all nodes learn that the events wait.</summary>
    public void OnEventStored(string topic, string service)
    {
        var (method, current) = (new Subscription(topic, service), Current);
        if (!current.Methods.Contains(method) && !current.Waiting.Contains(method))
        {
            ImmutableInterlocked.Update(ref _foundWaiting, static (found, method) => found.Add(method), method);
        }
    }

    /// <summary>Stores this node's subscriptions and reads the subscriptions of other nodes, and then repeats that periodically.</summary>
    /// <exception cref="OperationCanceledException">The start was abandoned.</exception>
    public async Task StartAsync(ImmutableArray<Subscription> own, CancellationToken cancellationToken, CancellationToken stopping)
    {
        while (!await TryRefreshAsync(own, cancellationToken).ConfigureAwait(false))
        {
            await Task.Delay(Interval, clock, cancellationToken).ConfigureAwait(false);
        }

        WorkPool.Queue(
            static start => _ = start.Self.RunAsync(start.own, start.stopping), (Self: this, own, stopping), preferLocal: false);
    }

    /// <summary>Whether an operator has unsubscribed a service, and no node has subscribed it again.</summary>
    public bool IsRetired(string topic, string service) =>
        Stored.Retired.Contains(new(topic, service)) && !All.Contains(new(topic, service)) && !All.Contains(new(topic, service, true));

    /// <summary>Unsubscribes a service that no longer handles a topic.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task RetireAsync(Subscription subscription, CancellationToken cancellationToken)
    {
        await StoredSubscriptions.ChangeAsync(connection.Store, stored => stored.Retire(subscription), cancellationToken).ConfigureAwait(false);

        // The result of that change may already be outdated by another unsubscription.
        ImmutableInterlocked.Update(ref _stored, stored => stored.Retire(subscription));
    }

    private async Task RunAsync(ImmutableArray<Subscription> own, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            await Task.Delay(Interval, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await TryRefreshAsync(own, stopping).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryRefreshAsync(ImmutableArray<Subscription> own, CancellationToken cancellationToken)
    {
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            var found = Volatile.Read(ref _foundWaiting);
            StoredSubscriptions before, refreshed;
            do
            {
                before = Stored;
                var methods = (_snapshot = CreateSnapshot(getView(), before)).Methods;
                refreshed = await StoredSubscriptions.ChangeAsync(
                    connection.Store, stored => Review(stored, methods, found).With(own), cancellationToken).ConfigureAwait(false);
            }
            while (!ReferenceEquals(Interlocked.CompareExchange(ref _stored, refreshed, before), before)); // it may predate an unsubscription

            ImmutableInterlocked.Update(ref _foundWaiting, all => all.Except(found));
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

    /// <summary>Ends the subscriptions that their methods have replaced, and updates the waiting subscriptions.</summary>
    private StoredSubscriptions Review(StoredSubscriptions stored, ImmutableHashSet<Subscription> methods, ImmutableHashSet<Subscription> found) =>
        stored with
        {
            ByContract = stored.ByContract.Except(stored.ByContract.Where(entry => methods.Contains(entry.ToMethod()) && HasEnded(entry))),
            Waiting = stored.Waiting.Union(found).Except(methods).Except(stored.Retired),
        };

    private bool HasEnded(Subscription entry) =>
        clock.Monotonic() - _seenAt.GetOrAdd(entry, clock.Monotonic()) >= SubscriptionLifetime;

    private Snapshot CreateSnapshot(MeshView members, StoredSubscriptions stored)
    {
        var present = Subscription.FromView(members).ToImmutableHashSet();
        var methods = present.Select(entry => entry.ToMethod()).ToImmutableHashSet();
        var withoutMethod = stored.ByContract.Where(entry => !methods.Contains(entry.ToMethod())).ToArray();
        foreach (var entry in present.Concat(withoutMethod).Concat(_snapshot is { } before ? Subscription.FromView(before.View) : []))
        {
            _seenAt[entry] = clock.Monotonic();
        }

        var all = present.Union(stored.ByContract);
        var waiting = stored.Waiting.Except(methods).Union(withoutMethod.Select(entry => entry.ToMethod()));
        return new(members, stored, all, methods, waiting, all.Where(entry => !entry.ByRequest).GroupBy(entry => entry.Topic)
            .ToImmutableDictionary(
                topic => topic.Key, topic => topic.OrderBy(entry => entry.ToRole(), StringComparer.Ordinal).ToImmutableArray()));
    }

    private sealed record Snapshot(
        MeshView View,
        StoredSubscriptions Stored,
        ImmutableHashSet<Subscription> All,
        ImmutableHashSet<Subscription> Methods,
        ImmutableHashSet<Subscription> Waiting,
        ImmutableDictionary<string, ImmutableArray<Subscription>> ByContract);
}
