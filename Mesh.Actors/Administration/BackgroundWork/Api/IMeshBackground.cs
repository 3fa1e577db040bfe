namespace Mesh;

/// <summary>Shows and controls the background work of the whole cluster: jobs, messages, events, reminders and workflow instances.</summary>
/// <remarks>
/// <para>
/// This service is a singleton, and needs a node with a store. It checks no permissions, so authorize its callers yourself. While
/// the node starts, each method waits up to 20 seconds for the node to join its cluster.
/// </para>
/// <para>
/// Each change commits by itself. A method that changes anything therefore throws an <see cref="InvalidOperationException"/> in a method of a
/// stateful service, in a <c>TransactionScope</c>, and in a transaction of a <c>DbContext</c> with <c>UseMeshOutbox</c>.
/// </para>
/// <para>
/// A method that cannot do its work throws a <see cref="MeshException"/> that is not a refusal. A step that lets such an exception pass is
/// therefore retried.
/// </para>
/// </remarks>
public interface IMeshBackground
{
    /// <summary>Counts the work of each service, workflow and limit by state.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    Task<BackgroundOverview> GetOverviewAsync(CancellationToken cancellationToken = default);

    /// <summary>Lists the work that matches a filter. Show the result only to people who may see stored state.</summary>
    /// <param name="filter">The work to list.</param>
    /// <param name="limit">The maximum number of items, from 1 to 1,000.</param>
    /// <param name="continuationToken">The token of the previous page of the same filter; null for the first page.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ArgumentOutOfRangeException">The limit is out of range.</exception>
    /// <exception cref="MeshException">The filter or the token is invalid, or the store is unavailable.</exception>
    Task<BackgroundPage> ListAsync(
        BackgroundFilter filter, int limit = 50, string? continuationToken = null, CancellationToken cancellationToken = default);

    /// <summary>Groups the work that matches a filter by its errors. Show the result only to people who may see stored state.</summary>
    /// <param name="filter">The work to group, which is usually failed or retrying work.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="MeshException">The filter is invalid, or the store is unavailable.</exception>
    Task<BackgroundErrors> GroupErrorsAsync(BackgroundFilter filter, CancellationToken cancellationToken = default);

    /// <summary>Counts the items that <see cref="ChangeAsync"/> would select now, for a confirmation. Changes nothing.</summary>
    /// <param name="action">The change.</param>
    /// <param name="filter">The work to change.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="MeshException">The filter is invalid for the action, or the store is unavailable.</exception>
    Task<BackgroundCount> CountMatchesAsync(
        BackgroundAction action, BackgroundFilter filter, CancellationToken cancellationToken = default);

    /// <summary>Runs, retries or deletes all items that match a filter, up to 250,000. Running work is never changed.</summary>
    /// <param name="action">The change.</param>
    /// <param name="filter">The work to change. To change single items, set <see cref="BackgroundFilter.Ids"/>.</param>
    /// <param name="maxPerSecond">The maximum number of items to change in a second; null for no limit.</param>
    /// <param name="cancellationToken">Stops the action. The items that were already changed stay changed.</param>
    /// <exception cref="ArgumentOutOfRangeException">The rate is not positive.</exception>
    /// <exception cref="MeshException">The filter is invalid for the action, or the store is unavailable.</exception>
    Task<BackgroundActionResult> ChangeAsync(
        BackgroundAction action, BackgroundFilter filter, int? maxPerSecond = null, CancellationToken cancellationToken = default);

    /// <summary>Finds a job, or the record of its end. Show the result only to people who may see stored state.</summary>
    /// <param name="service">The name of the job's service.</param>
    /// <param name="id">The job's ID, including the prefix of a send filter.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The job, or null if it is unknown. An unknown job may have run: its record may have expired, or was never written.</returns>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    Task<MeshJob?> FindJobAsync(string service, string id, CancellationToken cancellationToken = default);

    /// <summary>Cancels a job in any state, and signals the token of its running attempt. The job is not retried.</summary>
    /// <remarks>
    /// The task does not wait for the method to return, and the job stays running until then. The attempt's changes are discarded, but its
    /// external side effects stay. This method runs no filters.
    /// For a caller of your application, use <see cref="MeshJobLookupExtensions.CancelJobAsync"/>.
    /// </remarks>
    /// <param name="service">The name of the job's service.</param>
    /// <param name="id">The job's ID, including the prefix of a send filter.</param>
    /// <param name="cancellationToken">Cancels the wait. The job may still be canceled.</param>
    /// <returns>False if the job is unknown, or has already ended.</returns>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    Task<bool> CancelJobAsync(string service, string id, CancellationToken cancellationToken = default);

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

    /// <summary>Lists the schedules of all nodes, by name.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="MeshException">The store or the owner of a schedule is unavailable.</exception>
    Task<IReadOnlyList<BackgroundSchedule>> ListSchedulesAsync(CancellationToken cancellationToken = default);

    /// <summary>Starts one run of a schedule, even if the schedule is paused. Returns the key of the run when its message is stored.</summary>
    /// <remarks>Each call starts another run, whose key ends with <c>NAME/DUE-TIME/manual-ID</c>. The next occurrence does not change.</remarks>
    /// <param name="schedule">The name in <c>AddSchedule</c>.</param>
    /// <param name="dueTime">The due time that the run sees, which must not be in the future; null for the current time.</param>
    /// <param name="cancellationToken">Cancels the wait. The run may still start.</param>
    /// <exception cref="MeshException">
    /// The last run has not ended and the schedule allows no overlap (the code <c>still-running</c>), no node has the schedule, the due
    /// time is in the future, or the store is unavailable.
    /// </exception>
    Task<string> TriggerAsync(string schedule, DateTimeOffset? dueTime = null, CancellationToken cancellationToken = default);

    /// <summary>Changes the times of a schedule until <see cref="ResetScheduleAsync"/> is called. The change survives deployments.</summary>
    /// <remarks>The next run is at the next occurrence of the new expression. Runs that have started are not affected.</remarks>
    /// <param name="schedule">The name in <c>AddSchedule</c>.</param>
    /// <param name="expression">The cron expression, as in <c>AddSchedule</c>.</param>
    /// <param name="timeZone">The time zone of the expression. Every node must know it.</param>
    /// <param name="cancellationToken">Cancels the wait. The change may still be stored.</param>
    /// <exception cref="MeshException">
    /// The expression or the time zone is invalid (the code <c>bad-arguments</c>), no node has the schedule, or the store is unavailable.
    /// </exception>
    Task ChangeScheduleAsync(string schedule, string expression, string timeZone, CancellationToken cancellationToken = default);

    /// <summary>Gives a schedule the expression and the time zone of <c>AddSchedule</c> again.</summary>
    /// <param name="schedule">The name in <c>AddSchedule</c>.</param>
    /// <param name="cancellationToken">Cancels the wait. The schedule may still be reset.</param>
    /// <exception cref="MeshException">No node has the schedule, or the store is unavailable.</exception>
    Task ResetScheduleAsync(string schedule, CancellationToken cancellationToken = default);
}
