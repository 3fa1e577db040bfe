using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.TypedServices;

/// <summary>
/// Wakes keys for their reminders, and for messages that they were not notified of. One node does it for each service, see
/// <see cref="SweepRules"/>; if two do for a moment, that does no harm.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="node">This node.</param>
/// <param name="services">The services that are stored here.</param>
/// <param name="view">Returns the members of the cluster.</param>
/// <param name="checkMailbox">Wakes a key.</param>
internal sealed class MailSweep(
    NodeStore store, NodeContext node, IReadOnlyList<string> services, Func<MeshView> view, CheckMailbox checkMailbox) : IDisposable
{
    /// <summary>The longest delay of a reminder on an idle system.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>How long to wait after a key has replied that its work is delayed. This bounds the rate of repeated notifications.</summary>
    public static readonly TimeSpan DelayedKeyPause = TimeSpan.FromSeconds(1);

    /// <summary>
    /// After a round of this length the clock has jumped, or the machine was suspended: something may have become due meanwhile.
    /// </summary>
    private static readonly TimeSpan LongRound = TimeSpan.FromSeconds(5);

    private const int RoundsBetweenMail = 4; // a message counts as stranded when two searches have found it

    private readonly CancellationTokenSource _stop = new();

    /// <summary>Begins, once the store is open.</summary>
    public void Start()
    {
        foreach (var service in services)
        {
            WorkPool.Queue(static sweep => _ = sweep.Self.RunAsync(sweep.Service), (Self: this, Service: service), preferLocal: false);
        }
    }

    public void Dispose() => _stop.Cancel(); // it has no timer, and nothing to free

    private async Task RunAsync(string service)
    {
        var (search, began) = (new Search(checkMailbox), node.RequestClock.Monotonic());
        for (var round = 1; !_stop.IsCancellationRequested; round++)
        {
            if (node.RequestClock.Monotonic() - began < LongRound)
            {
                await Task.Delay(Interval, node.RequestClock, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            began = node.RequestClock.Monotonic();
            store.Versions.Observe(service, view());
            store.FailingReminders.RemoveStale(service);
            if (!store.Connection.Sharing.RunsMail(service) || SweepRules.LateFor(service, node.Name, view()) is not { } late)
            {
                continue;
            }

            var isWatch = late > TimeSpan.Zero && !store.SweepTakeovers.IsActive(service);
            if (isWatch && round % (int)(late / Interval) != 0)
            {
                continue;
            }

            try
            {
                var hasWoken = !store.HoldsReminders && await WakeDueAsync(service, search, isWatch ? late : default).ConfigureAwait(false);
                hasWoken |= (isWatch || round % RoundsBetweenMail == 0) && await WakeLeftAsync(service, search).ConfigureAwait(false);
                if (isWatch && hasWoken)
                {
                    store.SweepTakeovers.Begin(service);
                }
            }
            catch (Exception fault) when (!_stop.IsCancellationRequested)
            {
                store.Health.OnNotReached(service, fault.Message);
            }
            catch (Exception)
            {
                // The store is closed.
            }
        }
    }

    /// <summary>Wakes keys with work that is overdue by a given time; returns whether there were any.</summary>
    private async Task<bool> WakeDueAsync(string service, Search search, TimeSpan late)
    {
        var hasFound = false;
        do
        {
            var found = await store.Store.FindDueAsync(service, search.Due, late, _stop.Token).ConfigureAwait(false);
            hasFound |= found.Keys.Count > 0;
            if (!search.Wake(found.Keys))
            {
                return true;
            }

            search.Due = found.Next;
        }
        while (search.Due is not null);
        return hasFound;
    }

    /// <summary>Wakes keys with messages that the previous search already found: their owners are not processing them.</summary>
    private async Task<bool> WakeLeftAsync(string service, Search search)
    {
        var hasFound = false;
        do
        {
            var found = await store.Store.FindMailAsync(service, search.Mail, _stop.Token).ConfigureAwait(false);
            DurableKey[] left = [.. found.Keys.Where(mail => mail.First <= search.NewestBefore).Select(mail => mail.Key)];
            hasFound |= left.Length > 0;
            if (!search.Wake(left))
            {
                return true;
            }

            search.Newest = found.Keys.Select(mail => mail.First).Append(search.Newest).Max();
            search.Mail = found.Next;
        }
        while (search.Mail is not null);
        search.NewestBefore = search.Newest;
        return hasFound;
    }

    /// <summary>The cursors at which the searches for a service continue in the next round.</summary>
    private sealed class Search(CheckMailbox checkMailbox)
    {
        // One for each service, so that a service with a backlog delays neither other services nor messages that were just sent.
        private readonly MailNotices _notices = new(checkMailbox);

        /// <summary>The cursor of the search for due work; null for the start.</summary>
        public DuePlace? Due { get; set; }

        /// <summary>The next key among those with mail; null for the first.</summary>
        public string? Mail { get; set; }

        /// <summary>The newest message that this search has found.</summary>
        public long Newest { get; set; }

        /// <summary>The newest message that the previous search has found.</summary>
        public long NewestBefore { get; set; }

        /// <summary>Wakes keys; false if so many wait that the others have to wait for the next round.</summary>
        public bool Wake(IEnumerable<DurableKey> keys) => keys.All(key => _notices.TryAdd(key, isNewMessage: false));
    }
}
