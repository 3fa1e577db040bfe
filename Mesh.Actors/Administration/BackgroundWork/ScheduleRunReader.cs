using System.Collections.ObjectModel;
using System.Text.Json;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Workflows;

namespace Mesh.Administration;

/// <summary>Finds a schedule's last runs and their outcomes in the store. Thread-safe.</summary>
/// <remarks>The schedule keeps no outcome, because an operator can retry a failed run at any later time.</remarks>
internal sealed class ScheduleRunReader(WorkStore store, JobReader jobs, KeySettings settings)
{
    private const int MaxRuns = 5;

    /// <summary>Always includes the last run, which may have left nothing in the store, or may have been triggered for an old due time.</summary>
    public async Task<IReadOnlyList<BackgroundScheduleRun>> ListAsync(string name, ScheduleRun? last, CancellationToken cancellationToken)
    {
        if (last is null)
        {
            return new RunCollection([]);
        }

        var found = new List<BackgroundScheduleRun>();
        var runs = await FindRunsAsync(name, last).ConfigureAwait(false);
        foreach (var run in runs.Take(MaxRuns).OrderByDescending(candidate => candidate.DueTime))
        {
            found.Add(await ReadOutcomeAsync(run, last.IsWorkflow, cancellationToken).ConfigureAwait(false));
        }

        return new RunCollection(found);
    }

    /// <summary>Returns the last run, followed by the latest other runs that have its service and its prefix.</summary>
    private async Task<List<BackgroundScheduleRun>> FindRunsAsync(string name, ScheduleRun last)
    {
        List<BackgroundScheduleRun> runs = [new() { Service = last.Service, Key = last.Key, DueTime = last.DueTime.ToUniversalTime() }];
        if (!store.IsOpen || ScheduledRuns.FindKeyPrefix(name, last.DueTime, last.Key) is not { } prefix)
        {
            return runs;
        }

        var range = new RunKeyRange(last.Service, prefix, MaxRuns);
        foreach (var key in await store.UseAsync(open => open.BackgroundJobs.Tables.ListRunKeysAsync(range)).ConfigureAwait(false))
        {
            if (key != last.Key && ScheduledRuns.TryParseDueTime(key, prefix, out var dueTime))
            {
                runs.Add(new() { Service = last.Service, Key = key, DueTime = dueTime });
            }
        }

        return runs;
    }

    private async Task<BackgroundScheduleRun> ReadOutcomeAsync(BackgroundScheduleRun run, bool isWorkflow, CancellationToken cancellationToken)
    {
        if (!store.IsOpen)
        {
            return run;
        }

        // One commit removes a start and creates its instance, so reading in this order cannot miss both.
        var key = new DurableKey(run.Service, run.Key);
        var job = await jobs.FindStoredAsync(key, cancellationToken).ConfigureAwait(false);
        var instance = isWorkflow ? await FindInstanceAsync(key, cancellationToken).ConfigureAwait(false) : null;
        if (instance is { Phase: not WorkflowPhase.NotStarted })
        {
            return run with { Phase = instance.Phase, Duration = instance.EndedAt - instance.StartedAt };
        }

        return run with { State = job?.State, Duration = job?.Duration };
    }

    private async Task<WorkflowInfo?> FindInstanceAsync(DurableKey key, CancellationToken cancellationToken)
    {
        var stored = await store.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        try
        {
            return stored.State is { } json ? JsonSerializer.Deserialize<WorkflowInfo>(json, settings.Json) : null;
        }
        catch (JsonException) // one unreadable instance must not hide all schedules
        {
            return null;
        }
    }

    /// <summary>Compares its items, so that the record <see cref="BackgroundSchedule"/> has value equality.</summary>
    private sealed class RunCollection(IList<BackgroundScheduleRun> runs) : ReadOnlyCollection<BackgroundScheduleRun>(runs)
    {
        public override bool Equals(object? obj) => obj is RunCollection other && Items.SequenceEqual(other);

        public override int GetHashCode() => Count;
    }
}
