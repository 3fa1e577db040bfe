namespace Mesh.Storage.Groups;

/// <summary>Decides whether waiting entries start another group, or wait for a running group to end. Not thread-safe.</summary>
/// <remarks>
/// Another group saves its entries the wait for a round trip, but costs the node and the database processor time. That pays only while
/// groups spend their time in the network. The fastest recent group shows the time that a group needs anyway, and what the average group
/// takes beyond that is time in a queue for a processor or a disk. The limit follows the ratio of the two.
/// </remarks>
/// <param name="maxGroups">The maximum number of concurrent groups.</param>
internal sealed class GroupPolicy(int maxGroups)
{
    /// <summary>A group that runs this long no longer holds back the waiting entries. It is more than a group takes on a busy machine.</summary>
    public static readonly TimeSpan SlowGroup = TimeSpan.FromMilliseconds(20);

    /// <summary>The number of concurrent groups when a group spends as much time in queues as elsewhere. Found by measurement.</summary>
    private const double Gain = 1.5;

    /// <summary>The fastest group is that of the current and the previous window, so that a database that moves away is noticed.</summary>
    private const int GroupsPerWindow = 32;

    /// <summary>The weight of the latest group in the average.</summary>
    private const double Smoothing = 1.0 / 16;

    /// <summary>A group counts as at most this many times the average, so that one pause does not lower the limit for long.</summary>
    private const int MaxOutlier = 4;

    private TimeSpan _average;
    private TimeSpan _fastestInWindow = TimeSpan.MaxValue;
    private TimeSpan _fastestInPreviousWindow = TimeSpan.MaxValue;
    private int _groupsInWindow;

    /// <summary>How many groups may run concurrently, unless a group is slow or full.</summary>
    public int Limit { get; private set; } = 1;

    /// <summary>Returns whether another group may start if the running groups are slow, or if a full group is waiting.</summary>
    public bool HasRoom(int runningGroups) => runningGroups < Math.Min(maxGroups, Math.Max(2, Limit));

    /// <summary>Returns whether the waiting entries start a group now.</summary>
    public bool ShouldStart(GroupLoad load)
    {
        if (load.WaitingEntries == 0)
        {
            return false;
        }

        if (load.RunningGroups == 0)
        {
            return true;
        }

        if (load.WaitingEntries >= GroupQueue.MaxKeys || load.YoungestGroupAge >= SlowGroup)
        {
            return HasRoom(load.RunningGroups);
        }

        // Without the share, single entries would occupy all places but one, and all other entries would wait for one large group.
        var hasItsShare = load.WaitingEntries * Limit >= load.WaitingEntries + load.RunningEntries;
        return load.RunningGroups < Limit && hasItsShare;
    }

    /// <summary>Adapts the limit to the duration of a group that the database has answered.</summary>
    public void RecordDuration(TimeSpan duration)
    {
        if (_groupsInWindow == GroupsPerWindow)
        {
            (_fastestInPreviousWindow, _fastestInWindow, _groupsInWindow) = (_fastestInWindow, TimeSpan.MaxValue, 0);
        }

        _groupsInWindow++;
        _fastestInWindow = Min(_fastestInWindow, duration);
        var fastest = Min(_fastestInWindow, _fastestInPreviousWindow);

        _average += (Min(duration, _average * MaxOutlier) - _average) * Smoothing;
        _average = _average < fastest ? fastest : _average;

        var queuedTicks = Math.Max(1, (_average - fastest).Ticks);
        Limit = (int)Math.Clamp(Gain * fastest.Ticks / queuedTicks, 1, maxGroups);
    }

    /// <summary>Lowers the limit to one until the database answers again, so that new entries wait for the retry.</summary>
    public void RecordFailure() => Limit = 1;

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;
}

/// <summary>The work of a <see cref="GroupRunner"/> at one moment.</summary>
/// <param name="WaitingEntries">The number of entries in the queue.</param>
/// <param name="RunningGroups">The number of groups that are running, or pausing after a failure.</param>
/// <param name="RunningEntries">The number of entries in these groups.</param>
/// <param name="YoungestGroupAge">The time since the last of these groups started.</param>
internal readonly record struct GroupLoad(int WaitingEntries, int RunningGroups, int RunningEntries, TimeSpan YoungestGroupAge);
