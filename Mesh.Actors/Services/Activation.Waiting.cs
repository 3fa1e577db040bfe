using Mesh.Contracts;

namespace Mesh.Services;

/// <content>Calls that wait too long: past their own deadline or <c>max-queue-wait</c>, in a call cycle, or behind a call that hangs.</content>
internal sealed partial class Activation
{
    /// <summary>A commit that takes less time delays no other call noticeably.</summary>
    private static readonly TimeSpan LongStoreWait = TimeSpan.FromSeconds(1);

    /// <summary>Requests are answered this long before their deadline, so that the reason still reaches the caller.</summary>
    private static readonly TimeSpan AnswerMargin = TimeSpan.FromMilliseconds(100);

    private bool _isStuck; // the running call ignores that its deadline has passed
    private bool _isWatched; // the host sweeps the calls that wait here
    private KeyedCall? _storing; // the running call, if it awaited the store at the last sweep
    private TimeSpan _storingSince;
    private WaitMeter? _meter; // null until a call has waited, and without max-queue-wait
    private bool _hasEndedCall;

    /// <summary>Whether the running call has waited long for the store. As of the last <see cref="Sweep"/>.</summary>
    public bool AwaitsStore { get; private set; }

    /// <summary>The running call, if it ignores that its deadline has passed. As of the last <see cref="Sweep"/>.</summary>
    public KeyedCall? Hung { get; private set; }

    /// <summary>Whether the key's queue waits for the method of another call. The key's first call includes its activation.</summary>
    private bool IsBehindCall =>
        _hasEndedCall && _running is { Kind: RequestKind.Call, AwaitsThread: false } && !Handler.AwaitsStore && !Handler.StoreMayBeLost;

    private TimeSpan MeterTotal => _meter?.Total ?? TimeSpan.Zero;

    /// <summary>
    /// Removes calls that waited past their deadline, or that the running call itself waits for, and refuses new ones while that call is
    /// long past its own deadline. If it waits for the store, it is not at fault: then the others keep waiting, and are removed early
    /// enough for the reason to reach their callers.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="expired">Receives the calls that must be answered.</param>
    /// <param name="cyclic">Receives those that the running call waits for.</param>
    /// <param name="excess">Receives those that the <see cref="OverloadRule"/> or <c>max-queue-wait</c> rejects.</param>
    /// <returns>Whether to sweep again; otherwise <see cref="TryEnter"/> reports when to resume.</returns>
    public bool Sweep(TimeSpan now, List<KeyedCall> expired, List<KeyedCall> cyclic, List<KeyedCall> excess)
    {
        using (_gate.Enter())
        {
            CountWait();
            var isStoring = _running is not null && Handler.AwaitsStore;
            (_storing, _storingSince) = isStoring ? (_running, _running == _storing ? _storingSince : now) : (null, default);
            AwaitsStore = isStoring && now - _storingSince >= LongStoreWait;
            Hung = !isStoring && _running is not null && IsOverdue(_running, now) ? _running : null;
            _isStuck = Hung is not null;
            var leaves = AwaitsStore ? now + AnswerMargin : now;
            if (AwaitsStore || (isStoring && Handler.StoreMayBeLost))
            {
                RestartWaits(now);
            }

            var isShedding = !_isClosed && Overload?.IsShedding(now) == true; // the calls of a closed key may run on its next owner
            var callsBehind = _waiting;
            KeyedCall? before = null;
            for (var call = _first; call is not null;)
            {
                var next = call.Next;
                callsBehind--;
                var list = call.Deadline <= leaves ? expired : null;
                list ??= _running is not null && call.WaitsForItself(_running, isStoring) ? cyclic : null;
                list ??= isShedding && call.IsExcess(now, callsBehind) ? excess : null;
                list ??= !_isClosed && call.ExceedsWaitLimit(MeterTotal - call.MeterAtEntry) ? excess : null;
                if (list is null)
                {
                    before = call;
                }
                else
                {
                    Remove(call, before);
                    list.Add(call);
                }

                call = next;
            }

            return _isWatched = _isStuck || _waiting > 0;
        }
    }

    /// <summary>Returns the running call if it ignores that its deadline has passed, whatever it waits for.</summary>
    public KeyedCall? OverdueAt(TimeSpan now)
    {
        using (_gate.Enter())
        {
            return _running is { } running && IsOverdue(running, now) ? running : null;
        }
    }

    /// <summary>Called when the running call has got its thread. The calls behind it have waited for that thread too.</summary>
    public void OnThreadWaitEnded(KeyedCall running, TimeSpan threadWait)
    {
        using (_gate.Enter())
        {
            CountWait();
            running.AwaitsThread = false;
            _meter?.Add(threadWait);
        }
    }

    /// <summary>Call it under the lock, before <see cref="IsBehindCall"/> changes.</summary>
    private void CountWait()
    {
        if (_waiting > 0)
        {
            _meter?.Advance(IsBehindCall);
        }
    }

    /// <summary>A wait for an unavailable store is no sign of overload.</summary>
    private void RestartWaits(TimeSpan now)
    {
        Overload?.Restart(now);
        for (var call = _first; call is not null; call = call.Next)
        {
            call.BeginWait(now);
            call.MeterAtEntry = MeterTotal;
        }
    }

    private static bool IsOverdue(KeyedCall running, TimeSpan now) => running.Deadline + RunningRequests.CancellationGrace <= now;
}
