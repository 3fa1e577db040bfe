namespace Mesh.Faults.Services;

/// <summary>Sends and cancels delayed work, and reads the schedule. A repeated call sends nothing twice.</summary>
[MeshService(ScheduleServices.Control)]
internal interface IScheduleControl
{
    /// <summary>Sends a delayed message and a delayed job for each number, and returns the IDs of the jobs.</summary>
    ValueTask<string[]> Send(int[] numbers, DateTimeOffset dueTime);

    ValueTask Cancel(int[] numbers, string[] jobIds);

    ValueTask<ScheduleProgress> Read();
}

/// <summary>The job of the schedule. It adds its due time, in seconds since 1970, to the state of its key.</summary>
[MeshService(ScheduleServices.Tick)]
internal interface IScheduleTick
{
    ValueTask Run();
}

/// <summary>Adds the number of each delayed message to its state.</summary>
[MeshService(ScheduleServices.Receiver)]
internal interface IDelayedReceiver
{
    ValueTask Receive(int number);
}

/// <summary>A job without state.</summary>
[MeshService(ScheduleServices.Job)]
internal interface IDelayedJob
{
    ValueTask Run(int number);
}

/// <summary>One commit of the schedule. The times are in seconds since 1970.</summary>
internal sealed record ScheduleProgress(long? LastDueTime, long? NextDueTime, long SkipCount);

/// <summary>The services of the scenario with a schedule and delayed work.</summary>
internal static class ScheduleServices
{
    /// <summary>A node has the schedule and its services only if this variable is set.</summary>
    internal const string Variable = "FAULTS_SCHEDULE";

    internal const string Control = "schedule-control";
    internal const string Tick = "schedule-tick";
    internal const string Receiver = "delayed-receiver";
    internal const string Job = "delayed-job";

    private const int ReceiverKeys = 100;

    /// <summary>One in so many occurrences takes <see cref="SlowTickTime"/>, so that the next occurrences overlap it.</summary>
    private const int SlowTickInterval = 7;

    private static readonly TimeSpan SlowTickTime = TimeSpan.FromSeconds(2.5);

    internal static void AddTo(MeshBuilder mesh)
    {
        if (Environment.GetEnvironmentVariable(Variable) is { Length: > 0 })
        {
            mesh.AddService<IScheduleControl, ControlService>()
                .AddService<IScheduleTick, TickService>()
                .AddService<IDelayedReceiver, ReceiverService>()
                .AddService<IDelayedJob, JobService>()
                .AddSchedule<IScheduleTick>("each-second", "* * * * * *", "UTC", tick => tick.Run());
        }
    }

    private static IMailbox<IDelayedReceiver> GetMailbox(IMessages messages, int number) =>
        messages.To<IDelayedReceiver>($"{number % ReceiverKeys}");

    private sealed class ControlService(IMesh mesh, IMeshBackground background) : IScheduleControl
    {
        public async ValueTask<string[]> Send(int[] numbers, DateTimeOffset dueTime)
        {
            var jobIds = new string[numbers.Length];
            await mesh.SendAsync(
                messages =>
                {
                    foreach (var (index, number) in numbers.Index())
                    {
                        GetMailbox(messages, number).SendAt(dueTime, receiver => receiver.Receive(number), name: $"{number}");
                        jobIds[index] = messages.EnqueueAt<IDelayedJob>(dueTime, job => job.Run(number));
                    }
                },
                new SendOptions { MessageId = $"from-{numbers[0]}" });
            return jobIds;
        }

        public ValueTask Cancel(int[] numbers, string[] jobIds) => mesh.SendAsync(messages =>
        {
            foreach (var (number, jobId) in numbers.Zip(jobIds))
            {
                GetMailbox(messages, number).CancelMessage($"{number}");
                messages.CancelJob<IDelayedJob>(jobId);
            }
        });

        public async ValueTask<ScheduleProgress> Read() => (await background.ListSchedulesAsync()).SingleOrDefault() is { } schedule
            ? new(schedule.LastDueTime?.ToUnixTimeSeconds(), schedule.NextDueTime?.ToUnixTimeSeconds(), schedule.SkipCount)
            : new(null, null, 0);
    }

    private sealed class TickService(IState<Numbers> state, IMeshOperation operation) : IScheduleTick
    {
        public async ValueTask Run()
        {
            var second = (int)operation.DueTime!.Value.ToUnixTimeSeconds();
            BacklogServices.RecordRun(Tick, second);
            await Task.Delay(second % SlowTickInterval == 0 ? SlowTickTime : TimeSpan.Zero);
            state.Value = new Numbers { All = state.Value.All.Add(second) };
        }
    }

    private sealed class ReceiverService(IState<Numbers> state) : IDelayedReceiver
    {
        public ValueTask Receive(int number)
        {
            BacklogServices.RecordRun(Receiver, number);
            state.Value = new Numbers { All = state.Value.All.Add(number) };
            return default;
        }
    }

    private sealed class JobService : IDelayedJob
    {
        public ValueTask Run(int number)
        {
            BacklogServices.RecordRun(Job, number);
            return default;
        }
    }
}
