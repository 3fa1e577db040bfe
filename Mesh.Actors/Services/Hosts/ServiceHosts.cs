using System.Collections.Frozen;
using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>The services that this node offers. Thread-safe.</summary>
/// <param name="hosts">One for each service.</param>
/// <param name="running">The requests that the hosts run asynchronously; null where nothing is ever cancelled.</param>
/// <param name="dedup">Detects repeated request ids; null lets every request run.</param>
internal sealed class ServiceHosts(
    IEnumerable<ServiceHost> hosts, RunningRequests? running = null, Deduplicator? dedup = null)
{
    private volatile bool _isDraining;

    private readonly FrozenDictionary<string, ServiceHost> _hosts =
        hosts.ToFrozenDictionary(host => host.Definition.Name);

    public IEnumerable<ServiceHost> All => _hosts.Values;

    /// <summary>The hosts of all keys, including the mailboxes of stateless services.</summary>
    public IEnumerable<KeyedHost> Keyed => All.Select(host => host.Keyed).OfType<KeyedHost>();

    /// <summary>Notified of each request, so that timers run at full pace.</summary>
    public BusyState Busy { get; init; } = new();

    /// <summary>
    /// Takes the requests that belong to a service but to none of its keys, and returns false for all others. It is asked only for keys
    /// that start with a dollar sign. Set before the first request.
    /// </summary>
    public Func<IncomingRequest, bool>? TryAcceptSystemRequest { get; set; }

    /// <summary>Whether requests wait or run here.</summary>
    public bool HasRequests
    {
        get
        {
            foreach (var host in _hosts.Values)
            {
                if (host.Pending > 0)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Whether some service has its state or its messages in a store.</summary>
    public bool HasDurable => _hosts.Values.Any(host => host.Definition.ReceivesMessages);

    /// <summary>Whether this node takes new work only if no other can. Never reset.</summary>
    public bool IsDraining
    {
        get => _isDraining;
        set => _isDraining = value;
    }

    /// <summary>Whether this node offers the service as strict.</summary>
    public bool IsStrict(string service) => _hosts.TryGetValue(service, out var host) && host.Definition.IsStrict;

    /// <summary>Returns the host of a service's keys; null if the service is not keyed, or is not offered here.</summary>
    public KeyedHost? FindKeyed(string service) => _hosts.GetValueOrDefault(service) as KeyedHost;

    /// <summary>Whether a name is the <see cref="StatelessMailboxes.HandoverName"/> of a service of this node.</summary>
    public bool IsHandoverName(string name) => All.Any(host => (host as HandlerHost)?.Mailboxes?.HandoverName == name);

    /// <summary>The answer to a strict request while this node has no lease; otherwise null. Runs no code of a service.</summary>
    public AttemptReply? RefusalWithoutLease(in IncomingRequest request) =>
        request.Key is { } key && _hosts.GetValueOrDefault(request.Service) is KeyedHost { HasLostLease: true } host
            ? host.RefusalOf(host.PositionOf(key), out _)
            : null;

    /// <summary>Whether <see cref="Accept(in IncomingRequest)"/> honors <see cref="IncomingRequest.MustNotBlockThread"/> for a request.</summary>
    public bool OnlyQueues(in IncomingRequest request) => request.Key is not ['$', ..] && _hosts.GetValueOrDefault(request.Service) is KeyedHost;

    /// <summary>Announces the requests that come next to the service of the first one; see <see cref="ServiceHost.Prefetch"/>.</summary>
    public void Prefetch(ReadOnlySpan<IncomingRequest> next)
    {
        if (next.Length > 2 && _hosts.TryGetValue(next[0].Service, out var host))
        {
            host.Prefetch(next[..Math.Min(next.Length, ServiceHost.MaxPrefetched)]);
        }
    }

    /// <summary>Passes the request to its service. Doesn't throw, because the caller has more requests to process.</summary>
    public void Accept(in IncomingRequest request)
    {
        if (!_hosts.TryGetValue(request.Service, out var host))
        {
            request.Answer(AttemptReply.Rejected(Reason.UnknownService, $"this node does not offer the service '{request.Service}'."));
        }
        else if (request.Key is not null && RequestKey.FaultOf(request.Key) is { } fault)
        {
            request.Answer(AttemptReply.Rejected(Reason.InvalidKey, fault));
        }
        else if (request.Key is not ['$', ..] || TryAcceptSystemRequest?.Invoke(request) != true)
        {
            host.Traffic.Count(request.Key);
            if (request.Metadata is { IsExternal: true } && host.IsInternalCall?.Invoke(request.Payload) == true)
            {
                Accept(host, request with { RequestId = null }); // the service rejects it, and its ID must not find an earlier reply
            }
            else if (request.RequestId is null || dedup is null)
            {
                Accept(host, request);
            }
            else
            {
                AcceptOnce(host, dedup, request);
            }

            Busy.Begin(); // for those that wait or run on
        }
    }

    /// <summary>Cancels a request whose caller no longer waits, wherever it is.</summary>
    public void Cancel(IReplySink sink, ulong id)
    {
        if (running is null || TryLeaveRun(sink, id))
        {
            return;
        }

        running.Cancel(sink, id);
        if (TryLeaveRun(sink, id))
        {
            running.TakeEarlyCancellation(sink, id); // it joined its run at this moment
        }
    }

    /// <inheritdoc cref="RunningRequests.CancelAll"/>
    public void CancelAll(string service) => running?.CancelAll(service);

    /// <inheritdoc cref="Deduplicator.Clear"/>
    public void ForgetReplies() => dedup?.Clear();

    /// <summary>Cancels all running requests, and every later one when it starts.</summary>
    public void Stop() => running?.Stop();

    /// <summary>Ends overdue requests and removes expired entries; called every few milliseconds.</summary>
    public void Sweep(TimeSpan now)
    {
        running?.Sweep(now);
        dedup?.Sweep();
        foreach (var host in _hosts.Values)
        {
            host.Sweep(now);
            host.Traffic.Sweep(now);
        }
    }

    private bool TryLeaveRun(IReplySink sink, ulong id) => dedup?.TryCancel(sink, id) == true;

    private void AcceptOnce(ServiceHost host, Deduplicator ids, in IncomingRequest request)
    {
        var begins = ids.TryBegin(request, out var run, remembers: !host.Definition.IsDurable);
        if (running?.TakeEarlyCancellation(request.Sink, request.Id) == true)
        {
            TryLeaveRun(request.Sink, request.Id); // the cancellation came before its request id was registered
        }

        if (begins)
        {
            Accept(host, run);
        }
    }

    private static void Accept(ServiceHost host, in IncomingRequest request)
    {
        try
        {
            host.Accept(request);
        }
        catch (Exception fault)
        {
            ServiceHost.Fail(request, fault);
        }
    }
}
