using System.Text.Json.Serialization;
using Mesh.Benchmarks.Backlogs;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Events;
using Mesh.Benchmarks.Failover;
using Mesh.Benchmarks.Floods;
using Mesh.Benchmarks.Jobs;
using Mesh.Benchmarks.Keys;
using Mesh.Benchmarks.Overload;

namespace Mesh.Benchmarks.Processes;

/// <summary>An answer of a node's process: one line of JSON on its output. A new type needs an attribute here.</summary>
[JsonDerivedType(typeof(NodeIsReady), "ready")]
[JsonDerivedType(typeof(NodeHasFailed), "failed")]
[JsonDerivedType(typeof(NodeHasFinished), "obeyed")]
[JsonDerivedType(typeof(LoopFigures), "closed-loop")]
[JsonDerivedType(typeof(OpenLoopFigures), "open-loop")]
[JsonDerivedType(typeof(WaitFigures), "waits")]
[JsonDerivedType(typeof(FloodTime), "flood")]
[JsonDerivedType(typeof(CompiledMethods), "compiled")]
[JsonDerivedType(typeof(RemoteKey), "remote-key")]
[JsonDerivedType(typeof(HeapSize), "heap")]
[JsonDerivedType(typeof(EventCount), "events")]
[JsonDerivedType(typeof(JobResults), "jobs")]
[JsonDerivedType(typeof(WorkerFigures), "workers")]
[JsonDerivedType(typeof(QueryFigures), "queries")]
[JsonDerivedType(typeof(Timeline), "timeline")]
internal abstract record NodeAnswer;

/// <summary>All nodes see each other. Sent once, without a command.</summary>
internal sealed record NodeIsReady : NodeAnswer;

/// <summary>The command was carried out, and has no other result.</summary>
internal sealed record NodeHasFinished : NodeAnswer;

/// <summary>The process could not start, or could not carry out a command.</summary>
/// <param name="Fault">The reason, as text.</param>
internal sealed record NodeHasFailed(string Fault) : NodeAnswer;
