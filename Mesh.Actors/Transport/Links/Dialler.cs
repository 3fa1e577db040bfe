using System.Net.Sockets;
using Mesh.Identity;
using Mesh.Membership;
using Mesh.Primitives;
using Microsoft.AspNetCore.Connections;

namespace Mesh.Transport;

/// <summary>Opens connections to peers' data planes. Thread-safe.</summary>
/// <param name="plane">State that all connections share.</param>
/// <param name="connect">Opens a connection without a socket; null to use sockets.</param>
internal sealed class Dialler(
    DataPlane plane, Func<MeshMember, CancellationToken, Task<ConnectionContext>>? connect = null)
{
    /// <summary>Opens a connection and waits for the answer to its hello; only then is the link up.</summary>
    /// <exception cref="IOException">The peer refused the hello; the message has its reason.</exception>
    /// <exception cref="SocketException">The peer can't be reached.</exception>
    /// <exception cref="OperationCanceledException">There was no answer in time.</exception>
    public async Task<OutboundLink> DialAsync(Link link, CancellationToken cancellation)
    {
        // A handshake that times out for lack of processor time is repeated, and adds to the load.
        var doubt = link is { IsNew: true, HasAnswered: false } ? plane.Options.Detection.MaxDoubt : plane.ReplicaDoubt;
        using var timeout = new CancellationTokenSource(plane.Options.Links.HelloTimeout * doubt, plane.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        var context = await (connect ?? ConnectAsync)(link.Member, either.Token).ConfigureAwait(false);
        var connection = new OutboundLink(context, plane, link);
        try
        {
            var answer = await GreetAsync(connection, link, either.Token).ConfigureAwait(false);
            return answer.Refusal is { } refusal ? throw new IOException($"the peer refused the handshake: {refusal}") : connection;
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task<ConnectionContext> ConnectAsync(MeshMember member, CancellationToken cancellation)
    {
        var host = HostName.RemoveBrackets(member.Address.Host!);
        var connection = new SocketConnection(
            await SocketDialler.ConnectAsync(host, member.DataPort, cancellation).ConfigureAwait(false), plane.Clock);
        connection.UseThread(plane.Threads);
        return await SecuredAsync(connection, member, cancellation).ConfigureAwait(false);
    }

    /// <summary>Adds TLS, unless this node has none; the peer's certificate must then be that of the member.</summary>
    private async Task<ConnectionContext> SecuredAsync(ConnectionContext connection, MeshMember member, CancellationToken cancellation)
    {
        if (plane.Identity is not { } identity)
        {
            return connection;
        }

        try
        {
            return await SecureConnection.DialAsync(identity, connection, member.Name, cancellation).ConfigureAwait(false);
        }
        catch (Exception fault)
        {
            if (fault is CertificateRefusedException refusal)
            {
                plane.Disputes.Refuse(member.Address, refusal);
            }

            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Sends the hello and waits for its answer.</summary>
    /// <remarks>
    /// In TLS 1.3 the dialler completes the handshake before the peer has checked its certificate: a peer that refuses it closes
    /// the connection instead of answering.
    /// </remarks>
    private async Task<HelloAnswer> GreetAsync(OutboundLink connection, Link link, CancellationToken cancellation)
    {
        var cause = "the peer closed the connection without answering the handshake";
        try
        {
            if (await connection.GreetAsync(plane.HelloTo(link.Identity), cancellation).ConfigureAwait(false) is { } answer)
            {
                plane.Disputes.Settle(link.Member.Address);
                return answer;
            }
        }
        catch (IOException lost)
        {
            cause = lost.GetBaseException().Message;
        }

        if (plane.Identity is not null)
        {
            plane.Disputes.RefusedBy(link.Member.Address);
            cause = $"the peer closed the connection after it received this node's certificate ({cause})";
        }

        throw new IOException(cause);
    }
}
