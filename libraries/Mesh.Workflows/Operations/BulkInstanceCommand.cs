using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Administration;
using Mesh.Inspection;

namespace Mesh.Workflows;

/// <summary>One run of a command with <c>--all</c>: it counts the instances that match, and then changes them.</summary>
/// <remarks>
/// The command passes through the keys of each phase once, and ignores instances that start later. So it ends even if instances fail again,
/// or new instances keep arriving.
/// </remarks>
/// <param name="operations">Reads the instances.</param>
/// <param name="action">The kind of change.</param>
/// <param name="filter">Selects the instances.</param>
/// <param name="change">Changes one instance.</param>
/// <param name="clock">Paces the progress lines.</param>
internal sealed class BulkInstanceCommand(
    WorkflowOperations operations,
    InstanceAction action,
    InstanceFilter filter,
    InstanceChange change,
    TimeProvider clock)
{
    private const int MaxDeferred = 100_000;

    private readonly CommandProgress _progress = new(clock);
    private readonly ConcurrentQueue<KeyValuePair<string, WorkflowInfo>> _deferred = new();
    private long _matched;
    private long _blocked;
    private bool _mayDefer; // for the current batch

    /// <summary>The number of instances that one query reads.</summary>
    public int PageSize { get; init; } = 512;

    /// <summary>The command stops after this many calls in a row have failed without a refusal, which indicates an outage.</summary>
    public int MaxUnansweredInARow { get; init; } = BulkChange.DefaultMaxUnanswered;

    /// <summary>Limits the rate of the changes; null for no limit.</summary>
    public CommandPacer? Pacer { get; init; }

    private BulkChange Bulk => field ??= new(Pacer, MaxUnansweredInARow);

    private int BatchSize => Bulk.GetBatchSize(BulkChange.CallsPerBatch);

    /// <exception cref="CommandFailedException">The command was not confirmed, or could not change some instances.</exception>
    /// <exception cref="MeshException">A query has failed.</exception>
    public async IAsyncEnumerable<Output> RunAsync(bool isConfirmed, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The bound comes from the store, because the clock of this node may be behind the clocks of other nodes.
        var newest = await operations.ListAsync(filter.Service, null, null, 1, null, cancellationToken).ConfigureAwait(false);
        var latestStart = newest.Items.Select(item => item.Value.StartedAt).FirstOrDefault();
        await foreach (var batch in FindAsync(latestStart, cancellationToken).ConfigureAwait(false))
        {
            _matched += batch.Length;
            if (_progress.IsDue)
            {
                yield return _progress.Report($"Searching: {_matched:N0} found so far.");
            }
        }

        if (_matched == 0)
        {
            yield return new(CreateDocument(), [Output.LineOf($"No instance of {filter.Service} matches.")]);
            yield break;
        }

        if (!isConfirmed)
        {
            yield return new(CreateDocument(), []);
            throw new CommandFailedException(
                $"This command would {action.Verb} {Describe(_matched)}, which cannot be undone. Repeat it with --yes to confirm.");
        }

        yield return _progress.Report($"Found {Describe(_matched)} to {action.Verb}.");
        var run = Bulk.RunAsync(PlanAsync(latestStart, cancellationToken), batch => ChangeAsync(batch, cancellationToken), cancellationToken);
        await foreach (var _ in run.ConfigureAwait(false))
        {
            if (_progress.IsDue && !Bulk.HasStoppedEarly)
            {
                yield return _progress.Report($"Processed {Bulk.Changed + Bulk.Skipped + Bulk.Failed:N0} of {_matched:N0} instances.");
            }
        }

        yield return new(CreateDocument(), [Output.LineOf(DescribeResult())]);
        if (Bulk.Failed > 0)
        {
            var summary = $"Failed to {action.Verb} {Describe(Bulk.Failed)}."
                + (Bulk.HasStoppedEarly ? " The command stopped early, because too many calls in a row failed. Repeat it to continue." : "");
            throw new CommandFailedException($"{summary} The first errors:\n{string.Join('\n', Bulk.Errors)}") { Audited = summary };
        }
    }

    /// <summary>Ends instances with a running step last. Their workers would start queued instances that the command has yet to end.</summary>
    private async IAsyncEnumerable<KeyValuePair<string, WorkflowInfo>[]> PlanAsync(
        DateTimeOffset latestStart, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var batch in FindAsync(latestStart, cancellationToken).ConfigureAwait(false))
        {
            _mayDefer = action.IsDestructive && _deferred.Count < MaxDeferred;
            yield return batch;
        }

        _mayDefer = false;
        foreach (var batch in _deferred.Chunk(BatchSize))
        {
            yield return batch;
        }
    }

    /// <summary>Returns the instances in batches. A page without a match gives an empty batch, which lets the caller report.</summary>
    private async IAsyncEnumerable<KeyValuePair<string, WorkflowInfo>[]> FindAsync(
        DateTimeOffset latestStart, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var phase in filter.Phases)
        {
            string? token = null;
            do
            {
                var page = await operations.ListByKeyAsync(filter.Service, phase, filter.KeyPrefix, PageSize, token, cancellationToken)
                    .ConfigureAwait(false);
                var matches = page.Items
                    .Where(item => item.Value.StartedAt <= latestStart && (!filter.IsRetrying || item.Value.Reason is not null));
                foreach (var batch in matches.Chunk(BatchSize).DefaultIfEmpty([]))
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    yield return batch;
                }

                token = page.ContinuationToken;
            }
            while (token is not null);
        }
    }

    private async Task<BulkResult[]> ChangeAsync(KeyValuePair<string, WorkflowInfo>[] batch, CancellationToken cancellationToken)
    {
        var calls = batch.Select(instance => ChangeAsync(instance.Key, instance.Value, cancellationToken));
        return [.. (await Task.WhenAll(calls).ConfigureAwait(false)).OfType<BulkResult>()];
    }

    /// <summary>Returns null if the change is deferred.</summary>
    private async Task<BulkResult?> ChangeAsync(string key, WorkflowInfo found, CancellationToken cancellationToken)
    {
        try
        {
            // The page can be seconds old, and an instance that has recovered or restarted since then must be left alone.
            var before = await operations.GetStatusAsync(filter.Service, key, cancellationToken).ConfigureAwait(false);
            if (!filter.StillMatches(found, before) || HasNoEffect(before))
            {
                return new(Items: 1, Changed: 0);
            }

            if (_mayDefer && before.Open.Any(operation => operation.IsRunning))
            {
                _deferred.Enqueue(new(key, found));
                return null;
            }

            var after = await change(filter.Service, key, cancellationToken).ConfigureAwait(false);
            if (after.Phase == WorkflowPhase.Blocked)
            {
                Interlocked.Increment(ref _blocked);
            }

            return new(Items: 1, Changed: 1);
        }
        catch (MeshException exception)
        {
            var hasMovedOn = exception.Code is "already-ended" or "not-started" or "not-ended";
            return new(Items: 1, Changed: 0, Error: hasMovedOn ? null : exception);
        }
    }

    /// <summary>Whether the instance is already being cancelled, or none of its steps is in the pause before a retry.</summary>
    private bool HasNoEffect(WorkflowStatus<JsonElement?> status)
    {
        if (action == InstanceAction.Retry && filter.IsRetrying)
        {
            return !status.Open.Any(step => step is { LastError: not null, IsRunning: false, Limit: null, QueuedAt: null });
        }

        return action == InstanceAction.Cancel && status.IsCancellationRequested;
    }

    private string Describe(long count) => $"{CommandProgress.FormatCount(count, "instance")} of {filter.Service}";

    private string DescribeResult() => $"{action.PastTense} {Describe(Bulk.Changed)}."
        + (_blocked > 0 ? string.Create(CultureInfo.InvariantCulture, $" Blocked afterward: {_blocked:N0}.") : "")
        + (Bulk.Skipped > 0 ? string.Create(CultureInfo.InvariantCulture, $" Skipped {Bulk.Skipped:N0} that had already changed.") : "");

    private JsonObject CreateDocument() => new()
    {
        ["matched"] = _matched,
        ["changed"] = Bulk.Changed,
        ["blocked"] = _blocked,
        ["skipped"] = Bulk.Skipped,
        ["failed"] = Bulk.Failed,
    };
}
