using System.Diagnostics;

namespace Mesh.Faults.Networks;

/// <summary>The network of the nodes of a run: the loopback, or a network namespace for each node.</summary>
internal interface INodeNetwork
{
    /// <summary>Controls the network; null where it can't be broken.</summary>
    Network? Network { get; }

    /// <summary>Returns the addresses on which a node listens.</summary>
    /// <param name="number">The node's number, from 1.</param>
    NodeAddress AddressOf(int number);

    /// <summary>Describes how to start a program in a node's network.</summary>
    /// <param name="number">The node's number, from 1.</param>
    /// <param name="program">The program's file.</param>
    /// <param name="arguments">Its arguments.</param>
    ProcessStartInfo StartInfo(int number, string program, IEnumerable<string> arguments);
}
