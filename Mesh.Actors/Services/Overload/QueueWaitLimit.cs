using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>The <c>max-queue-wait</c> of one service, with the clock that measures the waits. Thread-safe.</summary>
/// <param name="max">How long a call may wait behind other calls.</param>
/// <param name="clock">Measures the waits.</param>
/// <param name="isTestClock">Whether the clock moves only when a test moves it, so that a jump is no pause of the process.</param>
internal sealed class QueueWaitLimit(TimeSpan max, TimeProvider clock, bool isTestClock = false)
{
    /// <summary>Queues are swept far more often, so a longer gap between two readings means that the process was paused.</summary>
    private static readonly TimeSpan LongestGap = TimeSpan.FromMilliseconds(250);

    private volatile bool _isWarm;

    public TimeSpan Max => max;

    public TimeSpan Now => clock.Monotonic();

    /// <summary>Whether a call of the service has ended on this node. The first calls compile code and open connections.</summary>
    public bool IsWarm => _isWarm;

    public void OnCallEnded()
    {
        if (!_isWarm) // avoids a write to shared memory for each call
        {
            _isWarm = true;
        }
    }

    /// <summary>Returns the time between two readings of the clock, without a pause of the process.</summary>
    public TimeSpan RemovePause(TimeSpan gap) => isTestClock || gap < LongestGap ? gap : LongestGap;
}
