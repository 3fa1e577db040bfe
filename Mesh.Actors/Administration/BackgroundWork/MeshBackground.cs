using System.Runtime.CompilerServices;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.Workflows;

namespace Mesh.Administration;

/// <summary>Checks the arguments of <see cref="IMeshBackground"/>, and passes each call to the component that does the work.</summary>
internal sealed class MeshBackground(
    PauseControl pauses, BackgroundReader reader, BackgroundChanger changer, ScheduleControl schedules, JobReader jobs, JobCanceler canceler,
    NodeContext node) : IMeshBackground
{
    public Task<BackgroundOverview> GetOverviewAsync(CancellationToken cancellationToken = default) =>
        reader.GetOverviewAsync(cancellationToken);

    public Task<BackgroundPage> ListAsync(
        BackgroundFilter filter, int limit = 50, string? continuationToken = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(filter);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, BackgroundReader.MaxPageSize);
        return reader.ListAsync(filter, limit, continuationToken, cancellationToken);
    }

    public Task<BackgroundErrors> GroupErrorsAsync(BackgroundFilter filter, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(filter);
        return reader.GroupErrorsAsync(filter, BackgroundReader.MaxRead, cancellationToken);
    }

    public async Task<BackgroundCount> CountMatchesAsync(
        BackgroundAction action, BackgroundFilter filter, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(filter);
        var result = await changer.RunAsync(action, filter, pacer: null, onlyCounts: true, cancellationToken)
            .LastAsync(cancellationToken).ConfigureAwait(false);
        return new() { Value = result.Matched, IsCapped = result.HasMore };
    }

    public Task<BackgroundActionResult> ChangeAsync(
        BackgroundAction action, BackgroundFilter filter, int? maxPerSecond = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(filter);
        ArgumentOutOfRangeException.ThrowIfLessThan(maxPerSecond ?? 1, 1, nameof(maxPerSecond));
        ThrowIfInTransaction();
        var pacer = maxPerSecond is { } rate ? new CommandPacer(rate, node.RequestClock) : null;
        return changer.RunAsync(action, filter, pacer, onlyCounts: false, cancellationToken).LastAsync(cancellationToken).AsTask();
    }

    public Task<MeshJob?> FindJobAsync(string service, string id, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(service);
        ArgumentNullException.ThrowIfNull(id);
        return jobs.FindAsync(new(service, id), cancellationToken);
    }

    public Task<bool> CancelJobAsync(string service, string id, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(service);
        ArgumentNullException.ThrowIfNull(id);
        ThrowIfInTransaction();
        return canceler.CancelAsync(new(service, id), cancellationToken);
    }

    public Task<BackgroundChange> PauseAsync(
        PauseTarget target, TimeSpan? duration = null, string? reason = null, string? by = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(target);
        ThrowIfInTransaction();
        return duration <= TimeSpan.Zero || duration > PauseControl.MaxDuration
            ? throw new ArgumentOutOfRangeException(nameof(duration), duration, "The duration must be positive, and at most 365 days.")
            : pauses.PauseAsync(target, duration, reason, by, cancellationToken);
    }

    public Task<BackgroundChange> ResumeAsync(PauseTarget target, string? by = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(target);
        ThrowIfInTransaction();
        return pauses.ResumeAsync(target, by, cancellationToken);
    }

    public Task<BackgroundChange> ChangeLimitAsync(
        string limit, LimitSize size, string? reason = null, string? by = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(size);
        ThrowIfInTransaction();
        var target = PauseTarget.Limit(limit);
        return size.Validate() is { } error
            ? throw new ArgumentException($"Cannot change {target}: {error}.", nameof(size))
            : pauses.ChangeLimitAsync(target, size, reason, by, cancellationToken);
    }

    public Task<BackgroundChange> ResetLimitAsync(string limit, string? by = null, CancellationToken cancellationToken = default)
    {
        ThrowIfInTransaction();
        return pauses.ResetLimitAsync(PauseTarget.Limit(limit), by, cancellationToken);
    }

    public async Task<IReadOnlyList<BackgroundPause>> ListPausesAsync(CancellationToken cancellationToken = default) =>
        (await pauses.ReadAsync(cancellationToken).ConfigureAwait(false)).Pauses;

    public async Task<IReadOnlyList<LimitChange>> ListLimitChangesAsync(CancellationToken cancellationToken = default) =>
        (await pauses.ReadAsync(cancellationToken).ConfigureAwait(false)).Limits;

    public Task<IReadOnlyList<BackgroundSchedule>> ListSchedulesAsync(CancellationToken cancellationToken = default) =>
        schedules.ListAsync(cancellationToken);

    public Task<string> TriggerAsync(string schedule, DateTimeOffset? dueTime = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(schedule);
        ThrowIfInTransaction();
        return schedules.TriggerAsync(schedule, dueTime, cancellationToken);
    }

    public Task ChangeScheduleAsync(string schedule, string expression, string timeZone, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(schedule);
        ArgumentNullException.ThrowIfNull(expression);
        ArgumentNullException.ThrowIfNull(timeZone);
        ThrowIfInTransaction();
        return schedules.ChangeAsync(schedule, new(expression, timeZone), cancellationToken);
    }

    public Task ResetScheduleAsync(string schedule, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(schedule);
        ThrowIfInTransaction();
        return schedules.ChangeAsync(schedule, times: null, cancellationToken);
    }

    /// <summary>Each change commits by itself, so it would survive the rollback of the transaction around it.</summary>
    private static void ThrowIfInTransaction([CallerMemberName] string operation = "")
    {
        if (RunningCall.Own is { IsStateless: false } call && StepFlow.Current is null)
        {
            throw new InvalidOperationException(
                $"Cannot use IMeshBackground.{operation} in the stateful service '{call.Service}': the change would stay even if the method "
                + "fails. Enqueue a job of a stateless service with IMessages, and make the change in that job. If the change must "
                + "survive a failure of the method, call a stateless service that makes it.");
        }

        if (CallersTransaction.IsVisible() || OpenTransactions.Exist)
        {
            throw new InvalidOperationException(
                $"Cannot use IMeshBackground.{operation} in a TransactionScope or in a transaction of a DbContext: the change would stay even "
                + "after a rollback. Make the change after the transaction has ended, or in a job that you enqueue in the transaction.");
        }
    }
}
