using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>
/// Runs jobs whose names say what they do: a job with "hold" in its name waits for <see cref="ReleaseAsync"/>, and a job with "fail" then
/// throws. The jobs "enqueue ID" and "replace ID" send a successor. A job has two attempts unless the test chooses otherwise.
/// </summary>
public abstract class JobClusterTest(ITestOutputHelper output) : ClusterTest(output), IAsyncLifetime
{
    protected const string Service = "reports";

    [MeshService(Service)]
    public interface IReports
    {
        Task Run(string job, CancellationToken cancellationToken = default);
    }

    protected static TimeSpan Minute => TimeSpan.FromMinutes(1);

    protected static TimeSpan Hour => TimeSpan.FromHours(1);

    protected MeshTestCluster Cluster { get; private set; } = null!;

    protected TaskCompletionSource Gate { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task InitializeAsync()
    {
        Work.Run = async (job, cancellationToken) =>
        {
            await (job.Contains("hold", StringComparison.Ordinal) ? Gate.Task.WaitAsync(cancellationToken) : Task.CompletedTask);
            if (job.Contains("fail", StringComparison.Ordinal))
            {
                throw new IOException("The printer is broken.");
            }
        };
        return Task.CompletedTask;
    }

    public virtual Task DisposeAsync()
    {
        Gate.TrySetResult();
        return Cluster?.DisposeAsync().AsTask() ?? Task.CompletedTask;
    }

    protected async Task StartReportsAsync(
        bool isStateful = false, Action<ServiceSettings>? settings = null, Action<MeshBuilder>? configure = null, string hocon = "", int nodes = 1)
    {
        Cluster = await StartAsync(AddServices, hocon, nodes);

        void AddServices(MeshBuilder mesh)
        {
            _ = isStateful ? mesh.AddService<IReports, StatefulReports>(Apply) : mesh.AddService<IReports, StatelessReports>(Apply);
            configure?.Invoke(mesh);
        }

        void Apply(ServiceSettings reports)
        {
            (reports.MessageAttempts, reports.BackgroundTimeout) = (2, Hour);
            settings?.Invoke(reports);
        }
    }

    protected async Task SendAsync(Action<IOutgoingMessages> write)
    {
        await Cluster.SendAsync(write);
        await Cluster.Settle();
    }

    protected async Task<string> EnqueueAsync(string job, TimeSpan? delay = null)
    {
        var id = "";
        await SendAsync(messages => id = delay is null
            ? messages.Enqueue<IReports>(reports => reports.Run(job))
            : messages.EnqueueAfter<IReports>(delay.Value, reports => reports.Run(job)));
        return id;
    }

    protected Task EnqueueWithIdAsync(string id, string job) =>
        SendAsync(messages => messages.Job<IReports>(id).Enqueue(reports => reports.Run(job)));

    protected Task CancelAsync(string id) => SendAsync(messages => messages.CancelJob<IReports>(id));

    protected Task PassAsync(TimeSpan time)
    {
        Clock.Advance(time);
        return Cluster.Settle();
    }

    protected async Task ReleaseAsync()
    {
        Gate.SetResult();
        await Cluster.WaitUntilIdleAsync();
        await Cluster.Settle();
    }

    protected Task WaitForStartsAsync(int count) => WaitUntilAsync(() => Work.Started.Count >= count);

    protected async Task AssertJobAsync(string id, MeshJobState state, int? attempts = null)
    {
        var job = await Cluster.Background.FindJobAsync(Service, id);
        Assert.NotNull(job);
        Assert.Equal((state, attempts ?? job.Attempts), (job.State, job.Attempts));
    }

    private static async Task RunAsync(JobWork work, string job, Func<Action<IMessages>, ValueTask> send, CancellationToken cancellationToken)
    {
        work.Started.Enqueue(job);
        await work.Run(job, cancellationToken);
        if (job.Split(' ') is [("enqueue" or "replace") and var verb, var id])
        {
            await send(messages =>
            {
                if (verb == "replace")
                {
                    messages.Job<IReports>(id).Cancel();
                }

                messages.Job<IReports>(id).Enqueue(reports => reports.Run("successor", CancellationToken.None));
            });
        }
    }

    private sealed class StatelessReports(JobWork work, IMesh mesh) : IReports, IFailedMessageHandler
    {
        public Task Run(string job, CancellationToken cancellationToken) =>
            RunAsync(work, job, write => mesh.SendAsync(write, cancellationToken: cancellationToken), cancellationToken);

        public ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken) =>
            new(failed.Arguments.Contains("discard", StringComparison.Ordinal));
    }

    private sealed class StatefulReports(JobWork work, IState<FinishedJobs> state, IMessages messages) : IReports
    {
        public async Task Run(string job, CancellationToken cancellationToken)
        {
            await RunAsync(work, job, Send, cancellationToken);
            state.Value = new() { Names = state.Value.Names.Add(job) };
        }

        private ValueTask Send(Action<IMessages> write)
        {
            write(messages);
            return default;
        }
    }
}
