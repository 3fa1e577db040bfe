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
    /// <summary>The number of concurrent calls. It lets the store group the commits, and leaves room for the application's calls.</summary>
    private const int Concurrency = 32;

    private const int MaxShownErrors = 10;
    private const int MaxDeferred = 100_000;

    private readonly CommandProgress _progress = new(clock);
    private readonly List<string> _errors = [];
    private readonly ConcurrentQueue<KeyValuePair<string, WorkflowInfo>> _deferred = new();
    private long _matched;
    private long _changed;
    private long _blocked;
    private long _skipped;
    private long _failed;
    private int _unansweredInARow;

    /// <summary>The number of instances that one query reads.</summary>
    public int PageSize { get; init; } = 512;

    /// <summary>The command stops after this many calls in a row have failed without a refusal, which indicates an outage.</summary>
    public int MaxUnansweredInARow { get; init; } = 100;

    /// <summary>Limits the rate of the changes; null for no limit.</summary>
    public CommandPacer? Pacer { get; init; }

    private int BatchSize => Math.Min(Concurrency, Pacer?.BatchSize ?? Concurrency);

    private bool HasGivenUp => _unansweredInARow >= MaxUnansweredInARow;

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
        await foreach (var (batch, mayDefer) in PlanAsync(latestStart, cancellationToken).ConfigureAwait(false))
        {
            if (Pacer is not null)
            {
                await Pacer.WaitAsync(batch.Length, cancellationToken).ConfigureAwait(false);
            }

            var calls = batch.Select(instance => ChangeAsync(instance.Key, instance.Value, mayDefer, cancellationToken));
            foreach (var result in (await Task.WhenAll(calls).ConfigureAwait(false)).OfType<CallResult>())
            {
                Record(result);
            }

            if (HasGivenUp)
            {
                break;
            }

            if (_progress.IsDue)
            {
                yield return _progress.Report($"Processed {_changed + _skipped + _failed:N0} of {_matched:N0} instances.");
            }
        }

        yield return new(CreateDocument(), [Output.LineOf(DescribeResult())]);
        if (_failed > 0)
        {
            var summary = $"Failed to {action.Verb} {Describe(_failed)}."
                + (HasGivenUp ? " The command stopped early, because too many calls in a row failed. Repeat it to continue." : "");
            throw new CommandFailedException($"{summary} The first errors:\n{string.Join('\n', _errors)}") { Audited = summary };
        }
    }

    /// <summary>Ends instances with a running step last. Their workers would start queued jobs that the command has yet to end.</summary>
    private async IAsyncEnumerable<(KeyValuePair<string, WorkflowInfo>[] Batch, bool MayDefer)> PlanAsync(
        DateTimeOffset latestStart, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var batch in FindAsync(latestStart, cancellationToken).ConfigureAwait(false))
        {
            yield return (batch, action.IsDestructive && _deferred.Count < MaxDeferred);
        }

        foreach (var batch in _deferred.Chunk(BatchSize))
        {
            yield return (batch, false);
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

    /// <summary>Returns null if the change is deferred.</summary>
    private async Task<CallResult?> ChangeAsync(string key, WorkflowInfo found, bool mayDefer, CancellationToken cancellationToken)
    {
        try
        {
            // The page can be seconds old, and an instance that has recovered or restarted since then must be left alone.
            var before = await operations.GetStatusAsync(filter.Service, key, cancellationToken).ConfigureAwait(false);
            if (!filter.StillMatches(found, before) || HasNoEffect(before))
            {
                return new(IsChanged: false);
            }

            if (mayDefer && before.Open.Any(operation => operation.IsRunning))
            {
                _deferred.Enqueue(new(key, found));
                return null;
            }

            var after = await change(filter.Service, key, cancellationToken).ConfigureAwait(false);
            return new(IsChanged: true, IsBlocked: after.Phase == WorkflowPhase.Blocked);
        }
        catch (MeshException exception)
        {
            var hasMovedOn = exception.Code is "already-ended" or "not-started" or "not-ended";
            return new(IsChanged: false, Error: hasMovedOn ? null : exception);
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

    private void Record(CallResult result)
    {
        _unansweredInARow = result.Error is { Outcome: not Outcome.Refused } ? _unansweredInARow + 1 : 0;
        if (result.IsChanged)
        {
            _changed++;
            _blocked += result.IsBlocked ? 1 : 0;
        }
        else if (result.Error is null)
        {
            _skipped++;
        }
        else
        {
            _failed++;
            if (_errors.Count < MaxShownErrors)
            {
                _errors.Add(result.Error.Message);
            }
        }
    }

    private string Describe(long count) => $"{CommandProgress.FormatCount(count, "instance")} of {filter.Service}";

    private string DescribeResult() => $"{action.PastTense} {Describe(_changed)}."
        + (_blocked > 0 ? string.Create(CultureInfo.InvariantCulture, $" Blocked afterward: {_blocked:N0}.") : "")
        + (_skipped > 0 ? string.Create(CultureInfo.InvariantCulture, $" Skipped {_skipped:N0} that had already changed.") : "");

    private JsonObject CreateDocument() => new()
    {
        ["matched"] = _matched,
        ["changed"] = _changed,
        ["blocked"] = _blocked,
        ["skipped"] = _skipped,
        ["failed"] = _failed,
    };

    private sealed record CallResult(bool IsChanged, bool IsBlocked = false, MeshException? Error = null);
}
