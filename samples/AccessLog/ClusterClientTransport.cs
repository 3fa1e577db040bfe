using System.Net;
using Akka.Actor;
using Akka.Cluster.Tools.Client;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Identity;
using Mesh.Remoting;
using Mesh.Serialization;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Samples.AccessLog;

/// <summary>Asks the routing actor of a node from an actor system outside the cluster.</summary>
internal sealed class ClusterClientTransport : ITransport
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    // Each node that this process has contacted may open a connection back to it.
    private const int MaxConnections = 64;

    private readonly ActorSystem _outside;
    private readonly RoutingActor _router;

    private ClusterClientTransport(ActorSystem outside, IActorRef client) =>
        (_outside, _router) = (outside, new(outside, client));

    /// <summary>Starts an actor system, and waits until a node has replied.</summary>
    /// <exception cref="OpenFailedException">No node replied in time, or the certificate is invalid.</exception>
    public static async Task<ClusterClientTransport> OpenAsync(Way way, CancellationToken cancellation)
    {
        var identity = IdentityOf(way.Certificate);
        var setup = BootstrapSetup.Create().WithConfig(ConfigOf(way.Hostname))
            .And(new RemotingSetup(identity, MaxConnections, NullLogger.Instance));
        var outside = ActorSystem.Create("access-log", setup);
        var receptionists = way.Seeds.Select(
            seed => ActorPath.Parse($"{AkkaConfig.AddressOf(seed, identity is not null)}/system/receptionist"));
        var client = outside.ActorOf(ClusterClient.Props(
            ClusterClientSettings.Create(outside).WithInitialContacts([.. receptionists])));
        var transport = new ClusterClientTransport(outside, client);
        try
        {
            // Any reply proves the connection. The request has no key, so it is rejected, and the service does not run.
            await client.Ask<RequestResult>(Envelope(null, default), Patience, cancellation);
            return transport;
        }
        catch (AskTimeoutException)
        {
            await transport.DisposeAsync();
            throw new OpenFailedException(
                $"Failed to connect: none of {string.Join(", ", way.Seeds)} answered within {Patience.TotalSeconds} s.");
        }
    }

    /// <inheritdoc/>
    public ValueTask<Answer> SendAsync(string client, ReadOnlyMemory<byte> line, CancellationToken cancellation) =>
        _router.AskAsync(Envelope(client, line), cancellation);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await _outside.Terminate();

    private static TlsIdentity? IdentityOf(TlsFiles? files)
    {
        if (files is null)
        {
            return null;
        }

        var (material, fault) = TlsMaterial.Read(files);
        return material is null ? throw new OpenFailedException(fault!) : new(files, material, TimeProvider.System);
    }

    // Sends to the node that the client is connected to. Any node can route the request to the key's owner.
    private static ClusterClient.Send Envelope(string? client, ReadOnlyMemory<byte> line) =>
        new(RoutingActor.Path, new MeshRequest("sessions", client, line), localAffinity: true);

    /// <summary>
    /// Configures an actor system that talks only to Mesh. <see cref="MeshSerializer"/> restricts the message types that it accepts.
    /// </summary>
    private static Config ConfigOf(string hostname)
    {
        var isLoopback = IPAddress.TryParse(hostname, out var address) && IPAddress.IsLoopback(address);
        return ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF # the console shows the replay
              stdout-loglevel = OFF
              actor {
                provider = remote
                serialization-settings.allow-unregistered-types = off
              }
              remote.dot-netty.tcp {
                hostname = "{{(isLoopback ? hostname : "0.0.0.0")}}"
                public-hostname = "{{hostname}}"
                port = 0
              }
              # The number of messages to buffer while disconnected. Beyond that, the client drops the oldest message.
              cluster.client.buffer-size = {{ReplayCommand.MaxConcurrency}}
            }
            """).WithFallback(MeshSerializer.ClusterClientConfig);
    }
}
