namespace Mesh;

/// <summary>Controls the background work of the whole cluster: messages, events, reminders and the steps of workflows.</summary>
/// <remarks>
/// <para>This service is a singleton, and needs a node with a store. It checks no permissions, so authorize its callers yourself.</para>
/// <para>
/// A method that cannot do its work throws a <see cref="MeshException"/> that is not a refusal. A step that lets such an exception pass is
/// therefore retried.
/// </para>
/// </remarks>
public interface IMeshBackground
{
    /// <summary>
    /// Stops work from beginning. Running work ends normally, new work is stored, and no attempt is used. The pause survives restarts.
    /// </summary>
    /// <remarks>If the target is already paused, the later end applies. A pause that covers 90% of the duration is not extended.</remarks>
    /// <param name="target">The work to pause.</param>
    /// <param name="duration">The duration, of at most 365 days; null to pause until <see cref="ResumeAsync"/> is called.</param>
    /// <param name="reason">A note for operators, which is cut to 200 characters.</param>
    /// <param name="by">The operator on whose behalf you call; null to record the name of this node.</param>
    /// <param name="cancellationToken">Cancels the wait. The pause may still be stored.</param>
    /// <exception cref="ArgumentOutOfRangeException">The duration is not positive, or is too long.</exception>
    /// <exception cref="MeshException">No node has the target, a node cannot honor the pause, or the store is unavailable.</exception>
    Task<BackgroundChange> PauseAsync(
        PauseTarget target, TimeSpan? duration = null, string? reason = null, string? by = null, CancellationToken cancellationToken = default);

    /// <summary>Ends the pause of a target, if it has one. A limit and each of its partitions are separate targets.</summary>
    /// <param name="target">The work to resume.</param>
    /// <param name="by">The operator on whose behalf you call; null to record the name of this node.</param>
    /// <param name="cancellationToken">Cancels the wait. The pause may still end.</param>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    Task<BackgroundChange> ResumeAsync(PauseTarget target, string? by = null, CancellationToken cancellationToken = default);

    /// <summary>Changes settings of a limit until <see cref="ResetLimitAsync"/> is called. Running steps keep their slots.</summary>
    /// <param name="limit">The name of the limit.</param>
    /// <param name="size">The settings to change.</param>
    /// <param name="reason">A note for operators, which is cut to 200 characters.</param>
    /// <param name="by">The operator on whose behalf you call; null to record the name of this node.</param>
    /// <param name="cancellationToken">Cancels the wait. The change may still be stored.</param>
    /// <exception cref="ArgumentException">The name is invalid, or a setting is out of range.</exception>
    /// <exception cref="MeshException">No node has the limit, a node cannot honor the change, or the store is unavailable.</exception>
    Task<BackgroundChange> ChangeLimitAsync(
        string limit, LimitSize size, string? reason = null, string? by = null, CancellationToken cancellationToken = default);

    /// <summary>Gives a limit the settings of <c>AddLimit</c> again.</summary>
    /// <param name="limit">The name of the limit.</param>
    /// <param name="by">The operator on whose behalf you call; null to record the name of this node.</param>
    /// <param name="cancellationToken">Cancels the wait. The limit may still be reset.</param>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    Task<BackgroundChange> ResetLimitAsync(string limit, string? by = null, CancellationToken cancellationToken = default);

    /// <summary>Reads the pauses that are in force from the store, oldest first.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    Task<IReadOnlyList<BackgroundPause>> ListPausesAsync(CancellationToken cancellationToken = default);

    /// <summary>Reads the changed limits from the store, oldest change first.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    Task<IReadOnlyList<LimitChange>> ListLimitChangesAsync(CancellationToken cancellationToken = default);
}
