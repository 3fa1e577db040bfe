using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Mesh.Faults.Records;

/// <summary>The clock of records and histories. All processes of the machine share it, and no fault moves it.</summary>
internal static partial class Monotonic
{
    private const int Clock = 1; // CLOCK_MONOTONIC
    private const long NanosecondsPerSecond = 1_000_000_000;

    /// <summary>Nanoseconds since the machine started.</summary>
    internal static long Now
    {
        get
        {
            if (!OperatingSystem.IsLinux())
            {
                return Nanoseconds(Stopwatch.GetElapsedTime(0)); // tests run these services there, but no fault moves a clock
            }

            _ = GetTime(Clock, out var now);
            return (now.Seconds * NanosecondsPerSecond) + now.Nanoseconds;
        }
    }

    /// <summary>Converts a duration to nanoseconds.</summary>
    internal static long Nanoseconds(this TimeSpan duration) => duration.Ticks * 100;

    /// <summary>Converts nanoseconds to a duration.</summary>
    internal static TimeSpan Duration(long nanoseconds) => new(nanoseconds / 100);

    /// <summary>clock_gettime(2) of the C library itself: a preloaded one, which moves the other clocks of a node, is passed by.</summary>
    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, out Time now);

    private readonly struct Time
    {
        public readonly long Seconds;
        public readonly long Nanoseconds;
    }
}
