namespace Mesh.Services;

/// <content>The method that runs for a stored key, and the end of an activation whose method does not return.</content>
internal sealed partial class Activation
{
    /// <summary>
    /// A method hangs when this many checks in a row have found it overdue. A pause of the process, or a jump of a test's clock, counts
    /// as one check, so the method still gets time to react to its token.
    /// </summary>
    public const int ChecksUntilHung = 4;

    private volatile RunningMethod? _method;
    private volatile bool _isAbandoned;
    private volatile bool _isHeld; // from the first method of a turn until the end of that turn
    private bool _isInHangWatch;
    private byte _overdueChecks;

    /// <summary>The application's code that runs for a stored key, other than read-only methods; null if none runs.</summary>
    public RunningMethod? Method => _method;

    /// <summary>Whether Mesh has given up on the activation's method. Such an activation is closed, and stores nothing of that method.</summary>
    public bool IsAbandoned => _isAbandoned;

    /// <summary>Receives the activation when a request begins, unless the watch has it already.</summary>
    public HangWatch? HangWatch { private get; init; }

    /// <inheritdoc cref="ServedKey.TryHold"/>
    public void BeginHold()
    {
        _isHeld = true;
        Interlocked.MemoryBarrier();
    }

    /// <summary>Returns how far the key's work has come, for the list of held keys.</summary>
    public WorkPhase GetPhase(TimeSpan now)
    {
        using (_gate.Enter())
        {
            if (_isAbandoned || (_running is not null && GetMethodDeadline() + RunningRequests.CancellationGrace <= now))
            {
                return WorkPhase.Overdue;
            }

            if (_method is not null)
            {
                return WorkPhase.InMethod;
            }

            return _isHeld ? WorkPhase.Begun : WorkPhase.NotBegun;
        }
    }

    /// <summary>Called before the application's code begins. From here on, the turn must expect to be abandoned.</summary>
    /// <exception cref="MethodAbandonedException">The activation has been abandoned.</exception>
    public void BeginMethod(RunningMethod method)
    {
        using (_gate.Enter())
        {
            _method = _isAbandoned ? throw new MethodAbandonedException() : method;
            _overdueChecks = 0;
        }

        GetRunning()?.OnMethodBegan();
        if (_stopsJob)
        {
            method.Job?.Stop();
        }
    }

    /// <summary>Called when the application's code has returned. If the result is false, the turn must not use the key's objects.</summary>
    public bool TryEndMethod()
    {
        GetRunning()?.OnMethodEnded();
        using (_gate.Enter())
        {
            _method = null;
            return !_isAbandoned;
        }
    }

    /// <summary>Returns the running request if its method hangs.</summary>
    /// <param name="now">The monotonic time.</param>
    /// <param name="isBusy">Whether to check again. Otherwise the next request adds the activation to the watch.</param>
    public KeyedCall? CheckForHang(TimeSpan now, out bool isBusy)
    {
        using (_gate.Enter())
        {
            isBusy = _isInHangWatch = _running is not null && !_isAbandoned;
            var isOverdue = isBusy && !Handler.AwaitsStore && GetMethodDeadline() + RunningRequests.CancellationGrace <= now;
            _overdueChecks = (byte)(isOverdue ? Math.Min(_overdueChecks + 1, ChecksUntilHung) : 0);
            return _overdueChecks == ChecksUntilHung ? _running : null;
        }
    }

    /// <summary>Abandons the activation if its method hangs, and had to end before a given time. Returns null otherwise.</summary>
    public AbandonedTurn? TryAbandon(TimeSpan deadlineBefore)
    {
        using (_gate.Enter())
        {
            if (_isAbandoned || _overdueChecks < ChecksUntilHung || _method is not { } method || GetMethodDeadline() > deadlineBefore)
            {
                return null;
            }

            (_isAbandoned, _isClosed) = (true, true);
            return new(_running!, method, TakeWaiting());
        }
    }

    /// <summary>Abandons the deactivation hook, and returns it; null if the hook has returned.</summary>
    public RunningMethod? AbandonHook()
    {
        using (_gate.Enter())
        {
            _isAbandoned |= _method is not null;
            return _method;
        }
    }

    private TimeSpan GetMethodDeadline()
    {
        var deadline = _method?.Deadline ?? _running!.Deadline;
        return _method?.Job?.CanceledAt is { } canceledAt && canceledAt < deadline ? canceledAt : deadline;
    }

    private void EnterHangWatch()
    {
        if (!_isInHangWatch)
        {
            _isInHangWatch = true;
            HangWatch?.Add(this);
        }
    }
}
