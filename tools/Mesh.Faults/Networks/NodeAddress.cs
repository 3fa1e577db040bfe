namespace Mesh.Faults.Networks;

/// <summary>The addresses on which a node listens.</summary>
internal sealed record NodeAddress(string Host, int Control, int Data, int GatewayPort, int Pbm)
{
    internal Uri Gateway { get; } = new($"http://{Host}:{GatewayPort}");

    /// <summary>The node's entry in a seed list.</summary>
    internal string Seed => $"{Host}:{Control}";
}
