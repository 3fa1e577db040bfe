using System.Net;
using System.Net.Sockets;
using Mesh.Faults.Processes;

namespace Mesh.Faults.Attacks;

/// <summary>One port of one node: how to connect to it, and a valid session there.</summary>
/// <param name="port">The port.</param>
/// <param name="node">The node.</param>
/// <param name="member">Another member, whose certificate an attacker may have.</param>
/// <param name="certificates">The cluster's certificates.</param>
internal sealed class Target(Port port, FaultyNode node, FaultyNode member, ClusterCertificates certificates)
{
    internal Port Port => port;

    internal FaultyNode Node => node;

    internal FaultyNode Member => member;

    /// <summary>The port's name in reports.</summary>
    internal string Name => port switch
    {
        Port.Control => "control plane",
        Port.Data => "data plane",
        Port.Pbm => "pbm",
        _ => "gateway",
    };

    internal IPEndPoint Endpoint { get; } = new(IPAddress.Parse(node.Address.Host), port switch
    {
        Port.Control => node.Address.Control,
        Port.Data => node.Address.Data,
        Port.Pbm => node.Address.Pbm,
        _ => node.Address.GatewayPort,
    });

    /// <summary>Whether clients and node authenticate by certificates there.</summary>
    internal bool HasTls => port is Port.Control or Port.Data || (port == Port.Pbm && !IPAddress.IsLoopback(Endpoint.Address));

    /// <summary>What a valid client sends first, inside TLS where the port has it.</summary>
    internal required byte[] Greeting { get; init; }

    /// <summary>The same greeting from the other member; null where clients do not name themselves.</summary>
    internal byte[]? MemberGreeting { get; init; }

    /// <summary>Everything that the client of a recorded session sent, as it was on the wire.</summary>
    internal byte[] RecordedBytes { get; init; } = [];

    /// <summary>The beginning of <see cref="RecordedBytes"/>: the first TLS record, or all of it where there is no TLS.</summary>
    internal ReadOnlyMemory<byte> FirstRecord => HasTls ? RecordedBytes.AsMemory(0, TlsRecord.LengthOf(RecordedBytes)) : RecordedBytes;

    /// <summary>Connects, and sends nothing.</summary>
    /// <param name="cancellation">Cancels the attempt.</param>
    /// <param name="to">Another endpoint that leads to the port; null for the port itself.</param>
    /// <param name="from">The local address; null for any.</param>
    internal async Task<Socket> ConnectAsync(CancellationToken cancellation, IPEndPoint? to = null, IPAddress? from = null)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            if (from is not null)
            {
                socket.Bind(new IPEndPoint(from, 0));
            }

            await socket.ConnectAsync(to ?? Endpoint, cancellation).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Turns a connection into a stream, with TLS and a certificate of this cluster where the port requires them.</summary>
    /// <param name="socket">The connection, which the stream then owns.</param>
    /// <param name="name">The name on the certificate.</param>
    /// <param name="cancellation">Cancels the handshake.</param>
    internal async Task<Stream> SecureAsync(Socket socket, string name, CancellationToken cancellation)
    {
        var plain = new NetworkStream(socket, ownsSocket: true);
        return HasTls
            ? (await certificates.IdentityOf(name).DialAsync(plain, [Identity.Roles.Node], name: null, cancellation).ConfigureAwait(false)).Stream
            : plain;
    }

    /// <summary>Connects as a peer, and sends nothing after the TLS handshake.</summary>
    internal async Task<Stream> DialAsync(CancellationToken cancellation, string name = ClusterCertificates.Stranger) =>
        await SecureAsync(await ConnectAsync(cancellation).ConfigureAwait(false), name, cancellation).ConfigureAwait(false);
}
