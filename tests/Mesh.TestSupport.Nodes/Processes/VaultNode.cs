using System.Collections.Immutable;
using Mesh.Node.Cli;
using Mesh.Node.Startup;

namespace Mesh.Tests.Support;

/// <summary>The node program of the smoke tests: <c>Mesh.Node</c> with the stored service that <see cref="VaultLoad"/> calls.</summary>
internal static class VaultNode
{
    [MeshService("vault")]
    internal interface IVault
    {
        /// <summary>Adds a number, and returns how many numbers the key has.</summary>
        ValueTask<int> Add(int number);

        [ReadOnly]
        ValueTask<ImmutableList<int>> Show();
    }

    private static Task<int> Main(string[] arguments) => NodeCommand.RunAsync(
        arguments,
        CommandEnvironment.OfThisProcess,
        NodeCustomization.None with { AddServices = mesh => mesh.AddService<IVault, Vault>() });

    internal sealed record Numbers
    {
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
}
