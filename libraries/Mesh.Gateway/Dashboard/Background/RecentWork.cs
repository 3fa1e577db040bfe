using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Views;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>Shares one count of the background work among all open pages. Counts only while a page asks. Thread-safe.</summary>
/// <param name="findBackground">Returns null if the node has no store.</param>
/// <param name="clock">The node's clock.</param>
/// <param name="drawJobs">Asks the nodes for the chart of jobs; null for no chart.</param>
internal sealed class RecentWork(Func<IMeshBackground?> findBackground, TimeProvider clock, Func<CancellationToken, Task<Chart>>? drawJobs = null)
{
    /// <summary>After a slow count, the next count waits this many times as long as the slow count took.</summary>
    private const int RestFactor = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1.5);

    private readonly Lock _lock = new();
    private Task _counting = Task.CompletedTask;
    private (WorkSample Sample, long Number, long EndedAt, TimeSpan Delay)? _latest;

    // Counts are numbered when they begin. A count below _firstValid has begun before the last change.
    private long _lastNumber;
    private long _firstValid;

    /// <summary>Null if the node has no store.</summary>
    public IMeshBackground? Background => findBackground();

    /// <summary>Returns the last count, and begins the next count if that is due. Null means that there is no recent count.</summary>
    public WorkSample? Peek()
    {
        if (Background is null)
        {
            return null;
        }

        lock (_lock)
        {
            var age = _latest is { } known ? clock.GetElapsedTime(known.EndedAt) : TimeSpan.MaxValue;
            if (_counting.IsCompleted && (_latest is not { } latest || latest.Number < _firstValid || age >= latest.Delay))
            {
                _counting = Task.Run(CountInBackgroundAsync);
            }

            return age <= MaxAge ? _latest?.Sample : null;
        }
    }

    /// <summary>Like <see cref="Peek"/>, but waits a moment for a count that is in progress.</summary>
    public async Task<WorkSample?> GetAsync(CancellationToken cancellationToken)
    {
        Peek();
        await Volatile.Read(ref _counting).WaitAsync(MaxWait, clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Peek();
    }

    /// <summary>Counts now, and shares the result.</summary>
    public async Task<WorkSample> CountAsync(CancellationToken cancellationToken)
    {
        if (Background is not { } background)
        {
            return new(Overview: null, WorkPageErrors.NoStore);
        }

        var (number, startedAt) = (Interlocked.Increment(ref _lastNumber), clock.GetTimestamp());
        var drawing = drawJobs?.Invoke(cancellationToken); // concurrently, because both wait for a silent node
        var (overview, error) = await WorkPageErrors.CatchAsync(background.GetOverviewAsync, clock, cancellationToken);
        var chart = overview is null || drawing is null ? null : await drawing;
        var (sample, rest) = (new WorkSample(overview, error, chart), clock.GetElapsedTime(startedAt) * RestFactor);
        Publish(sample, number, rest > Interval ? rest : Interval);
        return sample;
    }

    /// <summary>Makes the next count due, because the work has been changed.</summary>
    public void Invalidate()
    {
        lock (_lock)
        {
            _firstValid = Interlocked.Read(ref _lastNumber) + 1;
        }
    }

    private async Task CountInBackgroundAsync()
    {
        try
        {
            await CountAsync(CancellationToken.None);
        }
        catch (Exception exception) // without a result, each page would begin another count each second
        {
            var error = new PageError(StatusCodes.Status503ServiceUnavailable, "not-counted", exception.Message);
            Publish(new(Overview: null, error), Interlocked.Increment(ref _lastNumber), Interval);
        }
    }

    private void Publish(WorkSample sample, long number, TimeSpan rest)
    {
        lock (_lock)
        {
            if (number > (_latest?.Number ?? 0))
            {
                _latest = (sample, number, clock.GetTimestamp(), rest);
            }
        }
    }
}

/// <summary>The result of a count: either the overview, or the error.</summary>
internal sealed record WorkSample(BackgroundOverview? Overview, PageError? Error, Chart? EndedJobs = null);
