using System.Security.Cryptography;
using Mesh.Keys;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Workflows;

/// <summary>
/// Holds what all instances of one workflow share on a node. It keeps nothing for an instance that only waits. Thread-safe.
/// </summary>
internal sealed class WorkflowEngine : IDisposable
{
    /// <summary>A report is repeated by its sender, so it needs no request ID and no stored reply.</summary>
    public static readonly RequestOptions ReportOptions = new() { Idempotent = false };

    private uint _number;

    /// <param name="definition">The workflow.</param>
    /// <param name="node">This node.</param>
    /// <param name="provider">Supplies the dependencies of the workflow's class.</param>
    /// <param name="relay">Sends requests to the workflow's instances.</param>
    /// <param name="host">The cluster and the store.</param>
    public WorkflowEngine(
        WorkflowDefinition definition,
        NodeContext node,
        IServiceProvider provider,
        RelayToInstance relay,
        EngineHost host)
    {
        (Definition, Clock, Host) = (definition, node.RequestClock, host);
        Activator = new(definition, provider, node.ThrottledLog)
        {
            GetSendFilters = provider.GetRequiredService<CallPipeline>().GetSendFilters,
            StepFilters = provider.GetRequiredService<StepFilters>().All,
        };
        Faults = new(SendAsync);
        Replayer = new(definition, Activator, Faults.Add);
        Turns = new(definition.Settings.MethodTimeout, holdsThread: host.Calls.HasOwnPool);
        Monitor = new(definition.Service, node);
        Steps = new(definition, node, SendAsync, host, Monitor.OnAttemptEnded);
        Waits = new(definition, node, host, Steps, Monitor.Blocked);
        Backlog = new(host, Clock);
        Pacing = definition.Settings.ConcurrentStarts is { } places
            ? new(definition.Service, places, Clock, node.ThrottledLog, host.Calls, host.IsLimitBehindAsync)
            : null;
        Ends = new(Clock);
        Answers = new(Clock);
        Relay = new(definition, node, relay, () => Steps.IsDraining);
        NextNumber = () => Interlocked.Increment(ref _number);

        ValueTask<RequestResult> SendAsync(string key, byte[] payload) => relay(key, payload, ReportOptions, CancellationToken.None);
    }

    public WorkflowDefinition Definition { get; }

    public TimeProvider Clock { get; }

    public WorkflowActivator Activator { get; }

    public Replayer Replayer { get; }

    public PendingFaults Faults { get; }

    public TurnRunner Turns { get; }

    public WorkflowMonitor Monitor { get; }

    public StepRunner Steps { get; }

    public EngineHost Host { get; }

    public WaitWatch Waits { get; }

    public BacklogCounter Backlog { get; }

    public StartPacing? Pacing { get; }

    /// <summary>The callers that wait for the end of an instance, by its ID.</summary>
    public CommitWaiters<Instance> Ends { get; }

    /// <summary>The callers that wait for the answer to a request, by its ID.</summary>
    public CommitWaiters<OperationOutcome> Answers { get; }

    public RequestRelay Relay { get; }

    /// <inheritdoc cref="TurnFacts.NextNumber"/>
    public Func<uint> NextNumber { get; }

    /// <summary>Returns a random ID of 64 bits.</summary>
    public Func<string> CreateId { get; init; } = static () => RandomNumberGenerator.GetHexString(16, lowercase: true);

    public void Dispose()
    {
        Steps.Dispose();
        Waits.Dispose();
        Monitor.Dispose();
    }
}

/// <summary>Lets the container supply the engine of one contract.</summary>
/// <typeparam name="TContract">The workflow's contract.</typeparam>
internal sealed record WorkflowEngine<TContract>(WorkflowEngine Value);

/// <summary>Lets the container supply the node's step filters, outermost first.</summary>
internal sealed record StepFilters(IReadOnlyList<IStepFilter> All);
