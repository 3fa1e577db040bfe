using Mesh.Benchmarks.ClosedLoop;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Benchmarks.Contenders;

/// <summary>A member of a Mesh cluster. Subclasses define how it sends requests.</summary>
internal abstract class MeshContenderNode(IHost host, ContenderPlace place, bool? idempotent = true) : IContenderNode
{
    internal const string Service = "echo";

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(40);

    private readonly IMeshState _state = host.Services.GetRequiredService<IMeshState>();

    /// <summary>The services of the node's host.</summary>
    internal IServiceProvider HostServices => host.Services;

    /// <summary>An echo may run twice without harm. The deadline is the same for every contender.</summary>
    protected RequestOptions Options { get; } = new() { Deadline = place.Timeout, Idempotent = idempotent };

    /// <summary>
    /// Completes when this node accepts requests, sees all nodes that host keys, and gets answers for a hundred keys.
    /// </summary>
    public virtual async Task ReadyAsync(CancellationToken cancellation)
    {
        await using var report = TimeProvider.System.CreateTimer(_ => ReportWait(), null, ReportInterval, ReportInterval);
        await Probes.UntilAsync(() => Task.FromResult(_state.Readiness.IsReady && SeesAll()), cancellation);
        await Probes.AnsweredAsync(this, place, cancellation);
    }

    /// <inheritdoc/>
    public Task<bool> OwnsAsync(string key) => Task.FromResult(_state.Explain(Service, key)!.Owner == _state.NodeName);

    /// <inheritdoc/>
    /// <exception cref="NotRepliedException">The request ended without a reply.</exception>
    public async ValueTask<bool> EchoAsync(string key, byte[] payload)
    {
        var result = await SendAsync(key, payload);
        return result.IsReplied ? IsAnswer(result) : throw new NotRepliedException(result);
    }

    /// <inheritdoc/>
    public Task<LoopCount> LoopAsync(Loop loop) => loop.RunAsync(SendAsync, IsAnswer);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }

    /// <summary>Sends one request.</summary>
    protected abstract ValueTask<RequestResult> SendAsync(string key, byte[] payload);

    private static bool IsAnswer(RequestResult result) =>
        result.IsReplied && result.Payload.Length == Workload.PayloadBytes;

    /// <summary>The nodes run without a log, so nothing else explains a start that times out.</summary>
    private void ReportWait() => Console.Error.WriteLine(
        $"Not ready yet. Members: {string.Join(", ", _state.View.Members.Select(member => $"{member.Name} is {member.Status}"))}. "
        + (_state.Readiness.IsReady ? "All readiness checks pass." : string.Join(' ', _state.Readiness.Faults)));

    private bool SeesAll() =>
        _state.View.Services.TryGetValue(Service, out var service) && service.Members.Length == place.Nodes;
}
