using System.Collections.Immutable;
using System.Diagnostics;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.Events;

/// <summary>What a run of <c>events</c> measures.</summary>
/// <param name="Many">How many keys get one event, and how many events one key gets.</param>
/// <param name="Listeners">The numbers of listeners.</param>
/// <param name="Rounds">How often each is measured.</param>
/// <param name="Seconds">About how long the events of one round take to reach their listeners.</param>
/// <param name="WarmUp">How long each cluster is warmed up, unless its compiler is quiet sooner.</param>
internal sealed record EventsPlan(int Many, ImmutableArray<int> Listeners, int Rounds, double Seconds, TimeSpan WarmUp)
{
    /// <summary>The JIT compiler is quiet if it compiles at most this many methods in a pass, in all processes together.</summary>
    private const int QuietMethods = 20;

    /// <summary>The contenders to measure.</summary>
    internal ImmutableArray<IContender> Contenders { get; init; } = [];

    /// <summary>How often the clusters with listeners are started.</summary>
    internal int Runs { get; init; } = 1;

    /// <summary>Repeats a load until the compiler is quiet or the time is up. Returns how many methods its last pass compiled.</summary>
    internal async Task<long> WarmUpAsync(ContenderCluster cluster, Func<Task> pass)
    {
        var watch = Stopwatch.StartNew();
        for (var before = 0L; ;)
        {
            await pass();
            var compiled = (await cluster.AskAllAsync<CompiledMethods>(new CountCompiled(), Burst.Patience)).Sum(count => count.Count);

            // The first passes have so few events that the compiler can be quiet before it has optimized anything.
            var isQuiet = compiled - before <= QuietMethods && watch.Elapsed >= WarmUp * 0.75;
            if (isQuiet || watch.Elapsed >= WarmUp)
            {
                return compiled - before;
            }

            before = compiled;
        }
    }
}
