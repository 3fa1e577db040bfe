using Mesh.Background;
using Mesh.Membership;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Lists, triggers and changes the schedules of the whole cluster, on any node. Thread-safe.</summary>
internal sealed class ScheduleControl(NodeSchedules schedules, ScheduleClient client, ScheduleRunReader runs, NodeStart start)
{
    private const int Concurrency = 4;

    private DateTimeOffset Now => schedules.Node.RequestClock.GetUtcNow();

    public async Task<IReadOnlyList<BackgroundSchedule>> ListAsync(CancellationToken cancellationToken)
    {
        await start.WaitAsync(cancellationToken).ConfigureAwait(false);
        var found = new List<BackgroundSchedule?>();
        foreach (var names in ScheduleRoles.ListNames(schedules.GetView().Members).Chunk(Concurrency))
        {
            found.AddRange(await Task.WhenAll(names.Select(name => FindAsync(name, cancellationToken))).ConfigureAwait(false));
        }

        return [.. found.OfType<BackgroundSchedule>()];
    }

    public async Task<string> TriggerAsync(string name, DateTimeOffset? dueTime, CancellationToken cancellationToken)
    {
        await start.WaitAsync(cancellationToken).ConfigureAwait(false);
        ThrowIfUnknown(name);
        var now = Now;
        if (dueTime > now)
        {
            throw WorkErrors.CreateInvalid(
                $"Cannot trigger the schedule '{name}' for {UtcText.Iso(dueTime.Value)}, which is in the future. Give a past time, or none.");
        }

        var run = new ManualRun(Guid.NewGuid().ToString("N"), (dueTime ?? now).ToUniversalTime());
        return await CallAsync("trigger", name, declaresFirst: true, () => client.TriggerAsync(name, run, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Sets the times of a schedule. Null selects the declared times.</summary>
    public async Task ChangeAsync(string name, ScheduleTimes? times, CancellationToken cancellationToken)
    {
        await start.WaitAsync(cancellationToken).ConfigureAwait(false);
        ThrowIfUnknown(name);
        var verb = times is null ? "reset" : "change";

        // A declaration fails if the owner does not know the changed time zone, which must not prevent the reset.
        await CallAsync(verb, name, declaresFirst: times is not null, () => client.ChangeAsync(name, times, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    private void ThrowIfUnknown(string name)
    {
        var names = ScheduleRoles.ListNames(schedules.GetView().Members);
        if (!names.Contains(name))
        {
            throw WorkErrors.CreateUnknownName(
                $"There is no schedule named '{name}'. The schedules are: {string.Join(", ", names.DefaultIfEmpty("none"))}.");
        }
    }

    private async Task<string> CallAsync(string verb, string name, bool declaresFirst, Func<Task<string>> call, CancellationToken cancellationToken)
    {
        try
        {
            // The node may have just started, or a test has turned schedules off.
            if (declaresFirst && schedules.Definitions.TryGetValue(name, out var own))
            {
                await client.DeclareAsync(name, own, cancellationToken).ConfigureAwait(false);
            }

            return await call().ConfigureAwait(false);
        }
        catch (MeshException exception) when (exception.Outcome == Outcome.Refused) // a refusal would fail a calling step for good
        {
            throw new MeshException(
                exception.Code, $"Cannot {verb} the schedule '{name}'. {exception.Message}", Outcome.Rejected, Reason.Unprocessable, exception);
        }
    }

    /// <summary>Returns null for the moment in which only other nodes have a new schedule, and have not declared it yet.</summary>
    private async Task<BackgroundSchedule?> FindAsync(string name, CancellationToken cancellationToken)
    {
        var (state, isRunning) = await client.GetStatusAsync(name, cancellationToken).ConfigureAwait(false);
        if ((state.Definition ?? schedules.Definitions.GetValueOrDefault(name)) is not { } definition)
        {
            return null;
        }

        return new()
        {
            Name = name,
            Service = definition.Service,
            Method = definition.Method,
            Expression = definition.Cron,
            TimeZone = definition.TimeZone,
            DeclaredExpression = state.FindDeclaredTimes()?.Cron,
            DeclaredTimeZone = state.FindDeclaredTimes()?.TimeZone,
            NextDueTime = state.NextDueTime?.ToUniversalTime(),
            LastRunKey = state.LastRun?.Key,
            LastDueTime = state.LastRun?.DueTime.ToUniversalTime(),
            IsRunning = isRunning,
            RecentRuns = await runs.ListAsync(name, state.LastRun, cancellationToken).ConfigureAwait(false),
            SkipCount = state.SkipCount,
            Pause = schedules.Pauses.Table.Find(PauseTarget.Schedule(name), Now),
        };
    }
}
