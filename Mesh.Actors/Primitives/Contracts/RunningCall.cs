namespace Mesh.Contracts;

/// <summary>
/// The call to a key that the current code works for. It flows like any <see cref="AsyncLocal{T}"/>, and ends with the call, so work that
/// a method leaves running belongs to no call. Thread-safe.
/// </summary>
/// <param name="service">The key's service.</param>
/// <param name="key">The key.</param>
/// <param name="caller">The calls that wait for this call; null for none.</param>
internal sealed class RunningCall(string service, string key, CallChain? caller)
{
    private static readonly AsyncLocal<RunningCall?> Flow = new();

    private volatile CallChain? _link; // created on first use, because most calls send no request
    private volatile bool _hasEnded;
    private bool _isInherited;

    /// <summary>The call whose own method is running; null in any other code, including a stateless handler that it has called.</summary>
    public static RunningCall? Own => Flow.Value is { _hasEnded: false, _isInherited: false } call ? call : null;

    /// <summary>The calls that wait for a request that the current code sends; null for none.</summary>
    public static CallChain? CurrentChain => Flow.Value is { _hasEnded: false } call && call.GetChain() is { HasEnded: false } chain
        ? chain
        : null;

    /// <summary>The attempt that runs the current code, or waits for it; null for none.</summary>
    public static AttemptIdentity? CurrentAttempt => Flow.Value is { _hasEnded: false } call ? call.AwaitingAttempt : null;

    /// <summary>Whether <see cref="BeforeLeavingAsync"/> has something to wait for.</summary>
    public static bool SeesUncommittedState => Own?.EarlierCalls is not null;

    public string Service => service;

    public string Key => key;

    /// <summary>The calls whose uncommitted changes the method sees; null if the method sees only committed state.</summary>
    public IEarlierCalls? EarlierCalls { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>What code without access to the method's parameters must find, such as the method's transaction; usually null.</summary>
    public IAmbientPart? Part { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The scope that has supplied the dependencies of a typed service; null for none. It can end before the call.</summary>
    public IServiceProvider? Scope { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether a typed method has begun, and has not awaited anything yet. It may be slow, or may block its thread.</summary>
    public bool IsSynchronous { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the method has returned, and the code that saves its changes has sent no request since.</summary>
    public bool HasReturned { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the service adds nothing to the key's commit, so that its code owns its transactions.</summary>
    public bool IsStateless { get; set; }

    /// <summary>Null unless the method belongs to a named message, or to a job that can have a chosen ID.</summary>
    /// <remarks>The messages of one mailbox turn share this object, so each attempt gets its own link of the chain.</remarks>
    public AttemptIdentity? Attempt
    {
        get;
        set
        {
            if (value is null && field is null)
            {
                return;
            }

            lock (this)
            {
                _link?.End();
                (field, _link) = (value, null);
            }
        }
    }

    /// <summary>The sends of the message that a stateless service is running; null in any other call.</summary>
    public MessageSends? Sends { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the key has preferred affinity, so that its term fences nothing.</summary>
    public bool LacksTerm { get; init; }

    private AttemptIdentity? AwaitingAttempt => Attempt ?? caller?.Attempt;

    /// <summary>Returns a term that the application's code reads.</summary>
    /// <exception cref="InvalidOperationException">The term fences nothing.</exception>
    public static long CheckTerm(long term) => Own is { LacksTerm: true } call
        ? throw new InvalidOperationException(
            $"Cannot read Term: the service '{call.Service}' has preferred affinity, so it has no fencing token, and two nodes can serve a "
            + "key. Keep the state in an IState<T>, or compare a version column in each write.")
        : term;

    /// <summary>Passes a chain on to the requests of the current code, which is not a key's method.</summary>
    public static RunningCall Inherit(CallChain caller) =>
        Flow.Value = new(caller.Service, caller.Key, caller) { _isInherited = true, _link = caller };

    /// <summary>Must complete before a call, a query or an event leaves the method, because it may be based on uncommitted state.</summary>
    /// <inheritdoc cref="IEarlierCalls.CommitAsync" path="/exception"/>
    public static ValueTask BeforeLeavingAsync() => Own?.EarlierCalls?.CommitAsync() ?? default;

    /// <summary>Makes this call the current call.</summary>
    public void Enter() => Flow.Value = this;

    /// <summary>Whether this call waits for a request that has a given chain.</summary>
    public bool IsIn(CallChain? chain) => _link is { } link && chain?.Contains(link) == true;

    /// <summary>Called when the call has been answered.</summary>
    public void End()
    {
        _hasEnded = true;
        (Part, Scope) = (null, null); // work that the method has left running keeps this object alive
        if (!_isInherited)
        {
            _link?.End();
        }
    }

    private CallChain GetChain()
    {
        HasReturned = false; // an interceptor of the application may wait for this request
        lock (this)
        {
            return _link ??= new(service, key, caller) { Attempt = AwaitingAttempt };
        }
    }
}

/// <summary>A part of a <see cref="RunningCall"/>.</summary>
internal interface IAmbientPart
{
    /// <summary>Called before the method calls another service. An exception refuses that call.</summary>
    void OnCalling(string service)
    {
    }

    /// <summary>Frees what the part holds, because Mesh has abandoned its method. The method may still be running. Doesn't throw.</summary>
    Task AbandonAsync() => Task.CompletedTask;
}
