using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Mesh.Workflows.Tests;

[MeshService("job")]
public interface IJob : IWorkflow<string, string>
{
    ValueTask Pay(Payment payment);

    Task Approve(Approval approval, CancellationToken cancellationToken = default);

    [On<Delivered>]
    ValueTask OnDelivered(Delivered delivered);
}

public sealed record Payment(int Cents, string Note = "");

public sealed record Approval;

public sealed record Delivered(string By);

/// <summary>What the code of a test's workflow gets.</summary>
public sealed record Run(IWorkflowContext Context, string Input, TimeProvider Clock, ILogger Log, Scoped Scoped, CancellationToken Token);

public delegate Task<string> Script(Run run);

/// <summary>The code of each build, and what that code has done outside Mesh.</summary>
public sealed class Scripts
{
    public ConcurrentDictionary<Type, Script> ByClass { get; } = new();

    public ConcurrentQueue<string> Effects { get; } = new();
}

/// <summary>A scoped dependency of the workflow.</summary>
public sealed class Scoped : IDisposable
{
    public bool IsDisposed { get; private set; }

    public Action? OnDisposal { get; set; }

    public void Dispose()
    {
        OnDisposal?.Invoke();
        IsDisposed = true;
    }
}

/// <summary>Runs the script of its class. Each derived class counts as another build.</summary>
public abstract class ScriptedWorkflow(Scripts scripts, TimeProvider clock, ILogger log, Scoped scoped) : IWorkflowDefinition<string, string>
{
    public Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) =>
        scripts.ByClass[GetType()](new(context, input, clock, log, scoped, cancellationToken));
}

public sealed class FirstBuild(Scripts scripts, TimeProvider clock, ILogger<FirstBuild> log, Scoped scoped) : ScriptedWorkflow(scripts, clock, log, scoped);

public sealed class SecondBuild(Scripts scripts, TimeProvider clock, ILogger log, Scoped scoped) : ScriptedWorkflow(scripts, clock, log, scoped);

[Retired("old*")]
public sealed class RetiringBuild(Scripts scripts, TimeProvider clock, ILogger log, Scoped scoped) : ScriptedWorkflow(scripts, clock, log, scoped);

[MeshService("stock")]
public interface IStock
{
    /// <summary>Returns how many items are reserved afterward. Refuses more than 100, and throws while the stock is out of order.</summary>
    ValueTask<int> Reserve(int count);

    Task SetOutOfOrder(bool isOutOfOrder);

    ValueTask<string> Describe(int length);

    [On<Shipped>]
    ValueTask OnShipped(Shipped shipped);

    [ReadOnly]
    ValueTask<Stock> Read();
}

public sealed record Stock(int Reserved, int Shipped, bool IsOutOfOrder, string? Tenant)
{
    public Stock()
        : this(0, 0, false, null)
    {
    }
}

public sealed record Shipped(int Count);

public sealed record Shortage(int Available);

public sealed record Tenant(string Name);

public sealed class StockService(IState<Stock> state, IMeshContext<Tenant> tenant) : IStock
{
    public ValueTask<int> Reserve(int count)
    {
        state.Value = state.Value with { Reserved = state.Value.Reserved + count, Tenant = tenant.TryGetValue(out var known) ? known.Name : null };
        if (state.Value.IsOutOfOrder)
        {
            throw new InvalidOperationException("The stock is out of order.");
        }

        return count > 100 ? throw MeshException.Refused("sold-out", "Only 100 are left.", new Shortage(100)) : new(state.Value.Reserved);
    }

    public Task SetOutOfOrder(bool isOutOfOrder)
    {
        state.Value = state.Value with { IsOutOfOrder = isOutOfOrder };
        return Task.CompletedTask;
    }

    public ValueTask<string> Describe(int length) => new(new string('x', length));

    public ValueTask OnShipped(Shipped shipped)
    {
        state.Value = state.Value with { Shipped = state.Value.Shipped + shipped.Count };
        return default;
    }

    public ValueTask<Stock> Read() => new(state.Value);
}
