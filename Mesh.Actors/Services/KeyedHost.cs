using System.Collections.Concurrent;
using Akka.Actor;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Services;

/// <summary>
/// Dispatches a keyed service's requests to their keys, which <see cref="KeyedServiceActor"/> creates and stops.
/// Under strict affinity, <see cref="KeyOwnershipGuard"/> decides which keys may be served here: when a request arrives, and
/// again when its call begins.
/// </summary>
internal sealed partial class KeyedHost : ServiceHost, IRequestOwner
{
    private readonly TimeProvider _clock;
    private readonly ConcurrentQueue<Activation> _crowded = new(); // where requests wait for others of the same key
    private readonly QueueShares _shares = new();
    private KeyOwnershipGuard? _strict;
    private IActorRef? _owner;
    private volatile bool _isDraining;
    private int _unanswered;
    private int _timerTurns; // part of _unanswered; each key has at most one, so they need no limit and take no place of a caller

    public KeyedHost(ServiceDefinition definition, int maxPayloadBytes, TimeProvider clock, RunningRequests running, QueueWaitLimit? waitLimit = null)
        : base(definition, maxPayloadBytes, clock, running, waitLimit)
    {
        _clock = clock;
        Background = new(definition.BackgroundLimit ?? definition.SideWorkLimit, Schedule, clock);
        HangWatch = new(this);
    }

    /// <summary>Finds and abandons the methods that hang.</summary>
    public HangWatch HangWatch { get; }

    /// <summary>Limits the keys that run messages, events and reminders.</summary>
    public BackgroundSlots Background { get; }

    /// <summary>The keys that are active here.</summary>
    public ConcurrentDictionary<string, Activation> Activations { get; } = new();

    /// <summary>The keys that are stopping. A key is added here before it is removed from <see cref="Activations"/>.</summary>
    public ConcurrentDictionary<string, Activation> Stopping { get; } = new();

    /// <summary>The set of the keys whose claim is on its way to the store.</summary>
    public ConcurrentDictionary<Activation, bool> Claiming { get; } = new();

    /// <summary>The requests that are on their way to the <see cref="Owner"/>.</summary>
    public ActivationLine ActivationLine { get; } = new();

    /// <summary>Creates and stops the keys; null before it starts and after it has stopped.</summary>
    public IActorRef? Owner
    {
        get => Volatile.Read(ref _owner);
        set => Volatile.Write(ref _owner, value);
    }

    /// <summary>
    /// Decides which keys may be served here; null under preferred affinity, and before this node knows its incarnation.
    /// </summary>
    public KeyOwnershipGuard? Strict
    {
        get => Volatile.Read(ref _strict);
        set => Volatile.Write(ref _strict, value);
    }

    /// <summary>
    /// Returns the reply to a request for which an inactive key need not be activated, and null for any other request. It takes the
    /// payload and the service's background slots. Null if every request activates its key.
    /// </summary>
    public Func<ReadOnlyMemory<byte>, BackgroundSlots, AttemptReply?>? AnswerWithoutActivation { get; init; }

    /// <summary>Runs all calls; null for the threads of this process.</summary>
    public Action<IThreadPoolWorkItem>? Pool { get; init; }

    /// <summary>Logs failures of the service's keys.</summary>
    public ThrottledLog Log { get; init; } = ThrottledLog.None;

    public override int Pending => Volatile.Read(ref _unanswered);

    /// <summary>Enumerates all keys, so don't call it often.</summary>
    public override int Active
    {
        get
        {
            var active = 0;
            foreach (var (_, activation) in Activations)
            {
                active += activation.IsIdle ? 0 : 1;
            }

            return active;
        }
    }

    public override int Keys => Activations.Count;

    /// <summary>Whether the service is strict and the node has no lease, so that nothing may run.</summary>
    public bool HasLostLease => Strict is { HasLease: false };

    /// <summary>Whether new requests are refused.</summary>
    public bool IsDraining => _isDraining;

