using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Workflows;

/// <summary>Keeps one attempt of a step within the node's budget of connections. Thread-safe.</summary>
/// <remarks>
/// A context that was added with <c>UseDbContext</c> asks the lease for each connection. For other pools, the attempt waits before its
/// code starts. Steps with one label stop waiting once one of them has succeeded without a pool, and wait again once one has used a pool.
/// </remarks>
/// <param name="pools">What the node knows about the workflow's steps.</param>
/// <param name="service">The workflow.</param>
/// <param name="label">The first word of the step's name.</param>
/// <param name="onWaiting">See <see cref="ConnectionLease.OnWaiting"/>.</param>
internal sealed class StepConnections(StepPools pools, string service, string label, Action<bool> onWaiting) : IDisposable
{
    private UnobservedPool? _expected; // the pool for which the attempt has waited
    private UnobservedPool? _used;

    public ConnectionLease Lease { get; } = new(pools.Application.Budget, service) { OnWaiting = onWaiting, IsStarting = true };

    /// <summary>Whether the wait before the step's code has ended, and the code has started.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Waits for a place if the step may use a pool.</summary>
    /// <remarks>This method resolves nothing in the attempt's scope, in which a step filter may still select a tenant.</remarks>
    public async ValueTask EnterAsync(WorkflowObject workflow, CancellationToken cancellationToken)
    {
        // All steps of a workflow can reach a pool from its constructor, so only a command shows that this step uses the pool.
        var injected = workflow.Dependencies
            .Select(dependency => pools.Application.Find(dependency, workflow.Services))
            .FirstOrDefault(pool => pool is not null);
        if (injected is not null)
        {
            CommandListener.Start();
            Lease.OnCommand = () => OnUsed(injected);
        }

        _expected = pools.TryFind(label, out var known) ? known : injected ?? (pools.IsFull ? null : pools.Application.FindAny());
        if (_expected is { } expected)
        {
            await expected.EnterAsync(Lease, cancellationToken).ConfigureAwait(false);
            if (pools.TryFind(label, out known) && known is null)
            {
                expected.Exit(Lease);
            }
        }
    }

    /// <summary>Called when the step's code starts. Returns the same services, and notices when the step takes a pool from them.</summary>
    public IServiceProvider Begin(IServiceProvider services)
    {
        HasBegun = true;
        return new WatchedServices(services, this);
    }

    public void OnSucceeded() => pools.RememberNoPool(label);

    public void Dispose()
    {
        Lease.Dispose();
        _expected?.Exit(Lease);
        Volatile.Read(ref _used)?.Exit(Lease);
    }

    private object? OnResolved(object? resolved, IServiceProvider services)
    {
        if (Volatile.Read(ref _used) is null && pools.Application.Find(resolved, services) is { } pool)
        {
            OnUsed(pool);
        }

        return resolved;
    }

    /// <summary>Counts the attempt's first use of a pool, even above the budget, because the running code cannot wait.</summary>
    private void OnUsed(UnobservedPool pool)
    {
        if (Interlocked.CompareExchange(ref _used, pool, null) is null)
        {
            pools.Remember(label, pool);
            _expected?.Exit(Lease);
            pool.EnterNow(Lease);
        }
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
