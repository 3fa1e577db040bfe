using System.Collections.Immutable;

namespace Mesh.Faults.Services;

/// <summary>Keeps numbers in its state, each as often as it was added.</summary>
[MeshService("vault")]
public interface IVault
{
    /// <summary>Adds a number, and returns how many there are.</summary>
    ValueTask<int> Add(int number);

    /// <summary>Returns all of them.</summary>
    [ReadOnly]
    ValueTask<ImmutableList<int>> Show();
}

/// <summary>What a vault has.</summary>
public sealed record Numbers
{
    /// <summary>The numbers, in the order in which they came.</summary>
    public ImmutableList<int> All { get; init; } = [];
}

internal sealed class Vault(IState<Numbers> state) : IVault
{
    public ValueTask<int> Add(int number)
    {
        state.Value = new Numbers { All = state.Value.All.Add(number) };
        return new(state.Value.All.Count);
    }

    public ValueTask<ImmutableList<int>> Show() => new(state.Value.All);
}
