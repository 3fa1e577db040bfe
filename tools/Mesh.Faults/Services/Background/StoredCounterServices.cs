using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Faults.Services;

/// <summary>Counts its calls in its stored state.</summary>
[MeshService(StoredCounterServices.Counter)]
internal interface IStoredCounter
{
    /// <summary>Adds one, and returns the count. With a number, the commit also has a message, a job and the start of a workflow.</summary>
    ValueTask<int> Add(int? work);

    /// <summary>Records that it has begun, waits, and adds one.</summary>
    ValueTask<int> AddSlowly(int number, int milliseconds);

    [ReadOnly]
    ValueTask<int> Read();
}

/// <summary>A job without state.</summary>
[MeshService(StoredCounterServices.Job)]
internal interface ICounterJob
{
    ValueTask Run(int number);
}

internal sealed record StoredCount
{
    public int Value { get; init; }
}

/// <summary>The services of the scenarios in which the owner of stored keys is starved or killed.</summary>
internal static class StoredCounterServices
{
    /// <summary>A node offers these services only if this variable is set.</summary>
    internal const string Variable = "FAULTS_STORED_COUNTER";

    internal const string Counter = "stored-counter";
    internal const string Job = "counter-job";

    private static bool IsOn => Environment.GetEnvironmentVariable(Variable) is not null;

    internal static IServiceCollection AddPoolStarver(this IServiceCollection services) =>
        IsOn && Environment.GetEnvironmentVariable(PoolStarver.Variable) != "off" ? services.AddHostedService<PoolStarver>() : services;

    internal static void AddTo(MeshBuilder mesh)
    {
        if (IsOn)
        {
            mesh.AddService<IStoredCounter, CounterService>().AddService<ICounterJob, JobService>();
        }
    }

    private sealed class CounterService(IState<StoredCount> state, IMessages messages) : IStoredCounter
    {
        private const int Receivers = 30;

        public ValueTask<int> Add(int? work)
        {
            if (work is { } number)
            {
                messages.To<IBacklogReceiver>($"{number % Receivers}").Send(receiver => receiver.Receive(number));
                messages.To<IBacklogJob>($"{number}").Send(job => job.StartAsync(number));
                messages.Enqueue<ICounterJob>(job => job.Run(number));
            }

            state.Value = new() { Value = state.Value.Value + 1 };
            return Read();
        }

        public async ValueTask<int> AddSlowly(int number, int milliseconds)
        {
            BacklogServices.RecordRun(Counter, number);
            await Task.Delay(milliseconds);
            return await Add(work: null);
        }

        public ValueTask<int> Read() => new(state.Value.Value);
    }

    private sealed class JobService : ICounterJob
    {
        public ValueTask Run(int number)
        {
            BacklogServices.RecordRun(Job, number);
            return default;
        }
    }
}
