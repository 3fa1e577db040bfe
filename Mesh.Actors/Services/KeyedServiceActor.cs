using Akka.Actor;
using Mesh.Contracts;

namespace Mesh.Services;

/// <summary>
/// Makes a service's keys active on demand and stops them: when idle, when the node drains, and under strict affinity when
/// another node owns them or the lease is lost. Keys with state stay while they have some, also without a lease. The actor of a key is
/// <c>/user/mesh/services/NAME/KEY</c>.
/// </summary>
internal sealed partial class KeyedServiceActor : ReceiveActor, IWithTimers
{
    private readonly KeyedHost _host;
    private readonly IKeyHandlerFactory _factory;
    private readonly List<Drain> _drains = []; // completed when their keys have stopped
    private readonly HashSet<string> _lostKeys = []; // their state was in memory, and has ended with the drain
    private int _keys; // the host's activations: counting them takes all of their locks

    public KeyedServiceActor(KeyedHost host, IKeyHandlerFactory factory)
    {
        _host = host;
        _factory = factory;

        Receive<Activate>(OnArrived);
        Receive<StopIdle>(_ => OnStopIdle());
        Receive<Evict>(message => OnEvict(message.Cutoff));
        Receive<Finished>(message => OnFinished(message.Activation));
        Receive<ExpireWaiting>(_ => OnExpireWaiting());
        Receive<Drain>(OnDrain);
        Receive<ReadersEnded>(_ => CompleteDrains());
        Receive<Terminated>(message => OnActorStopped(message.ActorRef));
        Receive<Stopped>(message => OnStopped(message.Activation));
        if (host.Definition.IsStrict)
        {
            ReceiveStrict();
        }
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer("stop-idle", StopIdle.Instance, _host.Definition.PassivateAfter / 4);
        if (_host.Definition.IsStrict)
        {
            StartStrict();
        }

        _host.ActivationLine.Clear(); // an earlier actor may have failed before it had counted its requests
        _host.Owner = Self;
    }

    protected override void PostStop()
    {
        _host.Owner = null;
        _host.CancelWork();
        foreach (var activation in _host.Activations.Values.Concat(_stopping.Values.Select(key => key.Activation)))
        {
            _host.CloseFailed(activation, _host.Unavailable);
            activation.Actor?.OnStopped();
        }

        _host.Activations.Clear();
        _host.Stopping.Clear();
        StopStrict();
        foreach (var waiting in _stopping.Values.SelectMany(key => key.Waiting))
        {
            _host.TurnAway(waiting.Request, _host.Unavailable);
        }

        _drains.ForEach(drain => drain.Drained.TrySetResult());
    }

