namespace Mesh.TestKit.Tests;

/// <summary>A contract with objects that have objects within objects.</summary>
[MeshService("chains")]
internal interface IChains
{
    ValueTask<Chain> Keep(Chain chain);

    [ReadOnly]
    ValueTask<Chain?> Show();
}

internal sealed record Chain
{
    public Chain? Next { get; init; }
}

internal sealed record Chains
{
    public Chain? Chain { get; init; }
}

internal sealed class ChainsService(IState<Chains> state) : IChains
{
    public ValueTask<Chain> Keep(Chain chain)
    {
        state.Value = new() { Chain = chain };
        return new(chain);
    }

    public ValueTask<Chain?> Show() => new(state.Value.Chain);
}
