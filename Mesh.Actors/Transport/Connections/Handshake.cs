using System.Security.Authentication;
using Mesh.Identity;
using Microsoft.AspNetCore.Connections;

namespace Mesh.Transport;

/// <summary>Adds TLS to accepted connections, within a time limit.</summary>
/// <param name="identity">This node's identity, and the authorities that it trusts.</param>
/// <param name="roles">The peer must have one of these.</param>
/// <param name="timeLimit">How long the peer may take.</param>
/// <param name="protocols">The accepted versions of TLS.</param>
internal sealed class Handshake(
    TlsIdentity identity, IReadOnlyList<string> roles, TimeSpan timeLimit, SslProtocols protocols = SslProtocols.Tls13)
{
    /// <summary>Returns the factor by which the time limit is extended at the moment.</summary>
    public Func<int> GetDoubt { get; init; } = static () => 1;

    /// <summary>Performs the handshake with a peer.</summary>
    /// <returns>The secured connection, or why there is none.</returns>
    public async Task<(SecureConnection? Secured, string? Fault)> AcceptAsync(ConnectionContext connection)
    {
        var limit = timeLimit * GetDoubt();
        using var timeout = new CancellationTokenSource(limit);
        try
        {
            return (await SecureConnection.AcceptAsync(identity, connection, roles, timeout.Token, protocols).ConfigureAwait(false), null);
        }
        catch (Exception fault) when (fault is not OutOfMemoryException)
        {
            return (null, timeout.IsCancellationRequested ? $"the TLS handshake did not complete within {limit}" : fault.Message);
        }
    }
}
