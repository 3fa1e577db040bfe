using System.Diagnostics.CodeAnalysis;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Services;

/// <summary>One request to a key, from its arrival to its one answer.</summary>
/// <param name="request">The request.</param>
/// <param name="host">The host of its service.</param>
/// <param name="activation">The key, which the request has entered.</param>
/// <param name="kind">What the request asks the key to do.</param>
/// <param name="isRedelivery">Whether an actor of the key stopped before it reached this request.</param>
[SuppressMessage("Reliability", "CA1001", Justification = "The source has no timer and no link, so there is nothing to free.")]
internal sealed partial class KeyedCall(
    IncomingRequest request, KeyedHost host, Activation activation, RequestKind kind = RequestKind.Call, bool isRedelivery = false)
    : IConfirmedWork, IThreadWaiter
{
    /// <summary>How many calls a thread of the pool runs one after the other before others get their turn.</summary>
    private const int Burst = 32;

    /// <summary>The same limit for the thread that delivers the first call: more requests may wait for that thread.</summary>
    private const int BurstHere = 4;

    /// <summary>
    /// The answer to a call that was cut off, if the key's state is stored. The method may have done more than change that, so only
    /// idempotent requests are sent again.
    /// </summary>
    private static readonly AttemptReply CutOff = new(
        Outcome.Unknown,
        Reason.StoreUnavailable,
        default,
        "the request was interrupted on its node while it was running. The method may have had side effects.");

    private static readonly TimeSpan Never = TimeSpan.MinValue; // a nullable time would make every call larger

    private TimeSpan _queuedAt = Never;
    private TimeSpan _methodTime = Never; // set when the method of a stored key begins a background call
    private CancellationTokenSource? _cancellation; // never reused: the method may keep the token
    private RunningRequest? _tracked;
    private HandlerSpan? _span;
    private RunningCall? _running; // from the start of the handler's code
    private byte _cyclicSweeps;
    private int _isAnswered; // reliable only in a shared turn and in an abandoned activation, where two threads may answer
    private bool _hasWaitedForThread;
    private bool _hasMethodEnded;
    private bool _ownsThread; // the thread has no further work once the call has ended

    public IncomingRequest Request => request;

    public Activation Activation => activation;

    /// <summary>Whether the call is read-only, and interleaves with others.</summary>
    public bool IsReader => kind.IsReadOnly();

    public RequestKind Kind => kind;

    public KeyedHost Host => host;

    /// <summary>Whether the call belongs to a <see cref="SharedTurn"/>, so that its end does not pass the key's turn on.</summary>
    public bool SharesTurn { get; set; }

    /// <summary>How long its last caller still waits.</summary>
    public TimeSpan TimeLeft => Deadline - host.Now;

    public bool IsRedelivery => isRedelivery;

    /// <summary>When its last caller stops waiting, as monotonic time.</summary>
    public TimeSpan Deadline => _tracked?.Deadline ?? request.WaitedForUntil;

    /// <summary>The call behind it in the activation's queue, guarded by its lock.</summary>
    public KeyedCall? Next { get; set; }

    /// <summary>Set by <see cref="BeginWait"/> if the service has <c>max-queue-wait</c>.</summary>
    public QueueWait Wait { get; private set; }

    /// <inheritdoc cref="ServiceHost.MayShed"/>
    public bool MayShed => IsFromCaller && host.MayShed(request);

    /// <inheritdoc cref="ServiceHost.MustWaitForThread"/>
    public bool MustWaitForThread => IsFromCaller && host.MustWaitForThread(request);

    /// <inheritdoc/>
    public bool IsConfirmed { get; set; }

    /// <summary>
    /// Whether the handler's token is cancelled. Exceptions of any type after that are no fault of the handler: database clients,
    /// for example, report their cancellation with exceptions of their own.
    /// </summary>
    private bool IsInterrupted => _tracked is { IsCancelled: true };

    private TimeSpan? MethodTime => _methodTime == Never ? _tracked?.MethodTime : _methodTime;

    private bool IsFromCaller => kind is RequestKind.Call or RequestKind.ReadOnlyCall;

    private bool IsStored => activation.Handler.IsStored;

    private CancellationToken Cancellation => (_cancellation ??= new()).Token;

    /// <summary>
    /// Whether the call waits for its own caller, so that it would never run. Only true when that was so before, too: the caller may
    /// be about to end without waiting for the answer.
    /// </summary>
    /// <param name="running">The call that runs now.</param>
    /// <param name="isStoring">Whether that call waits for the store, and therefore not for this call.</param>
    public bool WaitsForItself(KeyedCall running, bool isStoring)
    {
        var caller = Volatile.Read(ref running._running);
        if (caller?.IsIn(request.Chain) != true || ((isStoring || caller.HasReturned) && host.Safeguards.IsOn(Safeguard.CyclesNeedMethod)))
        {
            _cyclicSweeps = 0;
            return false;
        }

        // A method that blocks on a call with a short deadline must still learn of the cycle.
        var mayWait = caller.IsSynchronous && (kind != RequestKind.Call || host.Now - _queuedAt <= TimeLeft);
        return ++_cyclicSweeps >= (mayWait ? CallCycle.SweepsWhileSynchronous : CallCycle.SweepsWhileAwaiting);
    }

    /// <summary>Called when the method of a stored key begins, which is after the key has been loaded.</summary>
    public void OnMethodBegan()
    {
        if (kind == RequestKind.Call && request.Metadata is { IsBackground: true })
        {
            _methodTime = TimeLeft;
        }
    }

    /// <summary>Called when the call enters a queue. The wait for a thread continues the wait for the key.</summary>
    public void BeginWait()
    {
        if (_queuedAt == Never)
        {
            _queuedAt = host.Now;
            Wait = host.WaitLimit?.BeginWait(Deadline - _queuedAt) ?? default;
        }
    }

    /// <summary>Called when the application's code has returned, and again when the call ends.</summary>
    public void OnMethodEnded() => _hasMethodEnded = true;

    /// <inheritdoc/>
    public bool Resume()
    {
        _hasWaitedForThread = true;
        Run(Burst);
        return _hasMethodEnded;
    }

    /// <inheritdoc/>
    public void Reject()
    {
        if (EndUnbegun(host.RefusalAtBegin(activation) ?? host.Shed.RejectWithoutThread(host.WaitLimit!, host.Log)) is { } next)
        {
            host.Run(next);
        }
    }

    /// <summary>Runs the call, which has the turn, on the thread that delivers it.</summary>
    public void RunHere() => Run(BurstHere);

    /// <summary>Runs the call on a thread of the pool.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        _ownsThread = IsReader;
        Run(Burst);
    }

    /// <summary>Runs the call and those behind it, until one goes on asynchronously. That one's end passes the turn on.</summary>
    private void Run(int burst)
    {
        var call = this;
        for (var left = burst; call is not null; left--)
        {
            if (left == 0 || (call != this && call.MustWaitForThread))
            {
                host.Run(call);
                return;
            }

            call = call.RunOnce();
        }
    }

    /// <summary>Returns the call that comes next; null if there is none, or this one goes on.</summary>
    private KeyedCall? RunOnce()
    {
        if (host.RefusalAtBegin(activation) is { } refusal)
        {
            return EndUnbegun(refusal);
        }

        if (host.Begin(request) is not { } begun)
        {
            return EndUnbegun(answer: null);
        }

        Exception? fault = null;
        Reply reply;
        using (CallersContext.Hide()) // this thread may be the caller's, or have run another call before
        {
            EnterHandler();
            begun = begun with { Kind = kind, Term = host.Strict?.Term ?? 0, IsConfirmed = begun.IsConfirmed || IsConfirmed };
            try
            {
                var running = HandleAsync(begun);
                if (!running.IsCompleted)
                {
                    _ownsThread = false;
                    _tracked ??= host.Track(request, _cancellation!, IsReader); // from here on the call can be cancelled
                    _ = FinishAsync(running);
                    return null;
                }

                reply = running.GetAwaiter().GetResult();
            }
            catch (Exception thrown)
            {
                fault = thrown;
                reply = default;
            }
        }

        return fault is null ? End(host.AnswerOf(reply)) : EndAfter(fault);
    }

    private ValueTask<Reply> HandleAsync(in Request begun) =>
        IsReader ? activation.Handler.ReadAsync(begun, Cancellation) : activation.Handler.HandleAsync(begun, Cancellation);

    private async Task FinishAsync(ValueTask<Reply> running)
    {
        Reply reply = default;
        Exception? fault = null;
        try
        {
            reply = await running.ConfigureAwait(false);
        }
        catch (Exception thrown)
        {
            fault = thrown;
        }

        var next = fault is null ? End(host.AnswerOf(reply)) : EndAfter(fault);
        if (next is null)
        {
            return;
        }

        // This may be any component's thread, and must run no service code. An actor has threads of its own.
        if (activation.Actor is null || next.MustWaitForThread)
        {
            host.Run(next);
        }
        else
        {
            next.RunHere();
        }
    }

    /// <summary>Makes the call the current one of this thread: the handler's own requests carry on the calls that wait for it.</summary>
    private void EnterHandler()
    {
        if (_span is null)
        {
            _span = HandlerSpan.Of(request, host.Node);
        }
        else
        {
            _span.Enter();
        }

        _running ??= new(request.Service, activation.Key, request.Chain) { LacksTerm = !host.Definition.IsStrict };
        _running.Enter();
        if (!IsFromCaller || request.Metadata is { IsBackground: true })
        {
            BackgroundFlow.Enter();
        }

        if (_hasWaitedForThread)
        {
            host.Threads!.EnterCall();
        }
    }
}
