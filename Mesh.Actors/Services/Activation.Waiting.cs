namespace Mesh.Services;

/// <content>Calls that wait too long: past their own deadline, in an overloaded queue, in a call cycle, or behind a call that hangs.</content>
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
    private OverloadRule? _overload; // null until a call has waited, and without max-queue-wait

    /// <summary>Whether the running call has waited long for the store. As of the last <see cref="Sweep"/>.</summary>
    public bool AwaitsStore { get; private set; }

    /// <summary>The running call, if it ignores that its deadline has passed. As of the last <see cref="Sweep"/>.</summary>
    public KeyedCall? Hung { get; private set; }

    /// <summary>
    /// Removes calls that waited past their deadline, or that the running call itself waits for, and refuses new ones while that call is
    /// long past its own deadline. If it waits for the store, it is not at fault: then the others keep waiting, and are removed early
    /// enough for the reason to reach their callers.
    /// </summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="expired">Receives the calls that must be answered.</param>
    /// <param name="cyclic">Receives those that the running call waits for.</param>
    /// <param name="excess">Receives those that the <see cref="OverloadRule"/> rejects.</param>
    /// <returns>Whether to sweep again; otherwise <see cref="TryEnter"/> reports when to resume.</returns>
    public bool Sweep(TimeSpan now, List<KeyedCall> expired, List<KeyedCall> cyclic, List<KeyedCall> excess)
    {
        using (_gate.Enter())
        {
            var isStoring = _running is not null && Handler.AwaitsStore;
            (_storing, _storingSince) = isStoring ? (_running, _running == _storing ? _storingSince : now) : (null, default);
            AwaitsStore = isStoring && now - _storingSince >= LongStoreWait;
            Hung = !isStoring && _running is not null && IsOverdue(_running, now) ? _running : null;
            _isStuck = Hung is not null;
            var leaves = AwaitsStore ? now + AnswerMargin : now;

            // The calls of a closed key may run on its next owner, and a wait for an unavailable store is no overload.
            var waitNow = _first?.Host.WaitLimit?.Now ?? default;
            var isOverloaded = !_isClosed && _overload?.IsOverloaded(waitNow) == true && !Handler.StoreMayBeLost;
            KeyedCall? before = null;
            for (var call = _first; call is not null;)
            {
                var next = call.Next;
                var list = call.Deadline <= leaves ? expired : null;
                list ??= _running is not null && call.WaitsForItself(_running, isStoring) ? cyclic : null;
                list ??= isOverloaded && call.MayShed && _overload!.Rejects(waitNow, call.Wait) ? excess : null;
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

    /// <summary>Called when the service's queue had no place for a call of this key.</summary>
    public void OnTurnedAway()
    {
        using (_gate.Enter())
        {
            _overload?.OnArrived();
        }
    }

    /// <summary>Called when a call that is not read-only has run.</summary>
    public void OnRunEnded(bool isAnswered)
    {
        if (WaitingCount == 0)
        {
            return;
        }

        using (_gate.Enter())
        {
            if (Handler.StoreMayBeLost)
            {
                _overload?.Restart();
            }
            else if (_first is { Host.WaitLimit: { } waitLimit } oldest)
            {
                _overload!.OnEnded(waitLimit.Now, oldest.Wait, isAnswered);
            }
        }
    }

    private static bool IsOverdue(KeyedCall running, TimeSpan now) => running.Deadline + RunningRequests.CancellationGrace <= now;
}
