using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Reports the maintenance tasks of a store that keep failing.</summary>
internal static class MaintenanceAlarms
{
    private const string AlarmKind = "store-maintenance";

    /// <summary>Raises or clears the alarm of each task, and logs the changes.</summary>
    public static void Update(NodeContext node, MaintenanceMonitor monitor)
    {
        foreach (var task in MaintenanceTasks.All)
        {
            if (monitor.GetPersistentError(task)?.TrimEnd('.') is { } error)
            {
                if (node.Alarms.Raise(AlarmKind, task, $"Store maintenance keeps failing: task {task} on {node.Name}: {error}."))
                {
                    node.Log.MaintenanceFailing(task, error);
                }
            }
            else if (node.Alarms.Clear(AlarmKind, task))
            {
                node.Log.MaintenanceAlarmEnded(task);
            }
        }
    }
}
