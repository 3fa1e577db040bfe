using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>The schedules that the code of a node has added, and what the keys of schedules need of that node.</summary>
/// <param name="Definitions">The definitions, by name.</param>
/// <param name="RunByThemselves">False in a test in which only a trigger starts a run.</param>
/// <param name="Node">The node's log and clocks.</param>
/// <param name="Pauses">The pauses that the node knows.</param>
/// <param name="Sharing">Tells whether other clusters use the store.</param>
/// <param name="GetView">Returns the members of the cluster.</param>
internal sealed record NodeSchedules(
    IReadOnlyDictionary<string, ScheduleDefinition> Definitions,
    bool RunByThemselves,
    NodeContext Node,
    PauseGate Pauses,
    StoreSharing Sharing,
    Func<MeshView> GetView)
{
    /// <summary>Whether another cluster on the same store runs the schedules. Only that cluster may store their definitions.</summary>
    public bool IsOnStandby => Sharing.Status.StandbyServices.Contains(ScheduledRuns.Service);
}
