using System.Diagnostics;

namespace Mesh.Benchmarks.Idle;

/// <summary>Repeats the windows of a measurement in which the JIT compiler was not quiet.</summary>
/// <remarks>
/// A pause before the first window is not enough. A method of a rare timer is optimized after its 30th call, which can be minutes after
/// the start, and the compiler then takes more time than an idle node.
/// </remarks>
/// <param name="timeout">The time from the creation of this object after which every window counts.</param>
internal sealed class QuietWindows(TimeSpan timeout)
{
    /// <summary>The compiler is quiet if it takes at most this percentage of a processor in the mean node.</summary>
    internal const double MaxJitPercent = 0.1;

    private readonly Stopwatch _watch = Stopwatch.StartNew();

    /// <summary>Describes the rule, for a report.</summary>
    internal static string Describe(TimeSpan timeout) =>
        $"for up to {timeout.TotalSeconds} s, a window is repeated if the JIT compiler took more than {MaxJitPercent}% of a processor per node";

    /// <summary>Returns the first window with a quiet compiler, or the window in which the timeout has passed.</summary>
    internal async Task<TWindow> MeasureAsync<TWindow>(Func<Task<TWindow>> measure, Func<TWindow, double> getJitPercent)
    {
        while (true)
        {
            var window = await measure();
            if (getJitPercent(window) <= MaxJitPercent || _watch.Elapsed >= timeout)
            {
                return window;
            }
        }
    }
}
