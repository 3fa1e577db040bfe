using System.CommandLine;
using Mesh.Benchmarks.Backlogs;
using Mesh.Benchmarks.Collections;
using Mesh.Benchmarks.Events;
using Mesh.Benchmarks.Failover;
using Mesh.Benchmarks.Forwarding;
using Mesh.Benchmarks.Http;
using Mesh.Benchmarks.Idle;
using Mesh.Benchmarks.Jobs;
using Mesh.Benchmarks.Keys;
using Mesh.Benchmarks.Overload;
using Mesh.Benchmarks.Processes;
using Mesh.Benchmarks.Replicas;
using Mesh.Benchmarks.Rings;
using Mesh.Benchmarks.Scale;
using Mesh.Benchmarks.Soak;
using Mesh.Benchmarks.Starts;
using Mesh.Benchmarks.Timers;
using Mesh.Benchmarks.Workflows;

namespace Mesh.Benchmarks.Cli;

/// <summary>The command line of the benchmarks.</summary>
internal static class BenchmarksCommandLine
{
    /// <summary>Runs the command line and returns the process's exit code.</summary>
    /// <remarks>A replica bypasses the other verbs, because loading them would add to its measured memory and processor time.</remarks>
    internal static Task<int> RunAsync(string[] arguments) => arguments switch
    {
        [ReplicaProgram.Verb] => ReplicaProgram.RunAsync(),
        [CallersServer.Verb] => CallersServer.RunAsync(),
        _ => Root().Parse(arguments).InvokeAsync(),
    };

    private static RootCommand Root() => new("Mesh and its peers, measured side by side.")
    {
        ClusterVerb.Command,
        DurableVerb.Command,
        DatabaseVerb.BusyKey.Command,
        DatabaseVerb.LargeState.Command,
        DatabaseVerb.BusyMailbox.Command,
        DatabaseVerb.Outbox.Command,
        DatabaseVerb.OutboxRows.Command,
        DatabaseVerb.OutboxReplicas.Command,
        DatabaseVerb.Tables.Command,
        SoakVerb.Command,
        CollectionsVerb.Command,
        WorkflowsVerb.Command,
        DatabaseVerb.ShortWorkflows.Command,
        JobsVerb.Command,
        BacklogVerb.Command,
        PairVerb.Tls.Command,
        PairVerb.Telemetry.Command,
        PairVerb.GatewayTelemetry.Command,
        RingVerb.Command,
        ScaleVerb.Command,
        FailoverVerb.Command,
        RoutesVerb.Command,
        OverloadVerb.Command,
        GatewayVerb.Command,
        ForwardVerb.Command,
        HttpFailoverVerb.Command,
        RegistryVerb.Command,
        StartupVerb.Command,
        StartsVerb.Command,
        IdleVerb.Command,
        LightTrafficVerb.Command,
        ReplicasVerb.Command,
        KeysVerb.Command,
        TimersVerb.Command,
        ProxyVerb.Command,
        EventsVerb.Command,
        NodeVerb.Command,
        ScaleVerb.NodesCommand,
        StartsVerb.ProcessCommand,
        KestrelVerb.Command,
        ForwardVerb.YarpCommand,
        HttpFailoverVerb.BackendCommand,
    };
}
