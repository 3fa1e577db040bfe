using Mesh.Administration;
using Mesh.Keys;

namespace Mesh.Hosting;

/// <summary>In replica mode, reports what a node waits for, and whether the replicas have formed more than one cluster.</summary>
/// <remarks>A node in a second cluster stays ready, because its answers are correct.</remarks>
internal sealed class ReplicaModeFeature(ManagedNode node) : INodeFeature
{
    public string Name => "replica-mode";

    public ReadinessCheck? Readiness => node.Directory is null
        ? null
        : new(Name, node.State.WaitsFor is { } why ? $"this node is looking for a cluster: {why}." : null)
        {
            Warning = node.Context.Alarms.All.FirstOrDefault(alarm => alarm.Kind == SharingMonitor.MultipleClustersAlarm)?.Text,
        };
}
