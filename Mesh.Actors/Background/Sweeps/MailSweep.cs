using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>
/// Wakes keys for their reminders, and for messages that they were not notified of. It also starts the <see cref="AdmissionSweep"/>.
/// One node sweeps each service (see <see cref="SweepRules"/>). If two nodes briefly sweep the same service, keys are only woken twice.
/// </summary>
internal sealed class MailSweep(
    IReadOnlyList<string> services,
    Func<MeshView> getView,
    CheckMailbox checkMailbox,
    NodeContext node,
    KeySettings settings,
    StoreConnection connection,
    StoreHealth health,
    SweepTakeovers takeovers,
    ServiceVersions versions,
    FailingReminders failingReminders,
    NodeWorkers workers,
    AdmissionSweep admissions,
    Suspects suspects) : IDisposable
{
    /// <summary>
    /// The duration of a round that indicates a clock jump or a suspended machine. Work may have become due during such a round.
    /// </summary>
    private static readonly TimeSpan LongRound = TimeSpan.FromSeconds(5);

    private const int RoundsPerMailSearch = 4; // a message counts as stranded when two searches have found it

    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _planning = new();
    private volatile Search[] _searches = [];
    private long _round;

    /// <summary>The services whose expired keys are deleted instead of woken.</summary>
    public Dictionary<string, BulkDeleter> Deleters { get; } = [];

    /// <summary>Recognizes the members that seem dead. Their keys have stand-ins, which must be woken.</summary>
    public Func<MeshMember, bool> IsLost { get; set; } = static _ => false;

    /// <summary>Starts the sweep. The store must be open.</summary>
    public void Start()
    {
        if (services.Count > 0)
        {
            WorkPool.Queue(static sweep => _ = sweep.RunAsync(), this, preferLocal: false);
        }
    }

    /// <summary>Starts an extra round for a test cluster.</summary>
    /// <param name="wakesAllMail">Whether the round wakes every receiver, as after a move of keys. That would hide a missing notification.</param>
    public void SweepNow(bool wakesAllMail)
    {
        lock (_planning)
        {
            Array.ForEach(wakesAllMail ? _searches : [], search => search.Owners = null);
        }

        workers.StartRound(isForTest: true);
        _ = StartRoundAsync(node.RequestClock.Monotonic());
    }

    public void Dispose() => _stop.Cancel(); // the source has no timer, so there is nothing to free

    private async Task RunAsync()
    {
        var pacing = new NoticePacing(getView);
        _searches = [.. services.Select(service => new Search(service, checkMailbox, () => pacing.FindLimit(service)))];
        var startedAt = node.RequestClock.Monotonic();
        while (!_stop.IsCancellationRequested)
        {
            if (node.RequestClock.Monotonic() - startedAt < LongRound)
            {
                await Task.Delay(MailRules.SweepInterval, node.RequestClock, _stop.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            startedAt = node.RequestClock.Monotonic();
            foreach (var service in services)
            {
                versions.Observe(service, getView());
                failingReminders.RemoveStale(service);
            }

            suspects.ReleaseProven();
            suspects.EndRecoveryIfQuiet();
            suspects.Pace.Observe();
            Interlocked.Increment(ref _round);
            workers.StartRound(isForTest: false);
            _ = StartRoundAsync(startedAt);
        }
    }

    /// <summary>
    /// Starts the searches of one round. Does not wait for them, so that a service with a backlog does not delay the other services.
    /// </summary>
    private async Task StartRoundAsync(TimeSpan startedAt)
    {
        Plan[] plans;
        lock (_planning)
        {
            plans = [.. _searches.Where(search => !search.IsRunning).Select(CreatePlan).OfType<Plan>()];
            Array.ForEach(plans, plan => plan.Search.IsRunning = true);
        }

        // Only this method waits for the task. .NET would resume further waiters on the thread pool, which a simulation cannot control.
        var work = FindServicesWithWorkAsync(plans);
        await ((Task)work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var plan in plans)
        {
            _ = SweepAsync(plan, work, startedAt);
        }
    }

    /// <summary>Returns what this node searches for in a round; null if it leaves the service to other nodes.</summary>
    private Plan? CreatePlan(Search search)
    {
        var (service, previousRound, round) = (search.Service, search.Round, Interlocked.Read(ref _round));
        search.Round = round;
        if (!connection.Sharing.RunsMail(service) || SweepRules.GetMinOverdue(service, node.Name, getView(), IsLost) is not { } minOverdue)
        {
            search.Owners = null;
            return null;
        }

        if (connection.Pauses.HoldsMail(service))
        {
            search.Owners = null;
            return minOverdue == TimeSpan.Zero ? new(search, minOverdue, IncludesMail: false) { IsPaused = true } : null;
        }

        // After a start, a crash or a move of keys, all waiting messages may be stranded, so the sweep does not wait for a second search.
        if (minOverdue == TimeSpan.Zero && DescribeOwners(service) is var owners && owners != search.Owners)
        {
            (search.Owners, search.Mail, search.NewestBefore) = (owners, null, long.MaxValue);
            search.Tail = (0, search.Tail.Seen); // the newest messages include grants whose notifications went to a dead node
            return new(search, TimeSpan.Zero, IncludesMail: true);
        }

        if (minOverdue == TimeSpan.Zero || takeovers.IsActive(service))
        {
            // A search that has stopped at a full queue continues at once, so that the size of the queue does not limit the rate.
            var continues = search is { Mail: not null, IsPaced: false };
            return new(search, TimeSpan.Zero, IncludesMail: continues || IsDue(RoundsPerMailSearch));
        }

        return IsDue((int)(minOverdue / MailRules.SweepInterval)) ? new(search, minOverdue, IncludesMail: true) : null;

        // A slow search skips rounds, and could otherwise miss every multiple of the period.
        bool IsDue(int period) => round / period > previousRound / period;
    }

    private (long RingVersion, int Reachable)? DescribeOwners(string service) => getView().Services.TryGetValue(service, out var offered)
        ? (offered.RingVersion, offered.Members.Count(member => member.Reachable && !IsLost(member)))
        : null;

    /// <summary>Checks all services together, so that the load of an idle node does not grow with the number of services.</summary>
    private async Task<ServicesWithWork> FindServicesWithWorkAsync(Plan[] plans)
    {
        string[] forDue = [.. plans.Select(plan => plan.Search.Service)];
        string[] forMail = [.. plans.Where(plan => plan.IncludesMail).Select(plan => plan.Search.Service)];
        return new(
            forDue.Length == 0 ? [] : await connection.Store.FindServicesWithDueWorkAsync(forDue, _stop.Token).ConfigureAwait(false),
            forMail.Length == 0 ? [] : await connection.Store.FindServicesWithMailAsync(forMail, _stop.Token).ConfigureAwait(false));
    }

    private async Task SweepAsync(Plan plan, Task<ServicesWithWork> work, TimeSpan startedAt)
    {
        var search = plan.Search;
        try
        {
            await WakeAsync(plan, await work.ConfigureAwait(false)).ConfigureAwait(false);
            while (node.RequestClock.Monotonic() - startedAt >= LongRound && CreatePlan(search) is { } next)
            {
                startedAt = node.RequestClock.Monotonic();
                await WakeAsync(next, await FindServicesWithWorkAsync([next]).ConfigureAwait(false)).ConfigureAwait(false);
            }
        }
        catch (Exception exception) when (!_stop.IsCancellationRequested)
        {
            health.OnNotReached(search.Service, exception.Message);
        }
        catch (Exception)
        {
            // The store is closed.
        }
        finally
        {
            search.IsRunning = false;
        }
    }

    private async Task WakeAsync(Plan plan, ServicesWithWork work)
    {
        var (search, hasWoken) = (plan.Search, false);
        if (work.Due.Contains(search.Service))
        {
            search.WakeDue(await admissions.RunAsync(search.Service, _stop.Token).ConfigureAwait(false));
        }

        if (plan.IsPaused)
        {
            return;
        }

        if (work.Due.Contains(search.Service) && !settings.HoldsReminders)
        {
            hasWoken = await WakeDueAsync(search, plan.MinOverdue).ConfigureAwait(false);
        }
        else
        {
            search.Due = null;
        }

        if (work.Mail.Contains(search.Service))
        {
            if (plan.MinOverdue == TimeSpan.Zero || !search.IsPaced || await IsBacklogStuckAsync(search).ConfigureAwait(false))
            {
                hasWoken |= await WakeStrandedAsync(search).ConfigureAwait(false);
            }
        }
        else if (plan.IncludesMail)
        {
            (search.Mail, search.NewestBefore) = (null, search.Newest);
        }

        if (search.HasPacedBacklog)
        {
            await WakeNewestAsync(search).ConfigureAwait(false);
        }

        if (hasWoken && plan.MinOverdue > TimeSpan.Zero)
        {
            takeovers.Begin(search.Service);
        }
    }

    /// <summary>Wakes keys with work that is overdue by a given time; returns whether there were any.</summary>
    private async Task<bool> WakeDueAsync(Search search, TimeSpan minOverdue)
    {
        var (hasFound, skipsJobs) = (false, workers.RunJobsOf(search.Service));
        do
        {
            var found = await connection.Store.FindDueAsync(search.Service, search.Due, minOverdue, _stop.Token, skipsJobs).ConfigureAwait(false);
            hasFound |= found.Keys.Count > 0;
            var keys = Deleters.TryGetValue(search.Service, out var deleter)
                ? await deleter.DeleteExpiredAsync(found.Keys).ConfigureAwait(false)
                : found.Keys;
            if (!search.WakeDue(keys))
            {
                return true;
            }

            search.Due = found.Next;
        }
        while (search.Due is not null);
        return hasFound;
    }

    /// <summary>Returns whether a watching node must take over the stranded messages of a paced workflow.</summary>
    private async Task<bool> IsBacklogStuckAsync(Search search)
    {
        var found = await connection.Store.FindMailAsync(search.Service, null, _stop.Token).ConfigureAwait(false);
        search.NewestBefore = search.Watch.Newest;
        return search.Watch.IsStuck([.. found.Keys.Select(mail => mail.First)]);
    }

    /// <summary>Wakes keys with messages that the previous search already found: their owners are not processing them.</summary>
    private async Task<bool> WakeStrandedAsync(Search search)
    {
        var (hasFound, skipsJobs) = (false, workers.RunJobsOf(search.Service));
        do
        {
            var found = await connection.Store.FindMailAsync(search.Service, search.Mail, _stop.Token, skipsJobs).ConfigureAwait(false);
            DurableKey[] stranded = [.. found.Keys.Where(mail => mail.First <= search.NewestBefore).Select(mail => mail.Key)];
            hasFound |= stranded.Length > 0;
            if (!search.WakeStranded(stranded))
            {
                return true;
            }

            search.Newest = found.Keys.Select(mail => mail.First).Append(search.Newest).Max();
            search.Mail = found.Next;
        }
        while (search.Mail is not null);
        search.NewestBefore = search.Mail is null ? search.Newest : search.NewestBefore;
        return hasFound;
    }

    /// <summary>
    /// Wakes the receivers of the newest messages that the previous round already found. A start that was sent after a flood, and without
    /// a notification, would otherwise wait until the search by key has reached it.
    /// </summary>
    private async Task WakeNewestAsync(Search search)
    {
        var (woken, seen) = search.Tail;
        var found = await connection.Store.FindNewestMailAsync(search.Service, woken, _stop.Token).ConfigureAwait(false);
        search.WakeNewest(found.Where(mail => mail.First <= seen).Select(mail => mail.Key));
        search.Tail = (seen, found.Select(mail => mail.First).Append(seen).Max());
    }

    /// <summary>What one round does for one service.</summary>
    /// <param name="Search">The service and its cursors.</param>
    /// <param name="MinOverdue">How overdue work must be. It is above zero on a node that only watches the node that sweeps.</param>
    /// <param name="IncludesMail">Whether the round also searches for stranded messages.</param>
    private sealed record Plan(Search Search, TimeSpan MinOverdue, bool IncludesMail)
    {
        /// <summary>Whether the round wakes no key. Cancellations still apply during a pause.</summary>
        public bool IsPaused { get; init; }
    }

    private sealed record ServicesWithWork(IReadOnlyList<string> Due, IReadOnlyList<string> Mail);

    /// <summary>The cursors at which the searches for a service continue in the next round.</summary>
    private sealed class Search(string service, CheckMailbox checkMailbox, Func<int?> findPacedLimit)
    {
        // Each service has its own queue, so that a backlog delays neither other services nor messages that were just sent.
        private readonly NoticeLane _notices = new(checkMailbox, findPacedLimit);

        // A paced workflow has two further queues, so that its timers and its newest messages do not wait behind a flood of starts.
        private readonly NoticeLane _backlog = new(checkMailbox, findPacedLimit);
        private readonly NoticeLane _newest = new(checkMailbox, findPacedLimit);
        private volatile bool _isRunning;

        public string Service => service;

        /// <summary>Whether the service's latest round is running. The service skips further rounds meanwhile.</summary>
        public bool IsRunning
        {
            get => _isRunning;
            set => _isRunning = value;
        }

        /// <summary>The last round that the service did not skip.</summary>
        public long Round { get; set; }

        /// <summary>The service's nodes at this node's last search; null if this node has not been searching.</summary>
        public (long RingVersion, int Reachable)? Owners { get; set; }

        /// <summary>The cursor of the search for due work; null for the start.</summary>
        public DuePlace? Due { get; set; }

        /// <summary>The cursor of the search for keys with mail; null for the start.</summary>
        public string? Mail { get; set; }

        /// <summary>The newest message that this search has found.</summary>
        public long Newest { get; set; }

        /// <summary>The newest message that the previous search has found.</summary>
        public long NewestBefore { get; set; }

        /// <summary>The highest message numbers that the searches for the newest messages have woken, and have found.</summary>
        public (long Woken, long Seen) Tail { get; set; }

        public BacklogWatch Watch { get; } = new();

        public bool IsPaced => findPacedLimit() is not null;

        /// <summary>Whether stranded messages of a paced workflow wait for their notifications.</summary>
        public bool HasPacedBacklog => _backlog.Waiting > 0;

        /// <summary>Wakes keys. Returns false if the queue is full, so that the remaining keys wait for the next round.</summary>
        public bool WakeDue(IEnumerable<DurableKey> keys) => Wake(_notices, keys);

        /// <inheritdoc cref="WakeDue"/>
        public bool WakeStranded(IEnumerable<DurableKey> keys) => Wake(IsPaced ? _backlog : _notices, keys);

        public void WakeNewest(IEnumerable<DurableKey> keys) => _ = _newest.Add(keys);

        private static bool Wake(NoticeLane lane, IEnumerable<DurableKey> keys) => keys.All(key => lane.TryAdd(key, isNewMessage: false));
    }
}
