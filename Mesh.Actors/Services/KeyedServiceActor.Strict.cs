using Akka.Actor;
using Akka.Cluster;
using Mesh.Membership;

namespace Mesh.Services;

/// <content>Strict affinity: keys move with the ring, and work stops when the lease is lost.</content>
internal sealed partial class KeyedServiceActor
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// How long the release of all moved keys waits for those that are still busy on this node. After that only the busy keys wait.
    /// </summary>
    private static readonly TimeSpan BusyInterval = TimeSpan.FromSeconds(1);

    /// <summary>Requests are answered this long before their deadline, so that the reason still reaches the caller.</summary>
    private static readonly TimeSpan AnswerMargin = TimeSpan.FromMilliseconds(100);

    private readonly HashSet<string> _leaving = []; // keys of other nodes whose actors have not stopped yet
    private List<Activate> _gaining = []; // for keys that former owners have not released; bounded by the queue limit
    private bool _hasLease = true; // at the last check
    private bool _canLoseLease = true; // false while this node is a replica that is Up
    private int _checkedRings; // number of rings that were checked for keys of other nodes
    private Action? _unsubscribe;

    private KeyOwnershipGuard Keys => _host.Strict ?? throw new InvalidOperationException("this node's actor system has not started yet");

    /// <summary>Whether there is work to stop, also of keys that are stopping, or a lease to wait for.</summary>
    private bool DependsOnLease =>
        (_canLoseLease && (!_host.Activations.IsEmpty || _stopping.Count > 0)) || _gaining.Count > 0 || Keys.State.Unfenced.Any();

    private void ReceiveStrict()
    {
        Receive<MeshView>(view =>
        {
            _canLoseLease = view.Self is not { IsReplica: true, Status: MemberStatus.Up };
            Keys.ApplyView(view);
            StopMovedKeys();
            CheckLeaseOften();
        });
        Receive<CheckLease>(_ => OnCheckLease());
        Receive<Settled>(_ => RetryGaining());
        Receive<ReportBusy>(_ => OnReportBusy());
    }

    private void StartStrict()
    {
        var (self, keys) = (Self, Keys);
        var retry = () => self.Tell(Settled.Instance, ActorRefs.NoSender);
        keys.Settled += retry;
        _unsubscribe = () => keys.Settled -= retry;
        StopMovedKeys(); // after a restart it has no actors
        CheckLeaseOften();
    }

    private void StopStrict()
    {
        _unsubscribe?.Invoke();
        foreach (var waiting in _gaining)
        {
            _host.TurnAway(waiting.Request, _host.Unavailable);
        }
    }

    /// <summary>After a change of the ring: stops the actors of keys that another node owns.</summary>
    private void StopMovedKeys()
    {
        var rings = Keys.Rings;
        if (rings == _checkedRings)
        {
            return;
        }

        _checkedRings = rings;
        foreach (var (_, activation) in _host.Activations)
        {
            if (Keys.OwnershipAt(activation.Position) == KeyOwnership.NotOwner)
            {
                Stop(activation, DeactivationReason.Moved);
            }
        }

        // Keys that are already stopping may belong to another node in this ring, and must have stopped too.
        _leaving.UnionWith(_stopping.Keys.Where(key => Keys.OwnershipAt(_host.PositionOf(key)) == KeyOwnership.NotOwner));
        ReportIfReleased();
        RetryGaining();
        if (_leaving.Count > 0)
        {
            Timers.StartPeriodicTimer("busy", ReportBusy.Instance, BusyInterval);
        }
    }

    private void HasStopped(string key)
    {
        if (_leaving.Remove(key))
        {
            ReportIfReleased();
        }
    }

    private void ReportIfReleased()
    {
        if (_leaving.Count == 0 && _checkedRings > 0)
        {
            Keys.ReportWorkStopped(_checkedRings);
        }
    }

    /// <summary>
    /// Releases all keys except those that are still busy on this node. If their state is stored, a request that ignores its deadline holds
    /// back nothing: once another node has claimed the key, that request can't change it.
    /// </summary>
    private void OnReportBusy()
    {
        if (_leaving.Count == 0)
        {
            Timers.Cancel("busy");
            return;
        }

        var (now, busy) = (_host.Now, new List<ulong>(_leaving.Count));
        foreach (var key in _leaving)
        {
            var overdue = _stopping.GetValueOrDefault(key)?.Activation.OverdueAt(now);
            if (overdue is not null)
            {
                _host.HangWatch.Report(overdue);
            }

            if (overdue is null || !_host.Definition.IsDurable)
            {
                busy.Add(_host.PositionOf(key));
            }
        }

        if (BusyKeys.Of(busy) is { } few)
        {
            Keys.ReportWorkStopped(_checkedRings, few);
        }
        else
        {
            StopJobsOfMovedKeys(); // all moved keys would wait for the longest job
        }
    }

    private void StopJobsOfMovedKeys()
    {
        foreach (var key in _stopping.Values.Where(key => key.Activation.StopReason == DeactivationReason.Moved))
        {
            key.Activation.Cancel();
        }
    }

    /// <summary>Starts to check the leases, which goes on while something depends on them.</summary>
    private void CheckLeaseOften()
    {
        if (!Timers.IsTimerActive("look") && DependsOnLease)
        {
            _hasLease = true; // or there would be no such work
            Timers.StartPeriodicTimer("look", CheckLease.Instance, CheckInterval);
        }
    }

    private void OnCheckLease()
    {
        if (!DependsOnLease)
        {
            Timers.Cancel("look");
            return;
        }

        Keys.CheckExpiredLeases();
        var hasLease = Keys.HasLease;
        if (_hasLease && !hasLease)
        {
            if (!_host.Activations.IsEmpty)
            {
                var service = _host.Definition.Name;
                _host.Log.Of(service).StrictWorkStopped(service, _host.Activations.Count);
            }

            // Keys with state stay: nothing runs without a lease, and if they move meanwhile, they are stopped then.
            _host.CancelRequests();
            foreach (var (_, activation) in _host.Activations.Where(one => !one.Value.Handler.HasState))
            {
                Stop(activation, DeactivationReason.LeaseLost);
            }
        }

        _hasLease = hasLease;
        RetryGaining();
    }

    private void LogIfStandIn(Activation activation)
    {
        if (Keys.FindFailedRivalsAt(activation.Position) is { Length: > 0 } silent)
        {
            var (service, names) = (_host.Definition.Name, string.Join(", ", silent.Select(node => node.Name)));
            _host.Log.Of($"{service} {names}").StandsIn(service, names);
        }
    }

    private void WaitToGain(Activate waiting)
    {
        if (_host.TimeLeft(waiting.Request) > AnswerMargin)
        {
            _gaining.Add(waiting);
            CheckLeaseOften();
        }
        else
        {
            _host.TurnAway(waiting.Request, _host.Moved);
        }
    }

    private void RetryGaining()
    {
        if (_gaining.Count == 0)
        {
            return;
        }

        var waiting = _gaining;
        _gaining = [];

        // The check examines the reports of all members, so it runs once for each key. That also keeps the order of a key's requests.
        var stillGaining = new HashSet<string>();
        foreach (var activate in waiting)
        {
            if (stillGaining.Contains(activate.Request.Key!))
            {
                WaitToGain(activate);
                continue;
            }

            var before = _gaining.Count;
            OnActivate(activate);
            if (_gaining.Count > before)
            {
                stillGaining.Add(activate.Request.Key!);
            }
        }
    }

    private sealed class CheckLease : INoSerializationVerificationNeeded
    {
        public static CheckLease Instance { get; } = new();
    }

    private sealed class ReportBusy : INoSerializationVerificationNeeded
    {
        public static ReportBusy Instance { get; } = new();
    }

    private sealed class Settled : INoSerializationVerificationNeeded
    {
        public static Settled Instance { get; } = new();
    }
}
