using Akka.Actor;
using Akka.Actor.Setup;
using Mesh.Identity;
using Mesh.Transport;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Remoting;

/// <summary>
/// Settings that a node, or an external actor system that talks to nodes, passes to the transport that Akka creates.
/// </summary>
/// <param name="identity">The identity of this process; null without TLS.</param>
/// <param name="limit">Maximum number of connections that it accepts at once.</param>
/// <param name="log">For failures, including refused connections.</param>
public sealed class RemotingSetup(TlsIdentity? identity, int limit, ILogger log) : Setup, IRefusingPort
{
    /// <summary>The identity of this process; null without TLS.</summary>
    public TlsIdentity? Identity => identity;

    /// <summary>Maximum number of connections that it accepts at once.</summary>
    public int Limit => limit;

    /// <summary>For failures, including refused connections.</summary>
    public ILogger Log => log;

    /// <summary>Logs and counts refused connections.</summary>
    internal RefusalLog Refusals { get; } = new(new(log, TimeProvider.System));

    /// <summary>Records peers with which a certificate is refused; null outside a node.</summary>
    internal CertificateDisputes? Disputes { get; init; }

    /// <summary>Holds the port if it was bound before the actor system started; null outside a program's own node.</summary>
    internal HeldPorts? Ports { get; init; }

    string IRefusingPort.Plane => "control";

    long IRefusingPort.Refused => Refusals.Count;

    /// <summary>The log that an actor system was given; one that writes nothing if it has none.</summary>
    internal static ILogger LogOf(ActorSystem system) =>
        system.Settings.Setup.Get<RemotingSetup>() is { HasValue: true } setup ? setup.Value.Log : NullLogger.Instance;
}
