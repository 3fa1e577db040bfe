using Mesh.Contracts;
using Mesh.Services;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>
/// One activation of a key that has live objects, timers or hooks. Runs the key's methods, and keeps these parts consistent with the key's
/// state. Except for read-only calls, only the key's current turn uses this object.
/// </summary>
/// <remarks>
/// The activation hook runs on the working copy of the key's first call, so one commit stores the changes of both. Live objects and the
/// hook depend on a working copy until that copy is committed. If a later call has a copy that does not continue it, it was not stored.
/// </remarks>
internal sealed class ActiveKey : IKeyRequests, IActiveKey
{
    private readonly TypedService _service;
    private readonly string _key;
    private readonly ServedKey _served;
    private readonly ThrottledLog _log;
    private int _loadNumber;
    private KeyState? _uncommittedObjects; // the working copy whose changes the live objects have seen
    private KeyState? _uncommittedActivation; // the working copy on which the activation hook has run
    private volatile bool _isActivated;
    private int _isKept;

    public ActiveKey(TypedService service, string key, ServedKey served, ThrottledLog log)
    {
        (_service, _key, _served, _log) = (service, key, served, log);
        Objects = new(service, key, log);
        Timers = new(service, key, served, log) { OnAbandoned = OnTimersAbandoned };
    }

    public ServiceClass Class => _service.Class;

    public bool ActsOnlyThroughMesh => _service.ActsOnlyThroughMesh;

    public string Key => _key;

    public ThrottledLog Log => _log;

    public LiveObjects Objects { get; }

    public KeyTimers Timers { get; }

    /// <inheritdoc cref="Safeguard.DropStaleLiveObjects"/>
    public bool GuardsLiveObjects { get; init; } = true;

    /// <inheritdoc/>
    public bool IsActivated => _isActivated;

    /// <summary>Whether the key is activated, and has asked to be kept active. Thread-safe.</summary>
    public bool IsKept
    {
        get => Volatile.Read(ref _isKept) != 0;
        set
        {
            var number = value ? 1 : 0;
            _service.Live.AddKeptKeys(number - Interlocked.Exchange(ref _isKept, number));
        }
    }

    /// <summary>The reason for the deactivation hook. Set before a request of the kind <see cref="RequestKind.Deactivation"/>.</summary>
    public DeactivationReason StopReason { get; set; }

    /// <summary>Completes when an abandoned deactivation hook returns; null if no hook was abandoned.</summary>
    public Task? AbandonedHook { get; set; }

    /// <inheritdoc/>
    public RequestKind Classify(ReadOnlySpan<byte> payload) => _service.Classify(payload);

    /// <inheritdoc/>
    public ValueTask<Reply> HandleAsync(in Request request, KeyState? state, CancellationToken cancellation)
    {
        if (request.Kind == RequestKind.ReadOnlyCall)
        {
            return _service.HandleAsync(request, new CallTarget(state, this), cancellation);
        }

        var isReloaded = DiscardStaleParts(state!);
        if (IsHookOfDeletedKey(request.Kind, state!, isReloaded))
        {
            return new(Reply.Empty);
        }

        if (isReloaded && request.Kind == RequestKind.Timer)
        {
            return HandleHookAsync(request with { Kind = RequestKind.Activation }, state!, cancellation); // its timer has ended
        }

        return request.Kind is RequestKind.Activation or RequestKind.Deactivation
            ? HandleHookAsync(request, state!, cancellation)
            : _service.HandleAsync(request, new CallTarget(state, this), cancellation);
    }

    /// <inheritdoc/>
    public async ValueTask ActivateAsync(Request request, KeyState state, CancellationToken cancellationToken)
    {
        if (!_isActivated && _uncommittedActivation != state)
        {
            ThrowIfAbandoned(); // a filter may have hung
            await RunHookAsync(request with { Kind = RequestKind.Activation }, state, cancellationToken).ConfigureAwait(false);
            ThrowIfAbandoned();
            _uncommittedActivation = state;
            state.EndBatch();
            state.AfterCommit(() => (_isActivated, _uncommittedActivation, IsKept) = (true, null, state.KeepsActive));
        }
    }

