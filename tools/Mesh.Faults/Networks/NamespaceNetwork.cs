using System.Diagnostics;

namespace Mesh.Faults.Networks;

/// <summary>
/// A network namespace for each node, joined by a bridge in another one. <c>.ci/suites/faults</c> sets them up. Needs root.
/// </summary>
/// <param name="prefix">The prefix of the namespaces' names: <c>PREFIX1</c>, <c>PREFIX2</c>, …; the bridge is in <c>PREFIXs</c>,
/// with a port <c>p1</c>, <c>p2</c>, … for each node.</param>
internal sealed class NamespaceNetwork(string prefix) : INodeNetwork
{
    /// <summary>The port of each node's control plane.</summary>
    internal const int ControlPort = 4053;

    /// <inheritdoc/>
    public Network? Network { get; } = new(prefix);

    /// <inheritdoc/>
    public NodeAddress AddressOf(int number) => new($"10.99.0.{number}", ControlPort, 4054, 8080, 9110);

    /// <inheritdoc/>
    public ProcessStartInfo StartInfo(int number, string program, IEnumerable<string> arguments) =>
        new("ip", ["netns", "exec", $"{prefix}{number}", program, .. arguments]);
}
