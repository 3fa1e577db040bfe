using System.Runtime.CompilerServices;

namespace Mesh.Administration;

/// <summary>Changes the items that a command has selected: paces the batches, counts the results, and stops in an outage. Not thread-safe.</summary>
/// <param name="pacer">Limits the rate; null for no limit.</param>
/// <param name="maxUnanswered">The run stops after this many items in a row have failed without a refusal.</param>
internal sealed class BulkChange(CommandPacer? pacer, int maxUnanswered = BulkChange.DefaultMaxUnanswered)
{
    public const int DefaultMaxUnanswered = 100;
    public const int MessagesPerTransaction = 500;

    /// <summary>The number of concurrent calls to keys. It lets the store group the commits, and leaves room for other calls.</summary>
    public const int CallsPerBatch = 32;

    private const int MaxErrors = 10;

    private readonly List<string> _errors = [];
    private int _unansweredInARow;

    public long Changed { get; private set; }

    /// <summary>The number of items that no longer qualified.</summary>
    public long Skipped { get; private set; }

    public long Failed { get; private set; }

    /// <summary>The first distinct errors.</summary>
    public IReadOnlyList<string> Errors => _errors;

    public bool HasStoppedEarly => _unansweredInARow >= maxUnanswered;

    /// <summary>Returns the largest size of a batch, up to a maximum, that the rate allows.</summary>
    public int GetBatchSize(int max) => Math.Min(max, pacer?.BatchSize ?? max);

    /// <summary>Changes one batch at a time, and returns each batch after its results are counted.</summary>
    public async IAsyncEnumerable<TItem[]> RunAsync<TItem>(
        IAsyncEnumerable<TItem[]> batches, Func<TItem[], Task<BulkResult[]>> change,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var batch in batches.ConfigureAwait(false))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (pacer is not null)
            {
                await pacer.WaitAsync(batch.Length, cancellationToken).ConfigureAwait(false);
            }

            Array.ForEach(await change(batch).ConfigureAwait(false), Record);
            yield return batch;
            if (HasStoppedEarly)
            {
                yield break;
            }
        }
    }

    private void Record(BulkResult result)
    {
        _unansweredInARow = result.Error is { Outcome: not Outcome.Refused } ? _unansweredInARow + result.Items : 0;
        if (result.Error is null)
        {
            Changed += result.Changed;
            Skipped += result.Items - result.Changed;
            return;
        }

        Failed += result.Items;
        if (_errors.Count < MaxErrors && !_errors.Contains(result.Error.Message))
        {
            _errors.Add(result.Error.Message);
        }
    }
}

/// <summary>The result of one call or one transaction of a <see cref="BulkChange"/>.</summary>
/// <param name="Items">The number of items that it was meant to change.</param>
/// <param name="Changed">The number of items that it has changed.</param>
/// <param name="Error">Why all items have failed; null after a success.</param>
internal sealed record BulkResult(int Items, int Changed, MeshException? Error = null);
