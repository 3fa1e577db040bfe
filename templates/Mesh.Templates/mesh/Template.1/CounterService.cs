using Mesh;

namespace Template._1;

/// <summary>Made for each request. Requests of one key change its state one after the other, so there is nothing to lock.</summary>
public sealed class CounterService(IState<CounterState> state) : ICounter
{
    public ValueTask<int> Show(CancellationToken cancellation) => new(state.Value.Count);

    public ValueTask<int> Add(int by, CancellationToken cancellation)
    {
        if (by < 1)
        {
            throw MeshException.Refused("bad-number", $"The number is {by}; 1 or more is wanted.");
        }

        state.Value = state.Value with { Count = state.Value.Count + by };
        return new(state.Value.Count);
    }
}

/// <summary>What belongs to a key.</summary>
public sealed record CounterState
{
    public int Count { get; init; }
}
