using Mesh.Contracts;

namespace Mesh.Background;

/// <summary>
/// The methods of a schedule's key, each with a dollar sign before its name. Only nodes can call them. Stored reminders and nodes of
/// neighboring versions depend on these names. Values are strings, so that the application's JSON options do not change them.
/// </summary>
[MeshService(ScheduledRuns.Service)]
[MeshInternal]
internal interface IScheduleSystem
{
    /// <summary>Takes the JSON of a <see cref="ScheduleDefinition"/>. Returns the hash of the definition in force; empty for none.</summary>
    ValueTask<string> DeclareAsync(string value);

    /// <summary>Takes the JSON of <see cref="ScheduleTimes"/>, or <c>null</c> for the declared times. Returns an empty text.</summary>
    ValueTask<string> ChangeAsync(string value);

    /// <summary>Called by the schedule's reminder.</summary>
    ValueTask WakeAsync(CancellationToken cancellationToken);

    /// <summary>Takes the JSON of a <see cref="ManualRun"/>, and returns the key of the run.</summary>
    ValueTask<string> TriggerAsync(string value, CancellationToken cancellationToken);

    /// <summary>Returns the JSON of a <see cref="ScheduleStatus"/>.</summary>
    [ReadOnly]
    ValueTask<string> StatusAsync(CancellationToken cancellationToken);
}

/// <summary>A request to run a schedule now.</summary>
/// <param name="Id">Makes the run's key unique.</param>
/// <param name="DueTime">The due time that the run sees.</param>
internal sealed record ManualRun(string Id, DateTimeOffset DueTime);

/// <summary>The state of a schedule, and whether its last run has not ended.</summary>
internal sealed record ScheduleStatus(ScheduleState State, bool IsRunning);
