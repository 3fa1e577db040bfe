using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>Shares one count among its readers, which must not wait for the store. Counts only while a reader asks. Thread-safe.</summary>
internal sealed class CachedCount<T>(Func<CancellationToken, Task<T>> count, TimeProvider clock, Action<string>? reportFailure = null)
    where T : class
{
    /// <summary>After a slow count, the next count waits this many times as long as the slow count took, up to <see cref="Timeout"/>.</summary>
    private const int RestFactor = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1.5);

    private readonly Lock _lock = new();
    private Task _counting = Task.CompletedTask;
    private CountResult<T> _latest;
    private TimeSpan _expiresAt;
    private TimeSpan _nextCountAt = TimeSpan.MinValue;

    // Counts are numbered when they begin. A count below _firstValid has begun before the last change.
    private long _lastBegun;
    private long _lastEnded;
    private long _firstValid;

    /// <summary>Returns the last result, and begins the next count if that is due.</summary>
    public CountResult<T> Peek()
    {
        lock (_lock)
        {
            var now = clock.Monotonic();
            if (_counting.IsCompleted && (_lastEnded < _firstValid || now >= _nextCountAt))
            {
                _counting = Task.Run(async () => await ((Task)CountAsync(default)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing));
            }

            return now <= _expiresAt ? _latest : _latest with { Value = null };
        }
    }

    /// <summary>Like <see cref="Peek"/>, but waits a moment for a count that is in progress.</summary>
    public async Task<CountResult<T>> GetAsync(CancellationToken cancellationToken)
    {
        Peek();
        await Volatile.Read(ref _counting).WaitAsync(MaxWait, clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Peek();
    }

    /// <summary>Counts now, and shares the result.</summary>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    public async Task<T> CountAsync(CancellationToken cancellationToken)
    {
        var (number, startedAt) = (Interlocked.Increment(ref _lastBegun), clock.Monotonic());
        using var timeout = new CancellationTokenSource(Timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var value = await count(either.Token).WaitAsync(either.Token).ConfigureAwait(false);
            Publish(value, number, startedAt);
            return value;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            Publish(value: null, number, startedAt);
            if (exception is OperationCanceledException && timeout.IsCancellationRequested)
            {
                var why = $"the count did not end within {Timeout.TotalSeconds} seconds.";
                reportFailure?.Invoke(why);
                throw WorkErrors.CreateUnavailable(why);
            }

            reportFailure?.Invoke(exception.Message);
            throw;
        }
    }

    /// <summary>Makes the next count due, because the work has been changed.</summary>
    public void Invalidate()
    {
        lock (_lock)
        {
            _firstValid = Interlocked.Read(ref _lastBegun) + 1;
        }
    }

    private void Publish(T? value, long number, TimeSpan startedAt)
    {
        lock (_lock)
        {
            if (number < _lastEnded)
            {
                return;
            }

            var now = clock.Monotonic();
            var rest = TimeSpan.FromTicks(Math.Clamp((now - startedAt).Ticks * RestFactor, Interval.Ticks, Timeout.Ticks));
            (_lastEnded, _nextCountAt) = (number, value is null ? now + Interval : now + rest);
            (_latest, _expiresAt) = value is null ? (_latest with { HasFailed = true }, _expiresAt) : (new(value, HasFailed: false), now + MaxAge);
        }
    }
}

/// <summary>What a <see cref="CachedCount{T}"/> knows.</summary>
/// <param name="Value">The last successful count; null if no recent count has succeeded. One failure thus does not end an alarm.</param>
/// <param name="HasFailed">Whether the last count has failed.</param>
internal readonly record struct CountResult<T>(T? Value, bool HasFailed)
    where T : class
{
    /// <summary>The result of the last count; null if that count has failed.</summary>
    public T? Current => HasFailed ? null : Value;
}
