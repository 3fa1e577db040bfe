namespace Mesh.Primitives;

/// <summary>Monotonic time for links, deadlines and failure detection; unaffected by changes of the wall clock.</summary>
internal static class Clock
{
    /// <summary>Time since an arbitrary start; only differences are meaningful.</summary>
    /// <remarks>The timestamp of a fake clock is a date in ticks. <see cref="TimeProvider.GetElapsedTime(long)"/> would round it.</remarks>
    public static TimeSpan Monotonic(this TimeProvider clock) =>
        clock.TimestampFrequency == TimeSpan.TicksPerSecond ? new(clock.GetTimestamp()) : clock.GetElapsedTime(0);

    /// <inheritdoc cref="Monotonic"/>
    public static long MonotonicMicroseconds(this TimeProvider clock) => clock.Monotonic().Ticks / TimeSpan.TicksPerMicrosecond;
}