    /// <inheritdoc/>
    public Task StopAsync(Deactivate order)
    {
        Timers.Stop();
        IsKept = false;
        var stopping = DisposeAfterHookAsync();
        return AbandonedHook is null ? stopping : Task.CompletedTask;

        async Task DisposeAfterHookAsync()
        {
            await (AbandonedHook ?? Task.CompletedTask).ConfigureAwait(false);
            await order.RunOnWorkerAsync("Disposing of the key's live objects", DisposeAsync, _served).ConfigureAwait(false);
        }

        ValueTask DisposeAsync(DeactivationReason reason, CancellationToken cancellationToken)
        {
            Objects.DropAll();
            return new(Objects.Disposal);
        }
    }

    /// <summary>Called when the changes of a method that has used live objects are accepted into a working copy.</summary>
    public void OnObjectsUsed(KeyState state)
    {
        if (_uncommittedObjects != state)
        {
            _uncommittedObjects = state;
            // A later call of the same batch may have used the objects since, and may be running during the commit.
            state.AfterCommit(() => Interlocked.CompareExchange(ref _uncommittedObjects, null, state));
        }
    }

    /// <summary>Ends the activation without the deactivation hook, which could create the key again.</summary>
    /// <param name="state">The working copy that has accepted the deletion.</param>
    public void OnDeleted(KeyState state)
    {
        Objects.DropAll();
        state.EndBatch();
        (_isActivated, _uncommittedActivation) = (false, null); // a later message of the same batch activates the key again
        state.AfterCommit(() => (_isActivated, IsKept) = (false, false)); // follows the callback of an activation on the same copy
    }

    public void DropStaleObjects()
    {
        if (GuardsLiveObjects)
        {
            Objects.DropAll();
        }
    }

    /// <inheritdoc/>
    public void OnExpired()
    {
        DropStaleObjects();
        Deactivate();
    }

    /// <summary>
    /// Whether a hook must be skipped, because a hook that runs without a call must not create a deleted key again. The sweep may have
    /// found a kept key just before its deletion, and an operator or another node may have deleted the key since it was loaded.
    /// </summary>
    private bool IsHookOfDeletedKey(RequestKind kind, KeyState state, bool isReloaded) => kind switch
    {
        RequestKind.Activation => !state.KeepsActive,
        RequestKind.Deactivation => isReloaded && Class.StateType is not null && state.IsEmpty,
        _ => false,
    };

    /// <summary>Returns true if the state has been loaded again. Timers belong to a loaded state, as live objects do.</summary>
    private bool DiscardStaleParts(KeyState state)
    {
        var isReloaded = state.LoadNumber != _loadNumber;
        if (isReloaded || (Volatile.Read(ref _uncommittedObjects) is { } seen && !state.Includes(seen)))
        {
            _uncommittedObjects = null;
            DropStaleObjects();
        }

        if (isReloaded)
        {
            _loadNumber = state.LoadNumber;
            Deactivate();
        }

        return isReloaded;
    }

    private void ThrowIfAbandoned()
    {
        if (_served.IsAbandoned)
        {
            throw new MethodAbandonedException();
        }
    }

    /// <summary>Makes the key's next turn run the activation hook, which can start the timers again.</summary>
    private void Deactivate()
    {
        Timers.CancelAll();
        (_isActivated, IsKept) = (false, false);
    }

    private async ValueTask<Reply> HandleHookAsync(Request request, KeyState state, CancellationToken cancellationToken)
    {
        var running = request.Kind == RequestKind.Activation
            ? ActivateAsync(request, state, cancellationToken)
            : RunHookAsync(request, state, cancellationToken);
        await running.ConfigureAwait(false);
        return Reply.Empty;
    }

    /// <summary>Runs the hook for the request's kind, if the service has hooks.</summary>
    private ValueTask RunHookAsync(Request request, KeyState state, CancellationToken cancellationToken)
    {
        if (!Class.HasHooks)
        {
            return default;
        }

        var isActivation = request.Kind == RequestKind.Activation;
        return _service.Runner.RunHookAsync(
            request,
            new CallTarget(state, this),
            isActivation ? nameof(IKeyLifecycle.OnActivatedAsync) : nameof(IKeyLifecycle.OnDeactivatingAsync),
            hooks => isActivation ? hooks.OnActivatedAsync(cancellationToken) : hooks.OnDeactivatingAsync(StopReason, cancellationToken),
            cancellationToken);
    }

    /// <summary>Marks the key as not activated. If the key returns to this node, its hook must start the timers again.</summary>
    private void OnTimersAbandoned() => (_isActivated, IsKept) = (false, false);
}
