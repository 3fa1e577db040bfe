using Mesh.Persistence;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Workflows;

/// <summary>Keeps one attempt of a step within the node's budget of connections. Thread-safe.</summary>
/// <remarks>
/// A context that was added with <c>UseDbContext</c> asks the lease for each connection. For other pools, the attempt waits before its
/// code starts. The container cannot wait, so the first attempt that takes such a pool from its services is only counted.
/// </remarks>
/// <param name="pools">What the node knows about the workflow's steps.</param>
/// <param name="service">The workflow.</param>
/// <param name="label">The first word of the step's name.</param>
/// <param name="onWaiting">See <see cref="ConnectionLease.OnWaiting"/>.</param>
internal sealed class StepConnections(StepPools pools, string service, string label, Action<bool> onWaiting) : IDisposable
{
    private UnobservedPool? _pool;

    public ConnectionLease Lease { get; } = new(pools.Application.Budget, service) { OnWaiting = onWaiting };

    /// <summary>Waits for a place if the step is known to receive a pool.</summary>
    /// <remarks>This method resolves nothing in the attempt's scope, in which a step filter may still select a tenant.</remarks>
    public ValueTask EnterAsync(WorkflowObject workflow, CancellationToken cancellationToken)
    {
        _pool = pools.Find(label) ?? workflow.Dependencies
            .Select(dependency => pools.Application.Find(dependency, workflow.Services))
            .FirstOrDefault(pool => pool is not null);
        return _pool?.EnterAsync(Lease, cancellationToken) ?? default;
    }

    /// <summary>Returns a provider with the same services, which notices when the step takes a pool.</summary>
    public IServiceProvider Watch(IServiceProvider services) => new WatchedServices(services, this);

    public void Dispose()
    {
        Lease.Dispose();
        Volatile.Read(ref _pool)?.Exit(Lease);
    }

    private object? OnResolved(object? resolved, IServiceProvider services)
    {
        if (Volatile.Read(ref _pool) is null && pools.Application.Find(resolved, services) is { } pool
            && Interlocked.CompareExchange(ref _pool, pool, null) is null)
        {
            pools.Remember(label, pool);
            pool.EnterNow(Lease);
        }

        return resolved;
    }

    private sealed class WatchedServices(IServiceProvider inner, StepConnections step) : IKeyedServiceProvider
    {
        public object? GetService(Type serviceType) => step.OnResolved(inner.GetService(serviceType), inner);

        public object? GetKeyedService(Type serviceType, object? serviceKey) =>
            step.OnResolved(inner.GetKeyedService(serviceType, serviceKey), inner);

        public object GetRequiredKeyedService(Type serviceType, object? serviceKey) =>
            step.OnResolved(inner.GetRequiredKeyedService(serviceType, serviceKey), inner)!;
    }
}
