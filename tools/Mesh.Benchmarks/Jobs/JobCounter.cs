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

    private static void Begin()
    {
        lock (Gate)
        {
            _running++;
            _maxRunning = Math.Max(_maxRunning, _running);
        }
    }

    private static void End(int number)
    {
        lock (Gate)
        {
            _running--;
            if (!Done.Add(number))
            {
                _repeats++;
            }
        }
    }
}
