using System.Collections.Concurrent;
using Mesh.Membership;

namespace Mesh.Background;

/// <summary>Reports the schedules of this node that may run more often than their author expects. Thread-safe.</summary>
internal sealed class ScheduleWarnings(NodeSchedules schedules)
{
    private readonly ConcurrentDictionary<(string Name, string Other), bool> _reportedTwins = new();

    private DateTimeOffset Now => schedules.Node.RequestClock.GetUtcNow();

    /// <summary>Reports each schedule that other nodes have under another name, once. Both run, because both may be intended.</summary>
    public void ReportPossibleRenames()
    {
        var members = schedules.GetView().Members;
        foreach (var (name, definition) in schedules.Definitions)
        {
            foreach (var other in ScheduleRoles.FindOtherNames(members, name, definition.Hash))
            {
                if (!IsPaused(name) && !IsPaused(other) && _reportedTwins.TryAdd((name, other), true))
                {
                    schedules.Node.Log.ScheduleMayRunTwice(name, other, definition.ParseCron().DescribeNext(Now));
                }
            }
        }
    }

    private bool IsPaused(string name) => schedules.Pauses.Table.Find(PauseTarget.Schedule(name), Now) is not null;
}
