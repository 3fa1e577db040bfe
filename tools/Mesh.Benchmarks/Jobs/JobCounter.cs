using System.Diagnostics;

namespace Mesh.Benchmarks.Jobs;

/// <summary>
/// The code of a job, which records which jobs have run, and how many jobs ran at a time. Thread-safe. Public, because
/// Hangfire runs only public methods.
/// </summary>
public static class JobCounter
{
    private static readonly Lock Gate = new();
    private static readonly HashSet<int> Done = [];
    private static int _running;
    private static int _maxRunning;
    private static int _repeats;
    private static TimeSpan _busyTime;
    private static long _busyTimeUpdatedAt;
    private static TaskCompletionSource? _hold;

    /// <summary>The number of different jobs that have run in this process.</summary>
    internal static int Count
    {
        get
        {
            lock (Gate)
            {
                return Done.Count;
            }
        }
    }

    /// <summary>Runs a job.</summary>
    /// <param name="number">Identifies the job.</param>
    /// <param name="milliseconds">How long the job waits, as if it called another system.</param>
    public static async Task RunAsync(int number, int milliseconds)
    {
        await (Volatile.Read(ref _hold)?.Task ?? Task.CompletedTask);
        Begin();
        await Task.Delay(milliseconds);
        End(number);
    }

    /// <summary>Returns the most jobs that ran at a time, and the number of repeated runs, since the previous call.</summary>
    internal static (int MaxRunning, int Repeats) TakeCounts()
    {
        lock (Gate)
        {
            var counts = (_maxRunning, _repeats);
            (_maxRunning, _repeats) = (0, 0);
            return counts;
        }
    }

    /// <summary>Makes each further job wait for <see cref="Release"/>. Such a job occupies its worker, and is not counted.</summary>
    internal static void Hold() => Interlocked.CompareExchange(ref _hold, new(TaskCreationOptions.RunContinuationsAsynchronously), null);

    internal static void Release() => Interlocked.Exchange(ref _hold, null)?.SetResult();

    /// <summary>Returns the sum of the times that jobs have run so far.</summary>
    internal static TimeSpan GetBusyTime()
    {
        lock (Gate)
        {
            UpdateBusyTime();
            return _busyTime;
        }
    }

    private static void UpdateBusyTime()
    {
        var now = Stopwatch.GetTimestamp();
        _busyTime += Stopwatch.GetElapsedTime(_busyTimeUpdatedAt, now) * _running;
        _busyTimeUpdatedAt = now;
    }

    private static void Begin()
    {
        lock (Gate)
        {
            UpdateBusyTime();
            _running++;
            _maxRunning = Math.Max(_maxRunning, _running);
        }
    }

    private static void End(int number)
    {
        lock (Gate)
        {
            UpdateBusyTime();
            _running--;
            if (!Done.Add(number))
            {
                _repeats++;
            }
        }
    }
}
