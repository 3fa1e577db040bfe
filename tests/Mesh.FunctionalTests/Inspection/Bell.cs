namespace Mesh.FunctionalTests.Inspection;

public sealed record Rang(string Tune);

public sealed record Rings
{
    public int Count { get; init; }
}

/// <summary>A service that takes its own events.</summary>
[MeshService("bell")]
public interface IBell
{
    ValueTask Ring(string tune);

    [On<Rang>]
    ValueTask Hear(Rang rang);

    [ReadOnly]
    ValueTask<int> Heard();
}

public sealed class BellService(IState<Rings> state, IEvents events) : IBell
{
    public ValueTask Ring(string tune)
    {
        events.Publish(new Rang(tune));
        return default;
    }

    public ValueTask Hear(Rang rang)
    {
        state.Value = new() { Count = state.Value.Count + 1 };
        return default;
    }

    public ValueTask<int> Heard() => new(state.Value.Count);
}
