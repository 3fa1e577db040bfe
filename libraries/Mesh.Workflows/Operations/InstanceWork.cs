using System.Runtime.CompilerServices;
using Mesh.Administration;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Workflows;

/// <inheritdoc/>
internal sealed class InstanceWork(IEnumerable<WorkflowEngine> engines, WorkflowOperations operations, WorkStore store) : IInstanceWork
{
    /// <summary>The number of waiting instances that a count reads, to find out whether release 1.6 has indexed some of them.</summary>
    private const int SampleSize = 50;

    private static readonly (BackgroundState State, InstanceRange Range)[] Ranges =
    [
        (BackgroundState.Scheduled, new(WaitPlace.Sleeping)),
        (BackgroundState.Queued, new(WaitPlace.Worker, IsQueue: true)),
        (BackgroundState.Queued, new(WaitPlace.AnyLimit, IsQueue: true)),
        (BackgroundState.Waiting, new(WaitPlace.Scheduled)),
        (BackgroundState.Waiting, new(WaitPlace.Calling)),
        (BackgroundState.Retrying, new(WaitPlace.Retrying)),
        (BackgroundState.Failed, new(Place: null)),
        (BackgroundState.Failed, new(WaitPlace.Blocked)),
        (BackgroundState.Failed, new(WaitPlace.TimedOut)),
        (BackgroundState.Failed, new(WaitPlace.KeptTimedOut)),
    ];

    public IReadOnlyList<string> Workflows { get; } = operations.Services;

    public IReadOnlyList<string> Limits { get; } = operations.Limits;

    public IEnumerable<RunningWork> ListRunning()
    {
        foreach (var engine in engines)
        {
            var (now, monotonic) = (engine.Clock.GetUtcNow(), engine.Clock.Monotonic());
            foreach (var attempt in engine.Steps.Running)
            {
                var since = now - (monotonic - attempt.Worker.ReservedAt);
                yield return new(
                    engine.Definition.Service, attempt.Origin.Key, attempt.Name, since, Number: null,
                    IsStep: true, attempt.Body.Options.Limit);
            }
        }
    }

    public async Task CountAsync(string name, bool isLimit, WorkCounts counts, CancellationToken cancellationToken)
    {
        foreach (var engine in FindEngines(name, isLimit))
        {
            var index = engine.Host.Index;
            foreach (var (state, range) in FindRanges(name, isLimit))
            {
                counts.Add(state, await index.CountAsync(range, WorkCounts.Max, cancellationToken).ConfigureAwait(false));
            }

            if (!isLimit && await HasOutdatedPlacesAsync(engine, cancellationToken).ConfigureAwait(false))
            {
                counts.Warning = $"Some scheduled or retrying instances of {name} are counted as waiting until they next change, because a "
                    + "release before Mesh 1.7.0 has stored them. Run now and delete still find those instances.";
            }

            var limited = await index.ListOldestOfLimitsAsync(cancellationToken).ConfigureAwait(false);
            counts.AddWait(limited.Where(step => !isLimit || step.Slot!.Limit == name).Min(step => (DateTimeOffset?)step.StartedAt));
            if (!isLimit && await index.FindFirstAsync(WaitPlace.Worker, after: null, cancellationToken).ConfigureAwait(false) is { } first)
            {
                counts.AddWait(WaitPlace.FindQueuedAt(first));
            }
        }
    }

    public IEnumerable<WorkRange> GetRanges(BackgroundFilter filter)
    {
        var keys = filter.Key is { } key ? [key] : filter.Ids?.Select(WorkIds.FindInstanceKey).OfType<string>().Distinct().ToArray();
        foreach (var engine in FindEngines(filter.Name, filter.IsLimit))
        {
            if (keys is not null)
            {
                yield return (after, _, token) => ReadKeysAsync(engine.Definition.Service, filter.State, keys, after, token);
                continue;
            }

            foreach (var (_, range) in FindRanges(filter.Name, filter.IsLimit).Where(range => range.State == filter.State))
            {
                yield return (after, size, token) => ReadAsync(engine, range, filter.Keys, after, size, token);
            }

            if (filter is { IsExhaustive: true, IsLimit: false, State: BackgroundState.Scheduled or BackgroundState.Retrying })
            {
                yield return (after, size, token) => ReadAsync(engine, new(WaitPlace.Scheduled), filter.Keys, after, size, token);
            }
        }
    }

