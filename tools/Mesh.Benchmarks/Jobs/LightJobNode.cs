using Mesh.Benchmarks.Contenders;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Benchmarks.Jobs;

/// <summary>A job: a method of a stateless service.</summary>
[MeshService("job")]
internal interface ILightJob
{
    Task RunAsync(int number, int milliseconds);
}

/// <summary>Enqueues jobs to a stateless service, whose background limit is its number of workers.</summary>
internal sealed class LightJobNode(IHost host, ContenderPlace place) : MeshContenderNode(host, place, idempotent: null), IJobNode
{
    private readonly IMesh _mesh = host.Services.GetRequiredService<IMesh>();
    private readonly MeshClient _client = host.Services.GetRequiredService<MeshClient>();
    private readonly StoredJobs _stored = StoredJobs.InMesh(place);

    /// <summary>Adds the job's service, and a service that shows when the node is ready.</summary>
    internal static void AddServices(MeshBuilder mesh) =>
        mesh.AddService<EchoHandler>(Service).AddService<ILightJob, LightJob>(job => job.BackgroundLimit = IJobNode.Workers);

    /// <inheritdoc/>
    public Task<long> CountStoredAsync(CancellationToken cancellationToken) => _stored.CountAsync(cancellationToken);

    /// <inheritdoc/>
    public async Task EnqueueAsync(IEnumerable<int> numbers, int milliseconds)
    {
        foreach (var number in numbers)
        {
            await _mesh.EnqueueAsync<ILightJob>(job => job.RunAsync(number, milliseconds));
        }
    }

    /// <summary>Only for the probes.</summary>
    protected override ValueTask<RequestResult> SendAsync(string key, byte[] payload) => _client.SendAsync(Service, key, payload, Options);

    private sealed class LightJob : ILightJob
    {
        public Task RunAsync(int number, int milliseconds) => JobCounter.RunAsync(number, milliseconds);
    }
}