    /// <summary>Akka's default, which stops an actor that can't be created; the cause is kept to answer its requests.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(fault =>
    {
        if (fault is ActorInitializationException { Actor: { } actor }
            && _host.Activations.TryGetValue(ActorKeys.KeyOf(actor), out var activation))
        {
            activation.Actor!.Fault = KeyedActorProducer.CauseOf(fault);
        }

        return Akka.Actor.SupervisorStrategy.DefaultDecider.Decide(fault);
    });

    private void OnArrived(Activate arrived)
    {
        OnActivate(arrived);
        if (arrived.IsInLine)
        {
            _host.ActivationLine.Leave(arrived.Request.Key!);
        }
    }

    private void OnActivate(Activate waiting)
    {
        var key = waiting.Request.Key!;
        if (_host.RefusalOf(_host.PositionOf(key), out var isGaining, waiting.Request.Chain) is { } refusal)
        {
            _host.TurnAway(waiting.Request, refusal);
        }
        else if (isGaining)
        {
            WaitToGain(waiting);
        }
        else if (_stopping.TryGetValue(key, out var stopping))
        {
            WaitForStop(stopping, waiting);
        }
        else if (_lostKeys.Contains(key))
        {
            _host.TurnAway(waiting.Request, _host.StoppedByDrain); // the caller must not mistake an empty state for the key's state
        }
        else if (!_host.Activations.TryGetValue(key, out var activation))
        {
            CreateFor(waiting);
        }
        else if (!_host.TryDispatch(activation, waiting.Request, waiting.IsRedelivery))
        {
            WaitForStop(Leave(activation), waiting); // it closed itself, and its Stopped is on its way
        }
    }

    private void CreateFor(Activate waiting)
    {
        if (_host.AnswerWithoutActivation?.Invoke(waiting.Request.Payload, _host.Background) is { } answer)
        {
            _host.TurnAway(waiting.Request, answer);
            return;
        }

        TrimIfMemoryIsShort();
        if (_keys >= _host.KeyLimit && !TryMakeRoom())
        {
            _host.RejectKey(waiting.Request);
            return;
        }

        var key = waiting.Request.Key!;
        var activation = _host.NewActivation(key);
        activation.Handler = _factory.Create(activation, new ServedKey(_host, activation), Context);
        _host.Activations[key] = activation;
        _keys++;
        if (_host.Definition.IsStrict)
        {
            CheckLeaseOften();
            LogIfStandIn(activation);
        }

        _host.TryDispatch(activation, waiting.Request, waiting.IsRedelivery);
    }

    private void OnStopIdle()
    {
        foreach (var (_, activation) in _host.Activations)
        {
            var idle = _host.IdleTime(activation);
            var forgets = _host.Definition.ForgetAfter > TimeSpan.Zero && idle >= _host.Definition.ForgetAfter;
            if (idle >= _host.Definition.PassivateAfter && !activation.Handler.HasWaitingWork && activation.TryClose(forgets))
            {
                Stop(activation, DeactivationReason.Idle);
            }
        }
    }

    private void OnFinished(Activation activation)
    {
        if (activation.Handler.IsFinished && activation.TryClose())
        {
            Stop(activation, DeactivationReason.Idle);
        }
    }

    private void OnDrain(Drain drain)
    {
        _drains.Add(drain);
        StopJobsOfMovedKeys();
        foreach (var (_, activation) in _host.Activations)
        {
            if (!drain.OnlyWithHooks || activation.HasDeactivationHook)
            {
                Stop(activation, DeactivationReason.Draining);
            }
        }

        RetryGaining();
        CompleteDrains();
    }

    /// <summary>
    /// Refuses new requests for the key, and stops it after those that entered before; if its actor is still loading its
    /// state, that is cancelled.
    /// </summary>
    private void Stop(Activation activation, DeactivationReason reason)
    {
        var isIdle = activation.Close(reason);
        activation.Cancel(stopsJob: reason != DeactivationReason.Moved || _host.Definition.InterruptsMovedJobs);
        Leave(activation);
        if (isIdle)
        {
            _ = _host.StopAsync(activation);
        }
    }

    /// <summary>Called when the actor of a key has stopped: for good, by itself, or because it could not be created.</summary>
    private void OnActorStopped(IActorRef actor)
    {
        var key = ActorKeys.KeyOf(actor);
        if ((_host.Activations.GetValueOrDefault(key) ?? _stopping.GetValueOrDefault(key)?.Activation)
            is not { Actor: { } stopped } activation
            || !stopped.Actor.Equals(actor))
        {
            return;
        }

        var waiting = activation.CloseAndTakeWaiting(out var isIdle);
        stopped.OnStopped(); // the request that it has not reached comes first
        waiting.ForEach(_host.SendAgain);
        if (isIdle)
        {
            _ = _host.StopAsync(activation);
        }
    }

    private void OnStopped(Activation activation)
    {
        _host.Stopping.TryRemove(activation.Key, out _);
        if (!_stopping.Remove(activation.Key, out var stopping))
        {
            Remove(activation); // it closed itself
        }

        if (_host.IsDraining && activation.Handler is { IsStored: false, IsEmpty: false })
        {
            _lostKeys.Add(activation.Key);
        }

        HasStopped(activation.Key);
        if (stopping is not null)
        {
            _host.ActivationLine.Enter(activation.Key); // the first request activates the key, and a new one must not overtake the rest
            while (stopping.Waiting.TryDequeue(out var next))
            {
                OnActivate(next);
            }

            _host.ActivationLine.Leave(activation.Key);
        }

        CompleteDrains();
    }

    private void Remove(Activation activation)
    {
        if (_host.Activations.TryRemove(new(activation.Key, activation)))
        {
            _keys--;
        }
    }

    private void CompleteDrains()
    {
        if (_drains.Count > 0 && _stopping.Count == 0 && (_host.Readers == 0 || _drains.TrueForAll(drain => drain.OnlyWithHooks)))
        {
            _drains.ForEach(drain => drain.Drained.TrySetResult());
            _drains.Clear();
        }
    }

    /// <summary>A request whose key was not active when it arrived.</summary>
    /// <param name="Request">The request.</param>
    /// <param name="IsRedelivery">Whether an actor of the key stopped before it reached the request.</param>
    internal sealed record Activate(IncomingRequest Request, bool IsRedelivery = false) : INoSerializationVerificationNeeded
    {
        /// <summary>Whether the request is counted in the <see cref="ActivationLine"/>.</summary>
        public bool IsInLine { get; init; }
    }

    /// <summary>Says that a key may be <see cref="IKeyHandler.IsFinished"/>.</summary>
    internal sealed record Finished(Activation Activation) : INoSerializationVerificationNeeded;

    /// <summary>Stops the idle keys that have not been used after a monotonic time.</summary>
    internal sealed record Evict(TimeSpan Cutoff) : INoSerializationVerificationNeeded;

    /// <summary>Says that a key is not active any more.</summary>
    internal sealed record Stopped(Activation Activation) : INoSerializationVerificationNeeded;

    /// <summary>Stops every key, or every key that has a deactivation hook.</summary>
    internal sealed record Drain(TaskCompletionSource Drained, bool OnlyWithHooks = false) : INoSerializationVerificationNeeded;

    /// <summary>Sent while the node drains, when the last read-only request has ended.</summary>
    internal sealed class ReadersEnded : INoSerializationVerificationNeeded
    {
        public static ReadersEnded Instance { get; } = new();
    }

    /// <summary>Stops the keys that have been idle for long enough.</summary>
    internal sealed class StopIdle : INoSerializationVerificationNeeded
    {
        public static StopIdle Instance { get; } = new();
    }
}
