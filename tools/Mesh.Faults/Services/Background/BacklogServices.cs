using System.Diagnostics;
using System.Text;
using Mesh.Workflows;

namespace Mesh.Faults.Services;

/// <summary>Creates backlogs. A repeated call sends nothing twice.</summary>
[MeshService("backlog-sender")]
internal interface IBacklogSender
{
    ValueTask SendMessages(int first, int count, int keys);

    ValueTask StartJobs(int first, int count);
}

/// <summary>Adds the number of each message to its state.</summary>
[MeshService(BacklogServices.Receiver)]
internal interface IBacklogReceiver
{
    ValueTask Receive(int number);
}

/// <summary>A stateless service, whose jobs run on any free worker.</summary>
[MeshService(BacklogServices.Tasks)]
internal interface IBacklogTasks
{
    Task Run(int number);
}

/// <summary>A workflow with one step, which runs on one of the node's workers.</summary>
[MeshService(BacklogServices.Job)]
internal interface IBacklogJob : IWorkflow<int>;

/// <summary>A workflow that sleeps for a day, and then runs one step.</summary>
[MeshService(BacklogServices.Sleeper)]
internal interface IBacklogSleeper : IWorkflow<int>;

/// <summary>The services of the backlog scenarios.</summary>
internal static class BacklogServices
{
    /// <summary>The variable with the scenario's folder. Without it, a node does not offer these services.</summary>
    internal const string Variable = "FAULTS_BACKLOG";

    internal const string Receiver = "backlog-receiver";
    internal const string Tasks = "backlog-tasks";
    internal const string Job = "backlog-job";
    internal const string Sleeper = "backlog-sleeper";

    /// <summary>The number of the message or job that ends its process.</summary>
    internal const int Poison = -1;

    /// <summary>The number of the message that always fails.</summary>
    internal const int Failing = -2;

    /// <summary>
    /// Messages and jobs with this number or a lower one end their process. Each has its own key, which is long enough to be found in a log.
    /// </summary>
    internal const int LastCulprit = -7_000_001;

    /// <summary>While this file exists, the dependency of all messages and jobs is unavailable.</summary>
    internal const string OutageFile = "outage";

    private const int Workers = 20;

    private static readonly TimeSpan WorkTime = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan StallTime = TimeSpan.FromSeconds(3);
    private static readonly string? Folder = Environment.GetEnvironmentVariable(Variable);
    private static readonly string? Node = Environment.GetEnvironmentVariable("MESH_NODE_NAME");

    private static readonly Lazy<FileStream> Runs = new(() => new(
        Path.Combine(Folder!, $"{Environment.ProcessId}.runs"), FileMode.Append, FileAccess.Write, FileShare.Read, bufferSize: 0));

    private static volatile bool _isStalled;

    internal static void AddTo(MeshBuilder mesh)
    {
        if (Folder is not null)
        {
            mesh.AddService<IBacklogSender, SenderService>()
                .AddService<IBacklogReceiver, ReceiverService>()
                .AddService<IBacklogTasks, TaskService>()
                .AddWorkflow<IBacklogJob, JobWorkflow>(job => job.MaxConcurrentSteps = Workers)
                .AddWorkflow<IBacklogSleeper, SleeperWorkflow>();
        }
    }

    /// <summary>Writes the beginning of a run to the file of this process.</summary>
    internal static void RecordRun(string service, int number, int run = 0)
    {
        var time = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        lock (Runs)
        {
            Runs.Value.Write(Encoding.UTF8.GetBytes($"{Environment.ProcessId} {service} {number} {run} {Node} {time}\n"));
        }
    }

    private static async Task WorkAsync(string service, int number, int run = 0)
    {
        RecordRun(service, number, run);
        if (number is Poison or <= LastCulprit)
        {
            await CrashAsync(stallsFirst: number == Poison && service == Job);
        }

        await Task.Delay(_isStalled ? Timeout.InfiniteTimeSpan : WorkTime);
        if (number == Failing || File.Exists(Path.Combine(Folder!, OutageFile)))
        {
            throw new IOException("The call to the dependency failed.");
        }
    }

    /// <summary>Kills the process. After a stall, no worker is between the commit of a run number and the first line of its job.</summary>
    private static async Task CrashAsync(bool stallsFirst)
    {
        _isStalled = stallsFirst;
        await Task.Delay(stallsFirst ? StallTime : WorkTime / 2);
        using var process = Process.GetCurrentProcess();
        process.Kill();
    }

    private sealed class SenderService(IMesh mesh) : IBacklogSender
    {
        public ValueTask SendMessages(int first, int count, int keys) => SendAsync(first, count, (messages, number) =>
            messages.To<IBacklogReceiver>($"{Math.Abs(number) % keys}").Send(receiver => receiver.Receive(number)));

        public ValueTask StartJobs(int first, int count) => SendAsync(first, count, (messages, number) =>
            messages.To<IBacklogJob>($"{number}").Send(job => job.StartAsync(number)));

        private ValueTask SendAsync(int first, int count, Action<IOutgoingMessages, int> write) => mesh.SendAsync(
            messages =>
            {
                foreach (var number in Enumerable.Range(first, count))
                {
                    write(messages, number);
                }
            },
            new SendOptions { MessageId = $"from-{first}" });
    }

    private sealed class ReceiverService(IState<Numbers> state) : IBacklogReceiver
    {
        public async ValueTask Receive(int number)
        {
            await WorkAsync(Receiver, number);
            state.Value = new Numbers { All = state.Value.All.Add(number) };
        }
    }

    private sealed class TaskService : IBacklogTasks
    {
        public Task Run(int number) => WorkAsync(Tasks, number);
    }

    private sealed class JobWorkflow : IWorkflowDefinition<int>
    {
        public Task RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken) =>
            context.StepAsync("work", step => WorkAsync(Job, input, step.Run), cancellationToken);
    }

    private sealed class SleeperWorkflow : IWorkflowDefinition<int>
    {
        public async Task RunAsync(IWorkflowContext context, int input, CancellationToken cancellationToken)
        {
            await context.SleepAsync("sleep", TimeSpan.FromDays(1), cancellationToken);
            await context.StepAsync("work", step => WorkAsync(Sleeper, int.Parse(context.Key, null), step.Run), cancellationToken);
        }
    }
}
