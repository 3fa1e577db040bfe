namespace Mesh;

/// <summary>Hooks that run when a key is activated on a node, and when it is deactivated. The class of a typed service implements them.</summary>
/// <remarks>
/// <para>
/// A hook runs like a method of the key, and can change state and start timers. It has no filters and no request context.
/// </para>
/// <para>
/// <c>OnDeactivatingAsync</c> can call other keys, even while their node stops. Such a call can activate a key again, whose own hooks
/// then run again. A call fails at once as <c>Unreachable</c> if the stop has already discarded the key's in-memory state, or if no
/// running node offers a stateless service. Two hooks that call each other's keys wait until <c>deactivate-timeout</c>. A message has
/// none of these limits.
/// </para>
/// <para>
/// <c>DeleteKey</c> and an expiry end the activation without <c>OnDeactivatingAsync</c>, so the hook cannot create the key again. The
/// key's next call begins a new activation.
/// </para>
/// </remarks>
public interface IKeyLifecycle
{
    /// <summary>Runs before the first call, message, reminder or event that can change the key. Read-only calls do not activate a key.</summary>
    /// <remarks>
    /// The hook's changes are committed together with that first call. The hook runs again if they are not stored, and whenever the key's
    /// state is loaded again. If the hook throws, the call fails.
    /// </remarks>
    /// <param name="cancellationToken">The token of the call.</param>
    ValueTask OnActivatedAsync(CancellationToken cancellationToken) => default;

    /// <summary>Runs after the key's last request on this node. The hook does not run after a crash, a deletion or an expiry.</summary>
    /// <remarks>Mesh tries once to commit the hook's changes. That fails if another node has already taken over the key.</remarks>
    /// <param name="reason">Why the key is deactivated.</param>
    /// <param name="cancellationToken">Canceled after the service's <c>deactivate-timeout</c>.</param>
    ValueTask OnDeactivatingAsync(DeactivationReason reason, CancellationToken cancellationToken) => default;
}
