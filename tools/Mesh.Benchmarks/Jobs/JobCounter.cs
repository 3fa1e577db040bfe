using System.Collections.Concurrent;

namespace Mesh.Benchmarks.Jobs;

/// <summary>Records which jobs have run in this process. Thread-safe. Public, because Hangfire runs only public methods.</summary>
public static class JobCounter
{
    private static readonly ConcurrentDictionary<int, bool> Done = new();

    /// <summary>The number of different jobs that have run.</summary>
    internal static int Count => Done.Count;

    /// <summary>The whole work of a job.</summary>
    /// <param name="number">Identifies the job.</param>
    public static void Run(int number) => Done[number] = true;
}
