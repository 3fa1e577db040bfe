using System.Collections.Concurrent;

namespace Mesh.Workflows.Tests.Waits;

[MeshService("chores")]
public interface IChores
{
    Task Record(string effect);

    Task Relay(int hops);

    Task Remind(TimeSpan after);

    Task Repeat(TimeSpan period);

    Task Tick(TimeSpan period);

    Task Sleep(TimeSpan time);

    Task CallSleeper(TimeSpan time);

    Task AwaitGate();

    Task PollGate();

    Task WaitForTask();
}

[MeshService("errands")]
public interface IErrands
{
    Task Run(string effect);
}

[MeshService("routine")]
public interface IRoutine : IWorkflow<TimeSpan>;

/// <summary>What the services have done. A test reads it without a call, which would give late work time to finish.</summary>
public sealed class Diary
{
    public ConcurrentQueue<(string Effect, DateTimeOffset At)> Entries { get; } = new();

    public TaskCompletionSource Gate { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string[] Effects => [.. Entries.Select(entry => entry.Effect)];

    public async Task WriteAsync(string effect, TimeProvider clock)
    {
        await Task.Yield();
        await Task.Run(() => Entries.Enqueue((effect, clock.GetUtcNow())));
    }
}

public sealed class Chores(Diary diary, TimeProvider clock, IMesh mesh, IMessages messages, IReminders<IChores> reminders, ITimers<IChores> timers)
    : IChores
{
    public Task Record(string effect) => diary.WriteAsync(effect, clock);

    public Task Relay(int hops)
    {
        messages.To<IChores>($"relay-{hops}").Send(next => hops == 0 ? next.Record("arrived") : next.Relay(hops - 1));
        return Task.CompletedTask;
    }

    public Task Remind(TimeSpan after)
    {
        reminders.Set("once", after, self => self.Relay(0));
        return Task.CompletedTask;
    }

    public Task Repeat(TimeSpan period)
    {
        reminders.Every("often", period, self => self.Record("reminded"));
        return Task.CompletedTask;
    }

    public Task Tick(TimeSpan period)
    {
        timers.Every("often", period, self => self.Record("ticked"));
        return Task.CompletedTask;
    }

    public async Task Sleep(TimeSpan time)
    {
        await Task.Delay(time, clock);
        await Record("slept");
    }

    public Task CallSleeper(TimeSpan time) => mesh.Get<IChores>("sleeper").Sleep(time);

    public async Task AwaitGate()
    {
        await diary.Gate.Task.WaitAsync(TimeSpan.FromHours(1), clock); // a timeout is no wait for the clock
        await Relay(0);
    }

    public async Task PollGate()
    {
        while (!diary.Gate.Task.IsCompleted)
        {
            await mesh.Get<IErrands>("a").Run("polled");
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System);
        }
    }

    public Task WaitForTask()
    {
        for (var round = 0; round < 20; round++)
        {
            Task.Run(() => { }).Wait(); // usually takes the task back from the pool's queue
        }

        return Record("waited");
    }
}

public sealed class Errands(Diary diary, TimeProvider clock) : IErrands
{
    public Task Run(string effect) => diary.WriteAsync(effect, clock);
}

public sealed class Routine(Diary diary, TimeProvider clock) : IWorkflowDefinition<TimeSpan>
{
    public async Task RunAsync(IWorkflowContext context, TimeSpan input, CancellationToken cancellationToken)
    {
        await context.StepAsync("first", _ => diary.WriteAsync("first", clock), cancellationToken);
        await context.SleepAsync("rest", TimeSpan.FromDays(1), cancellationToken);
        await context.StepAsync("second", async step =>
        {
            await Task.Delay(input, clock, step.CancellationToken);
            await diary.WriteAsync("second", clock);
        }, cancellationToken);
    }
}
