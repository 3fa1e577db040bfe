using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Telemetry;

namespace Mesh.Services;

/// <summary>A key that is active on this node. Thread-safe.</summary>
/// <remarks>Simulations override which node may serve a key.</remarks>
internal class ServedKey(KeyedHost host, Activation activation)
{
    /// <summary>The name of its service.</summary>
    public string Service => host.Definition.Name;

    /// <summary>The host of its service.</summary>
    public KeyedHost Host => host;

    /// <summary>Whether a request that changes the key would start at once.</summary>
    public bool IsIdle => activation.GetRunning() is null && !activation.IsClosed
        && host.RefusalOf(activation.Position, out var isGaining) is null && !isGaining;

    /// <summary>Whether this node owns the key. A node that only stands in for the owner may fail to prove its claim.</summary>
    public bool IsOwner => host.Strict is not { } keys || keys.OwnershipAt(activation.Position) == KeyOwnership.Serve;

    /// <inheritdoc cref="KeyOwnershipGuard.IsStandInAt"/>
    public bool IsStandIn => host.Strict?.IsStandInAt(activation.Position) == true;

    /// <summary>Whether another replica may still run work of the key. A claim would discard that work.</summary>
    public bool IsHeldElsewhere => !activation.IsDetached && host.Strict?.IsHeldElsewhere?.Invoke(activation.Position) == true;

    /// <inheritdoc cref="KeyOwnershipGuard.HasYieldedAt"/>
    public bool HasYielded => host.Strict?.HasYieldedAt(activation.Position) == true;

    /// <inheritdoc cref="IStandAside.Changes"/>
    public int StandAsideChanges => host.Strict?.StandAside?.Changes ?? 0;

    /// <summary>The settings of its service.</summary>
    public ServiceDefinition Definition => host.Definition;

    /// <inheritdoc cref="KeyedHost.Background"/>
    public BackgroundSlots Background => host.Background;

    /// <inheritdoc cref="KeyedHost.Schedule"/>
    public void Schedule(IThreadPoolWorkItem work) => host.Schedule(work);

    /// <summary>Takes a request that the key sends to itself: it gets its turn behind those that wait.</summary>
    public void Accept(in IncomingRequest request) => host.Accept(request);

    /// <inheritdoc cref="KeyedHost.StopIfFinished"/>
    public void StopIfFinished() => host.StopIfFinished(activation);

    /// <inheritdoc cref="KeyedHost.StartTimerTurn"/>
    public void StartTimerTurn(IReplySink sink) => host.StartTimerTurn(activation, sink);

    /// <inheritdoc cref="KeyedHost.OnTimerTurnEnded"/>
    public void OnTimerTurnEnded() => host.OnTimerTurnEnded();

    /// <inheritdoc cref="Activation.IsAbandoned"/>
    public bool IsAbandoned => activation.IsAbandoned;

    /// <summary>Keeps the key on this replica until the turn has ended. If the result is false, the turn must run no method.</summary>
    /// <remarks>The hold comes before the check. So either the list of held keys has this key, or the check sees that the key has moved.</remarks>
    public bool TryHold()
    {
        if (host.Strict is not { StandAside: not null } keys || activation.IsDetached)
        {
            return true;
        }

        activation.BeginHold();
        return keys.MayServeAt(activation.Position);
    }

    /// <summary>Lists the key in <see cref="KeyedHost.Claiming"/>.</summary>
    /// <remarks>As with <see cref="TryHold"/>, that comes before the check of <see cref="IsHere"/>.</remarks>
    public void BeginClaim() => host.Claiming.TryAdd(activation, true);

    public void EndClaim() => host.Claiming.TryRemove(activation, out _);

    /// <inheritdoc cref="Activation.BeginMethod"/>
    public void BeginMethod(RunningMethod method) => activation.BeginMethod(method);

    /// <inheritdoc cref="Activation.TryEndMethod"/>
    public bool TryEndMethod() => activation.TryEndMethod();

    /// <inheritdoc cref="HangWatch.AbandonHook"/>
    public bool AbandonHook() => host.HangWatch.AbandonHook(activation);

    /// <inheritdoc cref="HangWatch.HoldsMailbox(string)"/>
    public bool IsMailboxHeld => host.HangWatch.HoldsMailbox(activation.Key);

    /// <inheritdoc cref="HangWatch.AddHold"/>
    public void AddHold(IMailboxHold hold) => host.HangWatch.AddHold(activation, hold);

    /// <summary>Whether a caller's request is next in the key's queue.</summary>
    public bool HasWaitingCall => activation.NextCall is not null;

    /// <inheritdoc cref="Activation.WaitingCount"/>
    public int WaitingCount => activation.WaitingCount;

    /// <summary>Takes the key's turn from the running call. Only the handler of that call may do so, before it completes.</summary>
    public SharedTurn ShareTurn()
    {
        activation.GetRunning()!.SharesTurn = true;
        return new(host, activation);
    }

    /// <inheritdoc cref="KeyTraffic.CountCommitWait"/>
    public void CountCommitWait() => host.Traffic.CountCommitWait(activation.Key);

    /// <summary>Continues on a thread that may run service code.</summary>
    public Task SwitchToWorkerAsync()
    {
        var resumption = new Resumption();
        host.Schedule(resumption);
        return resumption.Task;
    }

    /// <summary>
    /// Whether the key may be claimed here: the node has its lease, and the key is its own, or that of a node that is silent.
    /// </summary>
    public virtual bool IsHere =>
        !activation.IsAbandoned && host.RefusalAtBegin(activation) is null && host.Strict?.MayClaimAt(activation.Position) != false;

    /// <summary>
    /// While it stays the same as at the key's last check against the store, no other node can have changed the key. Null if others may
    /// change it.
    /// </summary>
    public virtual long? Epoch => host.Strict is { } keys ? keys.ReadEpochAt(activation.Position) : 0;

    /// <summary>Whether <see cref="ConfirmAsync"/> has to ask others.</summary>
    public virtual bool NeedsConfirmation => host.Strict is { NeedsConfirmation: true };

    /// <summary>
    /// Finds out whether another node may have served the key without this one's knowledge: then <see cref="Epoch"/> differs afterwards, or
    /// null. False if that can't be found out.
    /// </summary>
    public virtual ValueTask<bool> ConfirmAsync() => host.Strict?.ConfirmAsync() ?? new(true);

    /// <summary>Completes after a claim when no other node answers for the key from memory; false if it is not served here.</summary>
    public virtual async ValueTask<bool> IsTakenAsync(CancellationToken giveUp) =>
        (host.Strict is not { } keys || await keys.IsTakenAsync(activation.Position, giveUp).ConfigureAwait(false))
        && host.RefusalAtBegin(activation) is null;

    private sealed class Resumption : TaskCompletionSource, IThreadPoolWorkItem
    {
        public void Execute() => SetResult();
    }
}
