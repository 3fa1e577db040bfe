using Akka.Actor;
using Akka.Actor.Setup;
using Mesh.Identity;
using Mesh.Transport;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Remoting;

/// <summary>The settings of Mesh's Akka.Remote transport, for a node or for an external actor system that connects to nodes.</summary>
/// <param name="identity">The TLS identity of this process, or null if TLS is disabled.</param>
/// <param name="limit">The maximum number of concurrent incoming connections.</param>
/// <param name="log">The logger for failures, including refused connections.</param>
public sealed class RemotingSetup(TlsIdentity? identity, int limit, ILogger log) : Setup, IRefusingPort
{
    /// <summary>The TLS identity of this process, or null if TLS is disabled.</summary>
    public TlsIdentity? Identity => identity;

    /// <summary>The maximum number of concurrent incoming connections.</summary>
    public int Limit => limit;

    /// <summary>The logger for failures, including refused connections.</summary>
    public ILogger Log => log;

    /// <summary>Logs and counts refused connections.</summary>
    internal RefusalLog Refusals { get; } = new(new(log, TimeProvider.System));

    /// <summary>Records peers with which a certificate is refused; null outside a node.</summary>
    internal CertificateDisputes? Disputes { get; init; }

    /// <summary>Holds the port if it was bound before the actor system started; null outside a program's own node.</summary>
    internal HeldPorts? Ports { get; init; }

    /// <summary>Logs and counts dropped messages; null outside a node.</summary>
    internal DroppedMessages? Dropped { get; init; }

    string IRefusingPort.Plane => "control";

    long IRefusingPort.Refused => Refusals.Count;

    /// <summary>The log that an actor system was given; one that writes nothing if it has none.</summary>
    internal static ILogger LogOf(ActorSystem system) =>
        system.Settings.Setup.Get<RemotingSetup>() is { HasValue: true } setup ? setup.Value.Log : NullLogger.Instance;
}
