using Mesh.Configuration;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Checks the ports of a node in a program of its own. <c>Mesh.Node</c> checks those of all its nodes at once.</summary>
/// <param name="options">The node's options.</param>
/// <param name="clock">Measures how long it waits.</param>
/// <param name="logs">Get a line if it waits.</param>
internal sealed class PortGuard(MeshOptions options, TimeProvider clock, ILoggerFactory logs)
{
    /// <summary>Returns when the ports are free.</summary>
    /// <exception cref="MeshConfigurationException">A port can't be used; lists all of them.</exception>
    /// <exception cref="PortHeldException">A connection has a port, and keeps it.</exception>
    public void Check()
    {
        var (ports, log) = (ListeningPort.Of(options), logs.CreateLogger("Mesh"));
        var faults = PortCheck.WaitAsync(() => PortCheck.Find(ports), clock, log.PortAwaited).GetAwaiter().GetResult(); // containers create services synchronously
        if (PortCheck.MayPass(faults))
        {
            throw new PortHeldException(string.Join(Environment.NewLine, faults.Select(fault => fault.Text)));
        }

        if (!faults.IsEmpty)
        {
            throw new MeshConfigurationException([.. faults.Select(fault => fault.Text)]);
        }
    }
}

/// <summary>Thrown when connections keep the ports of a node. Its process ends so that a supervisor starts it again.</summary>
internal sealed class PortHeldException(string message) : Exception(message);
