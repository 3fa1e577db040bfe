using Mesh.Benchmarks.Contenders;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Benchmarks.Jobs;

/// <summary>A job: a workflow with one step.</summary>
[MeshService("job")]
internal interface IJob : IWorkflow<JobInput>;

/// <summary>The arguments of <see cref="JobCounter.RunAsync"/>.</summary>
internal sealed record JobInput(int Number, int Milliseconds);

/// <summary>Runs jobs whose steps share one concurrency limit, or the node's workers.</summary>
internal sealed class MeshJobNode(IHost host, ContenderPlace place) : MeshContenderNode(host, place, idempotent: null), IJobNode
{
    private const string Limit = "workers";

    /// <summary>The timeout of a step, which must outlast <see cref="JobCounter.Hold"/>.</summary>
    private static readonly TimeSpan StepTimeout = TimeSpan.FromHours(1);

    private readonly IMesh _mesh = host.Services.GetRequiredService<IMesh>();
    private readonly MeshClient _client = host.Services.GetRequiredService<MeshClient>();
    private readonly StoredJobs _stored = StoredJobs.InMesh(place);

    /// <summary>Adds the workflow, its limit, and a service that shows when the node is ready.</summary>
    internal static void AddServices(MeshBuilder mesh) =>
        AddJob<LimitedJob>(mesh, workers: null).AddLimit(Limit, limit => limit.Concurrency = IJobNode.Workers);

    /// <summary>Adds a workflow whose steps wait for the node's workers, and a service that shows when the node is ready.</summary>
    internal static void AddServicesWithoutLimit(MeshBuilder mesh) => AddJob<Job>(mesh, IJobNode.Workers);

    /// <inheritdoc/>
    public Task<long> CountStoredAsync(CancellationToken cancellationToken) => _stored.CountAsync(cancellationToken);

    /// <inheritdoc/>
    public async Task EnqueueAsync(IEnumerable<int> numbers, int milliseconds)
    {
        foreach (var number in numbers)
        {
            await StartJobAsync(number, milliseconds);
        }
    }

    /// <summary>Only for the probes.</summary>
    protected override ValueTask<RequestResult> SendAsync(string key, byte[] payload) => _client.SendAsync(Service, key, payload, Options);

    private static MeshBuilder AddJob<TJob>(MeshBuilder mesh, int? workers)
        where TJob : class
    {
        WorkflowOptions? options = null;
        mesh.AddService<EchoHandler>(Service).AddWorkflow<IJob, TJob>(job => (options, job.MaxConcurrentSteps) = (job, workers));
        if (JobRetention.Current is { } retention)
        {
            options!.KeepFor = retention.KeepFor; // set after AddWorkflow, which refuses less than a minute
            mesh.ConfigureService("job", job => job.PassivateAfter = JobRetention.PassivateAfter);
        }

        return mesh;
    }

    /// <summary>Producers that outpace the limit's key fill its mailbox, and must then wait.</summary>
    private async Task StartJobAsync(int number, int milliseconds)
    {
        const int MaxAttempts = 120;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await _mesh.Get<IJob>($"{number}", Options).StartAsync(new(number, milliseconds));
                return;
            }
            catch (MeshException exception) when (exception is { Reason: Reason.Overloaded, RetryAfter: { } pause } && attempt < MaxAttempts)
            {
                await Task.Delay(pause, TimeProvider.System);
            }
        }
    }

    private sealed class Job : IWorkflowDefinition<JobInput>
    {
        private static readonly StepOptions Unlimited = new() { Timeout = StepTimeout };

        public Task RunAsync(IWorkflowContext context, JobInput input, CancellationToken cancellationToken) =>
            context.StepAsync("run", _ => JobCounter.RunAsync(input.Number, input.Milliseconds), Unlimited, cancellationToken);
    }

    private sealed class LimitedJob : IWorkflowDefinition<JobInput>
    {
        private static readonly StepOptions Limited = new() { Limit = Limit, Timeout = StepTimeout };

        public Task RunAsync(IWorkflowContext context, JobInput input, CancellationToken cancellationToken) =>
            context.StepAsync("run", _ => JobCounter.RunAsync(input.Number, input.Milliseconds), Limited, cancellationToken);
    }
}
