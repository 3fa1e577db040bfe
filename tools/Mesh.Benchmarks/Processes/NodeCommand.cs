using System.Text.Json.Serialization;
using Mesh.Benchmarks.Backlogs;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Events;
using Mesh.Benchmarks.Failover;
using Mesh.Benchmarks.Floods;
using Mesh.Benchmarks.Idle;
using Mesh.Benchmarks.Jobs;
using Mesh.Benchmarks.Keys;
using Mesh.Benchmarks.Overload;
using Mesh.Benchmarks.Soak;

namespace Mesh.Benchmarks.Processes;

/// <summary>A command for a node's process: one line of JSON on its input. A new type needs an attribute here.</summary>
[JsonDerivedType(typeof(RunClosedLoop), "closed-loop")]
[JsonDerivedType(typeof(RunOpenLoop), "open-loop")]
[JsonDerivedType(typeof(MeasureWaits), "measure-waits")]
[JsonDerivedType(typeof(FloodKey), "flood-key")]
[JsonDerivedType(typeof(SwitchTelemetry), "switch-telemetry")]
[JsonDerivedType(typeof(CountCompiled), "count-compiled")]
[JsonDerivedType(typeof(LoadKeys), "load-keys")]
[JsonDerivedType(typeof(SendAtRate), "send-at-rate")]
[JsonDerivedType(typeof(FindRemoteKey), "find-remote-key")]
[JsonDerivedType(typeof(MeasureLiveHeap), "measure-live-heap")]
[JsonDerivedType(typeof(ActivateKeys), "activate-keys")]
[JsonDerivedType(typeof(MeasureHeap), "measure-heap")]
[JsonDerivedType(typeof(AddListeners), "add-listeners")]
[JsonDerivedType(typeof(SubscribeKeys), "subscribe-keys")]
[JsonDerivedType(typeof(PublishEvents), "publish-events")]
[JsonDerivedType(typeof(CountEvents), "count-events")]
[JsonDerivedType(typeof(AwaitEmptyMailboxes), "await-empty-mailboxes")]
[JsonDerivedType(typeof(CheckSubscribers), "check-subscribers")]
[JsonDerivedType(typeof(RunJobs), "run-jobs")]
[JsonDerivedType(typeof(CreateBacklog), "create-backlog")]
[JsonDerivedType(typeof(MeasureWorkers), "measure-workers")]
[JsonDerivedType(typeof(MeasureQueries), "measure-queries")]
[JsonDerivedType(typeof(RunTimeline), "run-timeline")]
[JsonDerivedType(typeof(StarvePool), "starve-pool")]
internal abstract record NodeCommand
{
    /// <summary>Carries out the command in the node's process.</summary>
    internal abstract Task<NodeAnswer> RunAsync(IContenderNode node, CancellationToken cancellation);
}
