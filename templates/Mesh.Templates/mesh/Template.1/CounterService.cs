using Mesh;

namespace Template._1;

/// <summary>
/// Mesh creates an instance for each request. The requests that change a key run one at a time, so the class needs no locks.
/// </summary>
public sealed class CounterService(IState<CounterState> state) : ICounter
{
    public ValueTask<int> Show(CancellationToken cancellation) => new(state.Value.Count);

    public ValueTask<int> Add(int by, CancellationToken cancellation)
    {
        if (by < 1)
        {
            throw MeshException.Refused("bad-number", $"The number is {by}. It must be at least 1.");
        }

        state.Value = state.Value with { Count = state.Value.Count + by };
        return new(state.Value.Count);
    }
}

/// <summary>The state of one key. Mesh saves it when a request succeeds.</summary>
public sealed record CounterState
{
    public int Count { get; init; }
}