    public async Task<BackgroundItem?> FindAsync(string service, string key, CancellationToken cancellationToken) =>
        CreateItem(service, key, (await store.ReadAsync(new(service, key), cancellationToken).ConfigureAwait(false)).State);

    public async Task<bool> TryChangeAsync(BackgroundAction action, BackgroundItem item, CancellationToken cancellationToken)
    {
        if (action == BackgroundAction.Delete)
        {
            return await operations.DiscardAsync(item, cancellationToken).ConfigureAwait(false);
        }

        if (item.State == BackgroundState.Scheduled)
        {
            return await operations.EndSleepAsync(item, cancellationToken).ConfigureAwait(false);
        }

        InstanceChange change = item switch
        {
            { State: BackgroundState.Retrying } => operations.RetryStepsAsync,
            { IsBlocked: true } => operations.ResumeAsync,
            _ => operations.RetryAsync,
        };
        try
        {
            // The selection can be minutes old. These changes are harmless if the instance moves on after this check.
            if (await FindAsync(item.Service, item.Key, cancellationToken).ConfigureAwait(false) is not { } current
                || (current.Run, current.State, current.IsBlocked) != (item.Run, item.State, item.IsBlocked))
            {
                return false;
            }

            await change(item.Service, item.Key, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (MeshException exception) when (exception.Code is "already-ended" or "not-started")
        {
            return false;
        }
    }

    private static (BackgroundState State, InstanceRange Range)[] FindRanges(string name, bool isLimit) =>
        isLimit ? [(BackgroundState.Queued, new(WaitPlace.GetLimitQueue(name), IsQueue: true))] : Ranges;

    private static BackgroundItem? CreateItem(string service, string key, byte[]? state) =>
        state is not null && WaitIndex.ParseState(state) is { } instance ? InstanceItems.Create(service, key, instance) : null;

    private static async Task<bool> HasOutdatedPlacesAsync(WorkflowEngine engine, CancellationToken cancellationToken)
    {
        var sample = await engine.Host.Index.ScanAsync(new(WaitPlace.Scheduled), TextRange.All, after: null, SampleSize, cancellationToken)
            .ConfigureAwait(false);
        return sample.Keys.Any(found =>
            WaitIndex.ParseState(found.State) is { } instance && WaitPlace.Find(instance) is WaitPlace.Sleeping or WaitPlace.Retrying);
    }

    /// <summary>An instance that release 1.6 has changed last is listed where the index has it, but shows its real state.</summary>
    private static async IAsyncEnumerable<WorkEntry> ReadAsync(
        WorkflowEngine engine, InstanceRange range, TextRange keys, WorkPosition? after, int pageSize,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        QueryPosition? last = after is null ? null : new QueryPosition(after.Value ?? [], after.Key);
        KeyPage page;
        do
        {
            page = await engine.Host.Index.ScanAsync(range, keys, last, pageSize, cancellationToken).ConfigureAwait(false);
            foreach (var (position, state) in page.Keys)
            {
                last = position;
                yield return new(CreateItem(engine.Definition.Service, position.Key, state), new(position.Key, Value: position.Value));
            }
        }
        while (page.HasMore);
    }

    private IOrderedEnumerable<WorkflowEngine> FindEngines(string name, bool isLimit) =>
        engines.Where(engine => isLimit || engine.Definition.Service == name)
            .OrderBy(engine => engine.Definition.Service, StringComparer.Ordinal);

    private async IAsyncEnumerable<WorkEntry> ReadKeysAsync(
        string service, BackgroundState state, string[] keys, WorkPosition? after,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var key in keys.Where(key => string.CompareOrdinal(key, after?.Key) > 0).Order(StringComparer.Ordinal))
        {
            var item = await FindAsync(service, key, cancellationToken).ConfigureAwait(false);
            yield return new(item?.State == state ? item : null, new(key));
        }
    }
}
