using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Registers the indexes of one service, and fills in the keys that no commit has indexed. Thread-safe.</summary>
/// <remarks>
/// Every node that offers the service has a builder, and any number of them can work at the same time without harm. A builder that finds
/// that another builder has moved the scan position backs off, so one node does most of the work.
/// </remarks>
internal sealed class IndexBuilder(
    string service, StateIndexes indexes, ActiveIndexes activeIndexes, StoreConnection connection, TimeProvider clock, ThrottledLog log)
{
    private const int BatchSize = 500;
    private const int MaxLockedAttempts = 50;

    private static readonly TimeSpan LockedPause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan BlockedPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan IdlePause = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RegistrationInterval = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<long, string> _backlogPositions = []; // lets the builder pass keys that it cannot read
    private Task<Progress> _step = Task.FromResult(Progress.Complete);
    private TimeSpan? _registeredAt;
    private ITimer? _timer;
    private long _indexedKeys;
    private volatile IReadOnlyList<IndexStatus> _statuses = [];

    private enum Progress
    {
        /// <summary>Every index is complete.</summary>
        Complete,

        /// <summary>There is work that this node cannot do now.</summary>
        Blocked,

        Advanced,
    }

    /// <summary>The number of keys that this node has indexed in the background.</summary>
    public long IndexedKeys => Interlocked.Read(ref _indexedKeys);

    /// <summary>The status of the service's indexes when this node last checked.</summary>
    public IReadOnlyList<IndexStatus> Statuses => _statuses;

    public EnumIndexCheck EnumCheck { get; } = new(service, indexes, activeIndexes, clock, log);

    private IIndexTables Tables => connection.Store.Indexes.Tables;

    /// <summary>Starts working in the background. Also needed for a service without indexes, whose former indexes must be dropped.</summary>
    public void Start(CancellationToken stopping)
    {
        _timer = clock.CreateTimer(state => _ = StepAsync(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        stopping.UnsafeRegister(_ => Interlocked.Exchange(ref _timer, null)?.Dispose(), null);
        _timer?.Change(indexes.Members.IsEmpty ? RegistrationInterval : ShortestPause, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Does a bounded amount of work now, or joins the step that is in progress. Never throws.</summary>
    public Task StepAsync()
    {
        Task<Task<Progress>> start;
        Task<Progress> step;
        lock (_lock)
        {
            if (!_step.IsCompleted)
            {
                return _step;
            }

            start = new(RunStepAsync);
            step = _step = start.Unwrap();
        }

        start.RunSynchronously(TaskScheduler.Default); // not under the lock
        return step;
    }

    private async Task<Progress> RunStepAsync()
    {
        var (startedAt, progress) = (clock.Monotonic(), Progress.Blocked);
        try
        {
            progress = await connection.Store.Maintenance.RunAsync(MaintenanceTasks.IndexBuild, BuildAsync, service).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // The job monitor reports a build that keeps failing. The store may also have been closed.
        }

        // Pausing for as long as the step took leaves at least half of one connection's time to requests.
        var pause = progress switch
        {
            Progress.Advanced => clock.Monotonic() - startedAt + ShortestPause,
            Progress.Blocked => BlockedPause,
            _ => indexes.Members.IsEmpty ? RegistrationInterval : IdlePause,
        };
        Volatile.Read(ref _timer)?.Change(pause, Timeout.InfiniteTimeSpan);
        return progress;
    }

    private async Task<Progress> BuildAsync()
    {
        if (connection.Store.CollectionTablesError is not null)
        {
            return Progress.Complete; // only a service without indexes starts on such a store
        }

        var statuses = await ListAsync().ConfigureAwait(false);
        if (statuses.Count < indexes.Members.Length || _registeredAt is null || clock.Monotonic() - _registeredAt >= RegistrationInterval)
        {
            var definitions = indexes.Members.Select(member => activeIndexes.Get(service, member)).ToArray();
            await Tables.RegisterAsync(service, definitions, clock.GetUtcNow()).ConfigureAwait(false);
            _registeredAt = clock.Monotonic();
            statuses = await ListAsync().ConfigureAwait(false);
        }

        var progress = Progress.Complete;
        foreach (var index in statuses.Where(index => !index.IsComplete))
        {
            var hasAdvanced = await (index.ScanPosition is null ? DrainBacklogAsync(index) : ScanAsync(index)).ConfigureAwait(false);
            progress = hasAdvanced || progress == Progress.Advanced ? Progress.Advanced : Progress.Blocked;
        }

        // A check at startup starts a rebuild before the first query, and keeps this version's values out of the former index.
        foreach (var index in statuses.Where(index => index.IsComplete && !EnumCheck.HasPassed(index)))
        {
            if (!await EnumCheck.RunAsync(GetMember(index), index, ReadSampleAsync).ConfigureAwait(false))
            {
                progress = Progress.Advanced;
            }
        }

        return progress;
    }

    private Task<KeyPage?> ReadSampleAsync(KeyQuery query, int limit, int maxBytes) =>
        Tables.QueryAsync(new(query, query.Conditions[0]), limit, maxBytes);

    private IndexedMember GetMember(IndexStatus index) =>
        indexes.Members.Single(member => member.Definition == index.Definition || member.Replacement == index.Definition);

    private async Task<IReadOnlyList<IndexStatus>> ListAsync()
    {
        var all = await Tables.ListAsync(service).ConfigureAwait(false);
        foreach (var member in indexes.Members.Where(member => all.Any(index => index.Definition == member.Replacement)))
        {
            activeIndexes.Replace(service, member); // another node of this version has found the shared index outdated
        }

        return _statuses =
            [.. all.Where(index => indexes.Members.Any(member => activeIndexes.Get(service, member) == index.Definition))];
    }

    private async Task<bool> ScanAsync(IndexStatus index)
    {
        var sources = await Tables.ReadSourcesAsync(index, index.ScanPosition!, BatchSize).ConfigureAwait(false);
        if (!await TryWriteAsync(index, Compute(index, sources)).ConfigureAwait(false)
            || !await Tables.AdvanceAsync(index, sources is [.., var last] ? TextRange.GetSuccessor(last.Key) : null).ConfigureAwait(false))
        {
            return false;
        }

        if (index.ScanPosition!.Length == 0 && sources.Count > 0)
        {
            log.Of($"{service} {index.Id} started").IndexBuildStarted(index.Definition.Member, service);
        }
        else if (index.ScanPosition.Length > 0 && sources.Count == 0)
        {
            log.Of($"{service} {index.Id} scanned").IndexScanned(service, index.Definition.Member);
        }

        return true;
    }

    private async Task<bool> DrainBacklogAsync(IndexStatus index)
    {
        _backlogPositions.Remove(index.Id, out var position);
        var sources = await Tables.ReadSourcesAsync(index, position ?? "", BatchSize).ConfigureAwait(false);
        if (sources.Count == 0 && position is not null)
        {
            sources = await Tables.ReadSourcesAsync(index, "", BatchSize).ConfigureAwait(false);
        }

        if (sources is [.., var last])
        {
            _backlogPositions[index.Id] = TextRange.GetSuccessor(last.Key);
        }

        var results = Compute(index, sources);
        return await TryWriteAsync(index, results).ConfigureAwait(false) && results.Any(result => result.Value is not null);
    }

    /// <summary>Writes index values. Returns false if some keys were locked by commits during every attempt.</summary>
    private async Task<bool> TryWriteAsync(IndexStatus index, IndexResult[] computed)
    {
        IReadOnlyList<IndexResult> results = computed;
        for (var attempt = 0; results.Count > 0 && attempt < MaxLockedAttempts; attempt++)
        {
            if (attempt > 0)
            {
                await Task.Delay(LockedPause, clock).ConfigureAwait(false);
            }

            var locked = await Tables.WriteAsync(index, results).ConfigureAwait(false);
            Interlocked.Add(ref _indexedKeys, results.Except(locked).Count(result => result.Value is not null));
            results = locked;
        }

        return results.Count == 0;
    }

    private IndexResult[] Compute(IndexStatus index, IReadOnlyList<IndexSource> sources)
    {
        var member = GetMember(index);
        return [.. sources.Select(source => new IndexResult(source, ComputeValue(source)))];

        byte[]? ComputeValue(IndexSource source)
        {
            try
            {
                return member.GetValue(indexes.ReadState(source.State, member));
            }
            catch (Exception exception) when (!LackOfMemory.Caused(exception)) // constructors and getters may throw anything
            {
                log.Of($"{service} {index.Id} unreadable").KeyNotIndexed(source.Key, service, member.Name, exception.Message);
                return null;
            }
        }
    }
}
