namespace Mesh.Faults.Services;

/// <summary>A stored counter that a client or a timer increases.</summary>
[MeshService("tally")]
internal interface ITally
{
    /// <summary>Adds one, publishes that, and returns the new count.</summary>
    ValueTask<int> Add();

    /// <summary>Keeps the key active, and adds one for every fourth tick of 50 ms.</summary>
    ValueTask Start();

    ValueTask Tick();

    [ReadOnly]
    ValueTask<int> Count();
}

internal sealed record Tallied(string Key, int Count);

internal sealed record Tally
{
    public int Count { get; init; }
}

internal sealed class TickCounter
{
    public int Ticks { get; set; }
}

internal sealed class TallyService(
    IState<Tally> state, MeshKey key, IEvents events, ITimers<ITally> timers, IKeyActivation activation, ILocal<TickCounter> counter)
    : ITally, IKeyLifecycle
{
    /// <summary>A node has this service if the variable is set. Such a node also runs topics, which other scenarios do not expect.</summary>
    internal const string Variable = "MESH_FAULTS_TALLY";

    internal const string TopicKey = "all";

    public ValueTask<int> Add()
    {
        state.Value = new() { Count = state.Value.Count + 1 };
        events.Publish(TopicKey, new Tallied(key.Value, state.Value.Count));
        return new(state.Value.Count);
    }

    public ValueTask Start()
    {
        activation.KeepActive = true;
        return OnActivatedAsync(CancellationToken.None);
    }

    public ValueTask Tick()
    {
        if (++counter.Value.Ticks % 4 == 0)
        {
            state.Value = new() { Count = state.Value.Count + 1 };
        }

        return default;
    }

    public ValueTask<int> Count() => new(state.Value.Count);

    public ValueTask OnActivatedAsync(CancellationToken cancellationToken)
    {
        if (activation.KeepActive)
        {
            timers.Every("tick", TimeSpan.FromMilliseconds(50), tally => tally.Tick());
        }

        return default;
    }
}
