using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Reports the maintenance tasks of a store that keep failing.</summary>
internal static class MaintenanceAlarms
{
    private const string AlarmKind = "store-maintenance";

    /// <summary>Raises or clears the alarm of each task, and logs the changes.</summary>
    public static void Update(NodeContext node, JobMonitor jobs)
    {
        foreach (var job in StoreJobs.All)
        {
            if (jobs.GetPersistentError(job)?.TrimEnd('.') is { } error)
            {
                if (node.Alarms.Raise(AlarmKind, job, $"Store maintenance keeps failing: job {job} on {node.Name}: {error}."))
                {
                    node.Log.MaintenanceFailing(job, error);
                }
            }
            else if (node.Alarms.Clear(AlarmKind, job))
            {
                node.Log.MaintenanceAlarmEnded(job);
            }
        }
    }
}
