using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Services;

/// <summary>
/// Stops this node without losing requests: announces the drain, still accepts requests for a moment, hands back those that wait,
/// and finishes those that run. The node continues to route its own callers' requests to others. Thread-safe.
/// </summary>
internal sealed class Drain(
    NodeContext node, ServiceHosts services, StateGossip states, DrainOptions options, Func<bool> isMember)
{
    private static readonly TimeSpan HandoverCheck = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan OfferInterval = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private Task? _run;
    private IDrainParticipant[] _participants = [];

    /// <summary>Returns whether a call's key is on this node, or on another node that drains.</summary>
    public Func<CallChain, bool> IsOnDrainingNode { get; init; } = static _ => false;

    /// <summary>
    /// Tells other replicas which keys have not stopped; null with seeds. Takes whether they may serve the other keys, and returns whether
    /// one of them will. Called before the first key stops, and then at short intervals.
    /// </summary>
    public Func<bool, bool>? OfferKeys { get; set; }

    /// <summary>Completes when the hosted services that use this node have stopped. Set before the node leaves.</summary>
    public Task ApplicationStopped { get; set; } = Task.CompletedTask;

    /// <summary>Describes what waits or runs on this node.</summary>
    public string RemainingWork => DrainPlan.InWords(
        [.. services.All.Select(host => (host.Definition.Name, host.Pending))]);

    /// <summary>Whether a drain has completed.</summary>
    public bool IsDone => Volatile.Read(ref _run) is { IsCompleted: true };

    /// <summary>
    /// Drains the node, or joins the drain in progress. Completes after <c>mesh.drain.timeout</c> at the latest, and doesn't
    /// throw.
    /// </summary>
    /// <param name="why">The reason, for the log.</param>
    public Task RunAsync(string why)
    {
        lock (_gate)
        {
            return _run ??= RunOnceAsync(why);
        }
    }

    /// <summary>Lets a participant finish its work before the keys of this node stop.</summary>
    public void Add(IDrainParticipant participant)
    {
        lock (_gate)
        {
            _participants = [.. _participants, participant];
        }
    }

    /// <summary>Completes when the nodes that stay have taken this node's strict keys, or after a time limit.</summary>
    public async Task HandOverAsync()
    {
        var until = node.Clock.Monotonic() + DrainPlan.HandoverTimeout;
        while (services.Keyed.Any(host => host.Strict is { State.IsHandingOver: true }) && node.Clock.Monotonic() < until)
        {
            await Task.Delay(HandoverCheck, node.Clock).ConfigureAwait(false);
        }
    }

    /// <summary>Lets the participants send what they have in memory, once the application has stopped or has used its time.</summary>
    public async Task FlushAsync()
    {
        await ApplicationStopped.WaitAsync(DrainPlan.ApplicationTimeout, node.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_participants.Select(participant => participant.FlushAsync()))
            .WaitAsync(DrainPlan.FlushTimeout, node.Clock)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RunOnceAsync(string why)
    {
        var began = node.Clock.Monotonic();
        services.IsDraining = true;
        states.Publish(state => state with { Draining = true });
        node.Log.DrainBegun(why, options.Timeout, RemainingWork);
        using var timeout = new CancellationTokenSource(options.Timeout, node.Clock);
        try
        {
            var participants = Task.WhenAll(_participants.Select(participant => participant.DrainAsync(DrainPlan.WaitForOthers(options), timeout.Token)));
            await Task.Delay(DrainPlan.Announce(options, isMember()), node.Clock, timeout.Token).ConfigureAwait(false);
            await FinishAsync(participants, timeout.Token).ConfigureAwait(false);
            node.Log.DrainEnded((node.Clock.Monotonic() - began).TotalSeconds);
        }
        catch (OperationCanceledException)
        {
            node.Log.DrainCutShort(options.Timeout, RemainingWork);
            await ReleaseJobsAsync().WaitAsync(DrainPlan.ReleaseTimeout, node.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            services.Stop();
        }
        catch (Exception fault)
        {
            node.Log.DrainFailed(fault);
        }
    }

    /// <summary>A job that ignores its token ends only with the process. Without this write, it would count as a crash suspect.</summary>
    private async Task ReleaseJobsAsync()
    {
        var running = services.Keyed.SelectMany(host => host.HangWatch.ListBusy()).Where(key => key is { Method.Job: not null, IsAbandoned: false });
        await Task.WhenAll(running.Select(key => key.Handler.ReleaseJobAsync())).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task FinishAsync(Task participants, CancellationToken cancellation)
    {
        var othersTimeout = Task.Delay(DrainPlan.WaitForOthers(options), node.Clock, cancellation);
        var others = Task.WhenAll(participants, DrainAllAsync(host => !DrainPlan.IsLast(host), cancellation));
        await Task.WhenAny(others, othersTimeout).ConfigureAwait(false);
        var keys = new KeyDrain([.. services.All.OfType<KeyedHost>().Where(DrainPlan.IsLast)], IsOnDrainingNode);
        OfferKeys?.Invoke(false); // other replicas must not move keys to this one any more
        var stopped = Task.WhenAll(others, keys.RunAsync(cancellation));
        while (OfferKeys is { } offer && !stopped.IsCompleted)
        {
            await stopped.WaitAsync(OfferInterval, node.Clock, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (offer(!keys.AwaitsHooks()))
            {
                keys.StopForStandIns();
            }
        }

        await stopped.ConfigureAwait(false);
        OfferKeys?.Invoke(true);
    }

    private Task DrainAllAsync(Func<ServiceHost, bool> which, CancellationToken cancellation) =>
        Task.WhenAll(services.All.Where(which).Select(host => host.DrainAsync(cancellation)));
}
