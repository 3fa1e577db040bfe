using System.Collections.Concurrent;
using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>
/// Knows which services take the events of which topics by their contracts, also while all their nodes are away. Thread-safe.
/// </summary>
/// <remarks>
/// Members say it in their roles. A node also stores it before it joins, and each node reads that at its start and every few seconds. So
/// events can be fanned out from memory, which can't fail.
/// </remarks>
internal sealed class SubscriberDirectory(ITopicStore store, TimeProvider clock, Func<MeshView> view)
{
    /// <summary>
    /// How long a subscription outlasts the last node that has it, while others offer its service: that node may be replaced.
    /// </summary>
    public static readonly TimeSpan Lasts = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<Subscription, TimeSpan> _seenAt = new();
    private volatile StoredSubscriptions _stored = StoredSubscriptions.None;
    private volatile Known? _known;

    /// <summary>All subscriptions of services: those of members, and those that are stored.</summary>
    public ImmutableHashSet<Subscription> All => Current.All;

    private Known Current
    {
        get
        {
            var (members, stored) = (view(), _stored);
            return _known is { } known && ReferenceEquals(known.View, members) && ReferenceEquals(known.Stored, stored)
                ? known
                : _known = See(members, stored);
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
            || both.Count(HasEnded) < both.Length; // asks of both, so that both begin their time
    }

    /// <summary>Stores this node's subscriptions and reads those of others, now and from now on.</summary>
    /// <exception cref="OperationCanceledException">The start was abandoned.</exception>
    public async Task StartAsync(ImmutableArray<Subscription> own, CancellationToken cancellation, CancellationToken stop)
    {
        while (!await TryRefreshAsync(own, cancellation).ConfigureAwait(false))
        {
            await Task.Delay(Interval, store.Clock, cancellation).ConfigureAwait(false);
        }

        WorkPool.Queue(static start => _ = start.Self.RunAsync(start.own, start.stop), (Self: this, own, stop), preferLocal: false);
    }

    /// <summary>Whether an operator has unsubscribed a service, and it is not back.</summary>
    public bool IsRetired(string topic, string service) =>
        _stored.Retired.Contains(new(topic, service)) && !All.Contains(new(topic, service)) && !All.Contains(new(topic, service, true));

    /// <summary>Unsubscribes a service that is gone.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task RetireAsync(Subscription gone, CancellationToken giveUp) => _stored = await StoredSubscriptions.ChangeAsync(
        store.Store, stored => stored.Retire(gone), giveUp).ConfigureAwait(false);

    private async Task RunAsync(ImmutableArray<Subscription> own, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await Task.Delay(Interval, store.Clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await TryRefreshAsync(own, stop).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryRefreshAsync(ImmutableArray<Subscription> own, CancellationToken giveUp)
    {
        try
        {
            giveUp.ThrowIfCancellationRequested();
            _known = See(view(), _stored);
            _stored = await StoredSubscriptions.ChangeAsync(
                store.Store,
                stored => (stored with { ByContract = stored.ByContract.Except(stored.ByContract.Where(HasEnded)) }).With(own),
                giveUp).ConfigureAwait(false);
            return true;
        }
        catch (Exception fault) when (!giveUp.IsCancellationRequested)
        {
            store.OnNotReached(TopicKey.Service, fault.Message);
            return false;
        }
        catch (Exception)
        {
            return false; // the store is closed
        }
    }

    private bool HasEnded(Subscription one) => clock.Monotonic() - _seenAt.GetOrAdd(one, clock.Monotonic()) >= Lasts;

    private Known See(MeshView members, StoredSubscriptions stored)
    {
        var present = Subscription.Of(members).ToImmutableHashSet();

        // Nobody knows what a service without nodes will be when it is back.
        var away = stored.ByContract.Where(one => !members.Members.Any(member => member.Services.Contains(one.Service)));
        foreach (var one in present.Concat(away).Concat(_known is { } before ? Subscription.Of(before.View) : []))
        {
            _seenAt[one] = clock.Monotonic();
        }

        var all = present.Union(stored.ByContract);
        return new(members, stored, all, all.Where(one => !one.ByRequest).GroupBy(one => one.Topic)
            .ToImmutableDictionary(topic => topic.Key, topic => topic.OrderBy(one => one.ToRole(), StringComparer.Ordinal).ToImmutableArray()));
    }

    private sealed record Known(
        MeshView View,
        StoredSubscriptions Stored,
        ImmutableHashSet<Subscription> All,
        ImmutableDictionary<string, ImmutableArray<Subscription>> ByContract);
}