    /// <summary>Decides which requests still run while the service drains; null if none does.</summary>
    public KeyDrain? KeyDrain { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public override void Accept(in IncomingRequest request)
    {
        if (request.Key is null)
        {
            request.Answer(AttemptReply.Rejected(
                Reason.KeyRequired, $"service '{Definition.Name}' needs a key, but the request has none. Send the request with a key."));
            return;
        }

        if (request.ReadsRow)
        {
            AcceptRowRead(request);
            return;
        }

        if (RefusalOf(PositionOf(request.Key), out var isGaining, request.Chain) is { } refusal)
        {
            request.Answer(refusal);
            return;
        }

        if (!TryEnterQueue(request))
        {
            return;
        }

        // During a drain the request goes through the actor, so that it does not enter a key that the current round is about to close.
        if (!isGaining
            && !_isDraining
            && !ActivationLine.Contains(request.Key)
            && Activations.TryGetValue(request.Key, out var activation)
            && TryDispatch(activation, request, runsHere: !request.MustNotBlockThread))
        {
            return;
        }

        if (Owner is { } owner)
        {
            ActivationLine.Enter(request.Key);
            owner.Tell(new KeyedServiceActor.Activate(request) { IsInLine = true }, ActorRefs.NoSender);
        }
        else
        {
            TurnAway(request, Unavailable);
        }
    }

    /// <summary>Queues a timer turn for an active key. The turn never runs on the calling thread, and never activates the key again.</summary>
    public void StartTimerTurn(Activation activation, IReplySink sink)
    {
        var request = new IncomingRequest(0, sink, Definition.Name, activation.Key, Payload: default, Now + Definition.BackgroundTimeout)
        {
            InternalKind = RequestKind.TimerTurn,
        };
        Interlocked.Increment(ref _timerTurns);
        Interlocked.Increment(ref _unanswered);
        if (!TryDispatch(activation, request))
        {
            TurnAway(request, Moved);
        }
    }

    /// <summary>Runs the only request of an activation that <see cref="Activation.IsDetached"/>, on another thread.</summary>
    public void StartDetached(Activation activation, in IncomingRequest request)
    {
        Interlocked.Increment(ref _unanswered);
        TryDispatch(activation, request);
    }

    /// <summary>Called by the sink of a timer turn when it gets its reply.</summary>
    public void OnTimerTurnEnded() => Interlocked.Decrement(ref _timerTurns);

    /// <summary>Refuses new requests, lets running ones end, and deactivates every key.</summary>
    /// <exception cref="OperationCanceledException">It took too long: some requests still run.</exception>
    public override Task DrainAsync(CancellationToken cancellation) => StopKeysAsync(onlyWithHooks: false, cancellation);

    /// <summary>Refuses new requests, and deactivates the keys that are active at this moment.</summary>
    /// <exception cref="OperationCanceledException">Some of those keys have not stopped in time.</exception>
    public async Task StopKeysAsync(bool onlyWithHooks, CancellationToken cancellation)
    {
        _isDraining = true;
        if (Owner is { } owner)
        {
            var drained = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            owner.Tell(new KeyedServiceActor.Drain(drained, onlyWithHooks), ActorRefs.NoSender);
            await drained.Task.WaitAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>The key's position on the ring; 0 unless the service is strict, since no other needs it.</summary>
    public ulong PositionOf(string key) => Definition.IsStrict ? Ring.PositionOf(key) : 0;

    /// <summary>Answers a counted request that no key here will handle.</summary>
    public void TurnAway(in IncomingRequest request, in AttemptReply answer)
    {
        Interlocked.Decrement(ref _unanswered);
        request.Answer(answer);
    }

    /// <summary>Passes the request to its key, or answers it if too many wait there; false if the key is stopping.</summary>
    /// <param name="activation">The key.</param>
    /// <param name="request">The request.</param>
    /// <param name="isRedelivery">Whether an actor of the key stopped before it reached this request.</param>
    /// <param name="runsHere">Whether it may run on this thread, and block it.</param>
    public bool TryDispatch(Activation activation, in IncomingRequest request, bool isRedelivery = false, bool runsHere = false)
    {
        var kind = request.InternalKind ?? activation.Handler.Classify(request.Payload.Span);
        if (kind.IsReadOnly())
        {
            return TryRead(activation, request, kind, runsHere);
        }

        var call = new KeyedCall(request, this, activation, kind, isRedelivery);
        var entry = activation.TryEnter(call, out var needsSweep);
        if (needsSweep)
        {
            _crowded.Enqueue(activation);
        }

        switch (entry)
        {
            case Entry.Begins:
                Run(call, runsHere);
                return true;
            case Entry.Full:
                RejectFull(request);
                return true;
            default:
                return entry == Entry.Waits;
        }
    }

    /// <summary>
    /// Answers requests that expire behind another one of their key, even if that one never ends: it may ignore its cancellation,
    /// and only its own key must suffer for that. Also those that the other one waits for, which would never run.
    /// </summary>
    public override void Sweep(TimeSpan now)
    {
        HangWatch.Check(now);
        Threads?.Sweep();
        var (expired, cyclic) = (new List<KeyedCall>(0), new List<KeyedCall>(0)); // these allocate nothing until a call is refused
        var excess = new List<KeyedCall>(0);
        for (var left = _crowded.Count; left > 0 && _crowded.TryDequeue(out var activation); left--)
        {
            if (activation.Sweep(now, expired, cyclic, excess))
            {
                _crowded.Enqueue(activation);
            }

            if (activation.Hung is { } hung)
            {
                HangWatch.Report(hung);
            }
        }

        foreach (var call in expired)
        {
            TurnAway(call.Request, call.Activation.AwaitsStore ? AnswerOf(call.Activation.Handler.RefuseForStore()) : Expired);
        }

        foreach (var call in excess)
        {
            TurnAway(call.Request, Shed.RejectInQueue(call.Request, WaitLimit!, Log));
        }

        foreach (var call in cyclic)
        {
            TurnAway(call.Request, CallCycle.AnswerTo(call.Request, call.Activation.Handler.HasState));
        }
    }

    public Activation NewActivation(string key) =>
        new(key, PositionOf(key), Definition.MailboxLimit, _clock.Monotonic()) { HangWatch = HangWatch, Shares = _shares };

    /// <summary>How long the activation has been idle.</summary>
    public TimeSpan IdleTime(Activation activation) => _clock.Monotonic() - activation.LastUsed;

    /// <summary>How long the caller of a request still waits.</summary>
    public TimeSpan TimeLeft(in IncomingRequest request) => request.Deadline - _clock.Monotonic();

    /// <summary>Whether the last caller of a request has stopped waiting.</summary>
    public bool IsExpired(in IncomingRequest request) => request.WaitedForUntil <= _clock.Monotonic();

    /// <summary>
    /// Cancels running requests, and the work for all active keys, which must then be stopped.
    /// </summary>
    public void CancelWork()
    {
        foreach (var (_, activation) in Activations)
        {
            activation.Cancel();
        }

        CancelRequests();
    }

    /// <summary>Cancels running requests.</summary>
    public void CancelRequests() => Running.CancelAll(Definition.Name);

    /// <summary>
    /// Makes a call cancellable whose handler continues asynchronously. It keeps its key until it ends, unless it only reads.
    /// </summary>
    public RunningRequest Track(in IncomingRequest request, CancellationTokenSource cancellation, bool isReader)
    {
        var running = Running.Add(request, cancellation, isReader ? this : null);
        if (HasLostLease)
        {
            running.Cancel(); // it may have missed CancelWork
        }

        return running;
    }

    /// <summary>Called when such a handler has ended; false if it was abandoned before.</summary>
    public bool Untrack(RunningRequest request) => Running.TryEnd(request);

    /// <summary>Runs a call that has the turn.</summary>
    /// <param name="call">The call.</param>
    /// <param name="runsHere">Whether it may run on this thread, and block it.</param>
    internal void Run(KeyedCall call, bool runsHere = false)
    {
        // A change that begins now would hold its key, and its commit would wait for the pool. In the pool's queue, it can still move.
        var mayStall = !call.IsReader && Strict?.StandAside is { IsPoolHealthy: false };
        if (call.MustWaitForThread)
        {
            call.BeginWait();
            Threads!.Add(call, call.Wait);
        }
        else if (Pool is null && runsHere && !mayStall && DirectExecutor.CanRunHere())
        {
            call.RunHere();
        }
        else
        {
            Schedule(call);
        }
    }

    /// <summary>Runs work on a thread that may run service code.</summary>
    internal void Schedule(IThreadPoolWorkItem work)
    {
        if (Pool is { } pool)
        {
            pool(work);
        }
        else
        {
            WorkPool.Queue(work, preferLocal: false);
        }
    }
}
