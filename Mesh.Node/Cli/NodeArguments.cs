using System.Collections.Immutable;

namespace Mesh.Node.Cli;

/// <summary>The parsed command line.</summary>
/// <param name="Nodes">Number of nodes to run in this process; 1 to 9.</param>
/// <param name="Files">The configuration files, lowest precedence first; empty for the default file.</param>
/// <param name="CheckConfig">Whether only to check and summarize the configuration.</param>
/// <param name="Health">Whether only to check that a running node is ready.</param>
/// <param name="HealthUrl">The URL to check; null for the gateway of the configuration.</param>
internal sealed record NodeArguments(
    int Nodes,
    ImmutableArray<string> Files,
    bool CheckConfig,
    bool Health,
    Uri? HealthUrl)
{
    /// <summary>What to copy between the configured store and a file, in the place of running nodes; null for nothing.</summary>
    public StateTransferArguments? Transfer { get; init; }

    /// <summary>Whether only to list the stored values that the services would refuse.</summary>
    public bool CheckStoredData { get; init; }

    /// <summary>Maximum number of nodes in one process: their ports are ten apart, those of their gateways one.</summary>
    internal const int MaxNodes = 9;
}
