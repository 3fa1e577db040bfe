using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace Mesh.TestKit.Tests.Background;

[MeshService("jobs")]
public interface IJobs
{
    ValueTask Schedule(string job, TimeSpan after);

    ValueTask Cancel(string job);

    ValueTask Delete(string thenSchedule);

    ValueTask Send(string key, string[] jobs);

    ValueTask Run(string job, CancellationToken cancellationToken = default);

    [ReadOnly]
    ValueTask<ImmutableList<string>> GetFinished();
}

public sealed record FinishedJobs
{
    public ImmutableList<string> Names { get; init; } = [];
}

/// <summary>What the jobs of a test do, and which of them have started.</summary>
public sealed class JobWork
{
    public ConcurrentQueue<string> Started { get; } = new();

    public Func<string, CancellationToken, Task> Run { get; set; } = (_, _) => Task.CompletedTask;
}

public sealed class JobsService(IState<FinishedJobs> state, IReminders<IJobs> reminders, IMessages messages, JobWork work) : IJobs
{
    public ValueTask Schedule(string job, TimeSpan after)
    {
        reminders.Set(job, after, jobs => jobs.Run(job));
        return default;
    }

    public ValueTask Cancel(string job)
    {
        reminders.Cancel(job);
        return default;
    }

    public ValueTask Delete(string thenSchedule)
    {
        state.DeleteKey();
        return Schedule(thenSchedule, TimeSpan.FromDays(2));
    }

    public ValueTask Send(string key, string[] jobs)
    {
        foreach (var job in jobs)
        {
            messages.To<IJobs>(key).Send(receiver => receiver.Run(job));
        }

        return default;
    }

    public async ValueTask Run(string job, CancellationToken cancellationToken)
    {
        var running = work.Run(job, cancellationToken);
        work.Started.Enqueue(job); // after its timers exist, so that the test can move the clock
        await running;
        state.Value = new() { Names = state.Value.Names.Add(job) };
    }

    public ValueTask<ImmutableList<string>> GetFinished() => new(state.Value.Names);
}
