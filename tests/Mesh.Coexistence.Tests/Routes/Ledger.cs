using System.Collections.Immutable;

namespace Mesh.Coexistence.Tests.Routes;

[MeshService("ledger")]
public interface ILedger
{
    ValueTask<int> Append(int number);

    [ReadOnly]
    Task<ImmutableList<int>> Read();

    ValueTask Wait();

    Task Crash();

    [ReadOnly]
    ValueTask<string?> FindTenant();
}

public sealed record Entries
{
    public ImmutableList<int> All { get; init; } = [];
}

public sealed record Tenant(string Name);

/// <summary>Holds the calls of <see cref="ILedger.Wait"/> until the test opens it.</summary>
public sealed class Gate
{
    public TaskCompletionSource Entered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource Opened { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}

public sealed class Ledger(IState<Entries> state, Gate gate, IMeshContext<Tenant> tenant) : ILedger
{
    public ValueTask<int> Append(int number)
    {
        if (number < 0)
        {
            throw MeshException.Refused("negative", "The number is negative.");
        }

        state.Value = new() { All = state.Value.All.Add(number) };
        return new(state.Value.All.Count);
    }

    public Task<ImmutableList<int>> Read() => Task.FromResult(state.Value.All);

    public async ValueTask Wait()
    {
        gate.Entered.TrySetResult();
        await gate.Opened.Task;
    }

    public Task Crash() => throw new InvalidOperationException("The ledger is broken.");

    public ValueTask<string?> FindTenant() => new(tenant.TryGetValue(out var value) ? value.Name : null);
}

public sealed record Append(string Key, int Number);

public sealed record Note(string Key, int Number);

public sealed record Read(string Key);

public sealed record Wait(string Key);

public sealed record Crash(string Key);

public sealed record FindTenant(string Key);

/// <summary>Identifies the route in the registry.</summary>
public sealed class Ledgers
{
    public static MeshBuilder AddTo(MeshBuilder mesh) => mesh
        .AddContext<Tenant>()
        .AddService<ILedger, Ledger>()
        .AddRoute<Ledgers, ILedger>(route => route
            .On<Append>(m => m.Key).Call((ledger, m) => ledger.Append(m.Number))
            .On<Note>(m => m.Key).WithoutReply().Call((ledger, m) => ledger.Append(m.Number))
            .On<Akka.Event.Dropped>(_ => "audit").Call((ledger, _) => ledger.Wait())
            .On<Read>(m => m.Key).Call((ledger, _) => ledger.Read())
            .On<Wait>(m => m.Key).Call((ledger, _) => ledger.Wait())
            .On<Crash>(m => m.Key).Call((ledger, _) => ledger.Crash())
            .On<FindTenant>(m => m.Key).Call(async (ledger, _) => await ledger.FindTenant())
            .On<string[]>(m => m[1]).Call(async (ledger, m) => { await ledger.Append(m.Length); }));
}
