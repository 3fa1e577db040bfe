using System.Collections.Concurrent;
using System.Globalization;
using Xunit.Abstractions;

namespace Mesh.Tests.Simulation;

/// <summary>The seeds to run.</summary>
/// <param name="From">The first seed.</param>
/// <param name="To">The last seed.</param>
/// <param name="AtOnce">How many run at the same time.</param>
internal sealed record SeedRange(ulong From, ulong To, int AtOnce = 1)
{
    private const int MostBroken = 10; // enough to see a pattern

    /// <summary>The seeds of each simulation that <see cref="FirstSeedsTests"/> runs.</summary>
    public static SeedRange First { get; } = new(1, 3);

    public override string ToString() => $"seeds {From} to {To}";

    /// <summary>All seeds of the range.</summary>
    public IEnumerable<ulong> All
    {
        get
        {
            for (var seed = From; seed <= To; seed++)
            {
                yield return seed;
            }
        }
    }

    /// <summary>Returns the seeds that follow <see cref="First"/>, unless <c>MESH_SIMULATION_SEEDS</c> names others.</summary>
    public static SeedRange Later(ulong lastSeed) => FromEnvironment(new SeedRange(First.To + 1, lastSeed));

    /// <summary>Reads <c>MESH_SIMULATION_SEEDS=1..10000</c>.</summary>
    /// <param name="defaultSeeds">The seeds to run if the variable is not set.</param>
    public static SeedRange FromEnvironment(SeedRange defaultSeeds)
    {
        if (Environment.GetEnvironmentVariable("MESH_SIMULATION_SEEDS") is not { Length: > 0 } text)
        {
            return defaultSeeds;
        }

        var parts = text.Split("..");
        return new SeedRange(Number(parts[0]), Number(parts[^1]), Environment.ProcessorCount);
    }

    /// <summary>Reads <c>MESH_SIMULATION_SEED=42</c>; null if it is not set.</summary>
    private static ulong? One() =>
        Environment.GetEnvironmentVariable("MESH_SIMULATION_SEED") is { Length: > 0 } text ? Number(text) : null;

    /// <summary>How many hours the idle cluster is simulated.</summary>
    public static double IdleHours() =>
        Environment.GetEnvironmentVariable("MESH_SIMULATION_IDLE_HOURS") is { Length: > 0 } text ? Number(text) : 1;

    /// <summary>Runs the seeds, and fails with those that broke a promise.</summary>
    public void Check(Func<ulong, Verdict> run, ITestOutputHelper output)
    {
        var watch = System.Diagnostics.Stopwatch.StartNew();
        var before = Environment.CpuUsage.TotalTime;
        var requests = 0L;
        var broken = new ConcurrentQueue<Verdict>();
        Parallel.ForEach(All, new ParallelOptions { MaxDegreeOfParallelism = AtOnce }, (seed, more) =>
        {
            var verdict = run(seed);
            Interlocked.Add(ref requests, verdict.Requests);
            if (verdict.Broken.Count > 0)
            {
                broken.Enqueue(verdict);
                if (broken.Count >= MostBroken)
                {
                    more.Stop();
                }
            }
        });

        var spent = Environment.CpuUsage.TotalTime - before;
        output.WriteLine($"{this}: {requests} requests in {watch.Elapsed.TotalSeconds:0} s, {spent.TotalSeconds:0} s of processor time");
        Assert.True(broken.IsEmpty, string.Join(Environment.NewLine, broken));
    }

    /// <summary>Runs the seed <c>MESH_SIMULATION_SEED</c>, and writes its log.</summary>
    public static void Replay(Func<ulong, Verdict> run, ITestOutputHelper output)
    {
        var verdict = run(One() ?? 1);
        foreach (var line in verdict.Log)
        {
            output.WriteLine(line);
        }

        Assert.True(verdict.Broken.Count == 0, verdict.ToString());
    }

    private static ulong Number(string text) => ulong.Parse(text, CultureInfo.InvariantCulture);
}
