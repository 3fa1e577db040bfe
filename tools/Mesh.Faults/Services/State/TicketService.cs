namespace Mesh.Faults.Services;

/// <summary>A stored counter that has nothing but state, so that any replica can answer its reads.</summary>
[MeshService("tickets")]
internal interface ITickets
{
    /// <summary>Adds one, and returns the new count.</summary>
    ValueTask<long> Draw();

    [ReadOnly]
    ValueTask<long> Count();
}

internal sealed record Tickets
{
    public long Drawn { get; init; }
}

internal sealed class TicketService(IState<Tickets> state) : ITickets
{
    /// <summary>A node has this service if the variable is set.</summary>
    internal const string Variable = "MESH_FAULTS_TICKETS";

    public ValueTask<long> Draw()
    {
        state.Value = new() { Drawn = state.Value.Drawn + 1 };
        return new(state.Value.Drawn);
    }

    public ValueTask<long> Count() => new(state.Value.Drawn);
}
