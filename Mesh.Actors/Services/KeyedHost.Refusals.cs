using Mesh.Contracts;
using Mesh.Membership;

namespace Mesh.Services;

/// <content>Which requests may not run here, and the answers to their callers' nodes.</content>
internal sealed partial class KeyedHost
{
    /// <summary>The answer to a strict call whose lease ended while it ran.</summary>
    public static AttemptReply LeaseLostWhileRunning { get; } = new(
        Outcome.Unknown,
        Reason.NoLease,
        default,
        "the node lost its lease (no quorum) while the request was running. The request may have taken effect.");

    /// <summary>The answer to a call whose actor was stopped while its handler was running.</summary>
    public static AttemptReply Aborted { get; } = new(
        Outcome.Unknown,
        Reason.Cancelled,
        default,
        "the key's actor was stopped while its handler was running. The request may have taken effect.");

    /// <summary>For a key that another node owns, or soon will: the caller's node waits until it knows the new owner.</summary>
    public AttemptReply Moved => AttemptReply.Rejected(
        Reason.Moved, $"this key of '{Definition.Name}' is moving to another node, and this node does not serve it. Retry later.");

    /// <summary>Strict calls can only go to the key's owner, so they wait; others go to the next node.</summary>
    public AttemptReply Unavailable => Definition.IsStrict
        ? Moved
        : AttemptReply.Rejected(Reason.Draining, $"service '{Definition.Name}' is starting or stopping on this node. Retry later.");

    /// <summary>The final answer to a call that cannot wait for the key's next owner, because a drain waits for the call.</summary>
    public AttemptReply StoppedByDrain => new(
        Outcome.Unreachable,
        Reason.NoCandidate,
        default,
        $"this key of '{Definition.Name}' has stopped because its node is shutting down, and it cannot move before the caller has ended. "
        + "Use a store, and send a message with IMessages instead of making a call.");

    /// <summary>Why all requests are rejected: other nodes store the service's state, and this node lacks their store. Usually null.</summary>
    public string? MissingStore { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether a test is resetting the node, so that no key may become active.</summary>
    public bool IsSuspended
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    private AttemptReply NoLease => new(
        Outcome.Unreachable,
        Reason.NoLease,
        default,
        $"this node has no lease, because it cannot reach a quorum (a majority of the voters). "
        + $"Service '{Definition.Name}' has strict affinity, and needs the lease.");

    /// <summary>Why a request for the key at this position is refused; null if it is accepted.</summary>
    /// <param name="position">See <see cref="PositionOf"/>.</param>
    /// <param name="isGaining">Whether it must wait until former owners have released the key.</param>
    /// <param name="chain">The calls that wait for the request.</param>
    public AttemptReply? RefusalOf(ulong position, out bool isGaining, CallChain? chain = null)
    {
        isGaining = false;
        if (_isDraining || IsSuspended)
        {
            if (KeyDrain is not { } drain || !drain.IsAwaited(chain))
            {
                return Unavailable;
            }

            if (drain.IsExhausted)
            {
                return StoppedByDrain;
            }
        }

        if (MissingStore is { } reason)
        {
            return AttemptReply.Rejected(Reason.StoreUnavailable, reason);
        }

        if (!Definition.IsStrict)
        {
            return null;
        }

        var claim = Strict is { StandsAside: false } keys ? keys.OwnershipAt(position) : KeyOwnership.NotOwner;
        if (claim != KeyOwnership.Serve && Strict?.MayStandInAt(position) == true)
        {
            claim = KeyOwnership.Serve;
        }

        isGaining = claim == KeyOwnership.Gaining;
        return claim == KeyOwnership.NotOwner ? Moved : HasLostLease ? NoLease : null;
    }

    /// <summary>Whether a key can be in use only on this node, so that a sweep may delete its row if the key is not active here.</summary>
    /// <remarks>Every replica may stand in for an owner, although the owner or another stand-in may be running a call of the key.</remarks>
    public bool IsOnlyServerOf(string key)
    {
        var position = PositionOf(key);
        if (RefusalOf(position, out var isGaining) is not null || isGaining || Stopping.ContainsKey(key))
        {
            return false;
        }

        return Strict is not { StandAside: not null } keys || (keys.ServesAsOwnerAt(position) && keys.IsHeldElsewhere?.Invoke(position) != true);
    }

    /// <summary>Why an accepted call must not run any more; null if it may.</summary>
    public AttemptReply? RefusalAtBegin(Activation activation) => Strict switch
    {
        null => null,
        _ when activation.IsDetached => null,
        { HasLease: false } => NoLease,
        { } keys when activation.IsClosed || !keys.MayServeAt(activation.Position) => Moved,
        _ => null,
    };
}
