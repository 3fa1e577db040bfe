using Mesh.Fuzz.Targets;

namespace Mesh.Fuzz.Running;

/// <summary>Checks everything that must hold for a target, with one input.</summary>
internal static class InputCheck
{
    /// <summary>The maximum time for any input.</summary>
    internal static readonly TimeSpan MaxTime = TimeSpan.FromSeconds(1);

    // The first call of a method includes its compilation, and a busy machine may pause a thread anywhere.
    private const int Tries = 4;

    /// <summary>Parses the input, and checks the result.</summary>
    /// <exception cref="Exception">Something does not hold. This is a <see cref="FindingException"/>, or an exception that the
    /// parser does not document.</exception>
    internal static void Run(FuzzTarget target, byte[] input)
    {
        var allowed = target.MaxAllocated(input.Length);
        var (bytes, time) = Measure(target, input);
        for (var tries = 1; tries < Tries && (bytes > allowed || time > MaxTime); tries++)
        {
            var (again, sooner) = Measure(target, input);
            (bytes, time) = (Math.Min(bytes, again), time < sooner ? time : sooner);
        }

        FindingException.ThrowUnless(
            bytes <= allowed, $"an input of {input.Length} bytes takes {bytes} bytes of memory; {allowed} are allowed");
        FindingException.ThrowUnless(
            time <= MaxTime, $"an input of {input.Length} bytes takes {time.TotalSeconds:0.0} s; {MaxTime.TotalSeconds} s are allowed");
        target.Check(input);
    }

    // Takes the smaller of elapsed time and processor time: a busy machine makes the first longer, and other threads the second.
    private static (long Bytes, TimeSpan Time) Measure(FuzzTarget target, byte[] input)
    {
        var (before, started, used) = (GC.GetAllocatedBytesForCurrentThread(), TimeProvider.System.GetTimestamp(), Environment.CpuUsage.TotalTime);
        target.Parse(input);
        var (bytes, took) = (GC.GetAllocatedBytesForCurrentThread() - before, TimeProvider.System.GetElapsedTime(started));
        return (bytes, took < MaxTime ? took : TimeSpan.FromTicks(Math.Min(took.Ticks, (Environment.CpuUsage.TotalTime - used).Ticks)));
    }
}
