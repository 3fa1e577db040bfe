using Mesh.Contracts;
using Mesh.FailureDetection;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>This node as a candidate of its own routes: never suspect, and reached without a connection.</summary>
internal sealed class LocalPeer(string name, ServiceHosts services, IReplySink sink, PublishedStandAside? standAside = null) : IPeer, IRowReadingPeer
{
    private int _inFlight;

    /// <inheritdoc cref="Telemetry.NodeContext.Tracker"/>
    public WorkTracker? Tracker { get; init; }

    public string Name => name;

    public bool IsSuspect => false;

    public bool IsSilent => false;

    public bool IsDraining => services.IsDraining;

    public bool CanStandIn => Status.CanStandIn;

    public ReplicaStatus Status => standAside?.Status ?? ReplicaStatus.None;

    public Suspicion Suspicion => default;

    public int InFlight => Volatile.Read(ref _inFlight);

    public TimeSpan? RoundTrip => null;

    public SendResult TrySend(InFlightRequest request)
    {
        using var tracked = Tracker?.Enter();

        // The handler owns its payload, which it may still read after the caller's deadline.
        var incoming = new IncomingRequest(
            request.WireId, sink, request.Service, request.Key, request.Payload.ToArray(), request.Deadline)
        {
            RequestId = request.RequestId,
            MayHaveRun = request.MayHaveRun || request.IsRepeated,
            ReadsRow = request is PendingRequest { ReadsRow: true },
            Trace = request.AttemptTrace,
            Metadata = request.Metadata,
        };
        var onCallersThread = request.IsOnCallersThread && !CallersTransaction.IsBoundToThread();
        var isFromActor = request is { IsStarting: true, IsOnCallersThread: false };
        var refusal = MayBeRefusedHere(request, incoming) ? services.RefusalWithoutLease(incoming) : null;
        Interlocked.Increment(ref _inFlight);
        request.PublishInFlight();
        if (onCallersThread)
        {
            services.Accept(incoming);
        }
        else if (refusal is { } answer)
        {
            incoming.Answer(answer); // in the pool's queue it would count as one that may have run, if its deadline passed there
        }
        else if (isFromActor && services.OnlyQueues(incoming))
        {
            services.Accept(incoming with { MustNotBlockThread = true }); // threads of the pool would queue such requests in any order
        }
        else
        {
            // The request was rerouted by a thread that reads a connection or watches peers, or it comes from an actor: a handler
            // must not block any of them. Or the caller's thread has a transaction, which the handler must not join.
            WorkPool.Queue(new Acceptance(services, incoming), preferLocal: false);
        }

        return SendResult.Sent;
    }

    public bool CanReadRows(string service) =>
        services.FindKeyed(service) is { RowReader: { } reader } host && host.FindRowReadObstacle(reader) is null;

    public string? DescribeReads(string service)
    {
        if (services.FindKeyed(service) is not { RowReader: { } reader } host)
        {
            return null;
        }

        return host.FindRowReadObstacle(reader) is { } obstacle
            ? $"read-only calls take the same route, because {obstacle}"
            : "this node answers read-only calls from the key's row, without asking the owner";
    }

    public void AttemptEnded() => Interlocked.Decrement(ref _inFlight);

    public void Cancel(ulong id)
    {
        using var tracked = Tracker?.Enter();
        services.Cancel(sink, id);
    }

    /// <summary>Whether it was last refused for a missing lease, and no answer can be remembered under its id.</summary>
    private static bool MayBeRefusedHere(InFlightRequest request, in IncomingRequest incoming) =>
        request is PendingRequest { Retry.LastReason: Reason.NoLease, MayHaveRun: false, ReadsRow: false } && incoming.CallersId is null;

    private sealed class Acceptance(ServiceHosts services, IncomingRequest request) : IThreadPoolWorkItem
    {
        public void Execute() => services.Accept(request);
    }
}
