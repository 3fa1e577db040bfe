using System.Collections.Concurrent;
using Mesh.Configuration;
using Mesh.Services;
using Mesh.Telemetry;

namespace Mesh.Routing;

/// <summary>The queues of a node's routes and ordered requests. A node that stops lets them finish, and reports the rest. Thread-safe.</summary>
/// <param name="node">The node's clock and log.</param>
/// <param name="start">A node that has never joined a cluster has no calls to finish.</param>
/// <param name="getDefinition">Returns the limits of a service.</param>
internal sealed class OrderedCalls(NodeContext node, StartGate start, Func<string, ServiceDefinition> getDefinition) : IDrainParticipant, IBackgroundWork
{
    private readonly ConcurrentDictionary<string, KeyQueues> _services = new();

    /// <summary>The clock of deadlines.</summary>
    public TimeProvider Clock => node.RequestClock;

    /// <summary>The queues of each service that has a route, or that has got an ordered request.</summary>
    public IEnumerable<KeyQueues> All => _services.Values;

    /// <summary>Reports an ordered request that has no reply, and no sender that could be told so.</summary>
    public void ReportUnobservedFailure(MeshRequest request, in RequestResult result) =>
        node.ThrottledLog.Of(request.Service).OrderedRequestFailed(request.Key!, request.Service, result.Outcome, result.Reason, result.Detail);

    /// <summary>Returns the queues of a service. They are never removed, so the name must not be one that a caller has made up.</summary>
    public KeyQueues GetQueues(string service) =>
        _services.TryGetValue(service, out var queues)
            ? queues
            : _services.GetOrAdd(service, new KeyQueues(getDefinition(service), node.Clock, node.Tracker));

    /// <summary>Rejects the calls that still wait, and all later calls, because the node can send nothing any more.</summary>
    public void OnExited(string description)
    {
        foreach (var queues in All)
        {
            var rejection = new RequestResult { Outcome = Outcome.Unreachable, Reason = Reason.NoCandidate, Detail = description };
            var waiting = queues.Close(rejection);
            if (waiting.Count > 0)
            {
                node.Log.OrderedCallsAbandoned(waiting.Count, queues.Service);
            }

            waiting.ForEach(call => call.Reject(rejection));
        }
    }

    public async Task DrainAsync(TimeSpan timeLeft, CancellationToken cancellationToken) =>
        await FlushAsync().WaitAsync(timeLeft, node.Clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public Task FlushAsync() => start.IsOpen ? Task.WhenAll(All.Select(queues => queues.WaitForQueuedCallsAsync())) : Task.CompletedTask;

    public IEnumerable<string> DescribeRunning() =>
        All.Where(queues => queues.Count > 0).Select(queues => $"an ordered call to '{queues.Service}'");

    public void Discard()
    {
        foreach (var queues in All)
        {
            queues.TakeWaiting().ForEach(call => call.Reject(RequestResults.Resetting));
        }
    }
}
