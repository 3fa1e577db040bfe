using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Mesh.Identity;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Processes;

/// <summary>A stranger who connects to a port with TLS.</summary>
internal static class TlsStranger
{
    private static readonly TimeSpan Refusal = TimeSpan.FromSeconds(8); // a busy node is late; pbm's port waits 10 s for a hello
    private static readonly TimeSpan Open = TimeSpan.FromSeconds(1);

    /// <summary>Makes a node wait longer for a hello than a stranger waits for its refusal.</summary>
    public const string PatientNode = "mesh.links.hello-timeout = 20s\n";

    /// <summary>Whether a connection ends before anything can be sent on it, which is expected.</summary>
    /// <param name="port">The port on this machine.</param>
    /// <param name="shown">The certificate to present; null for none.</param>
    /// <param name="trusted">The authorities that the stranger trusts, so that it is never the stranger who refuses.</param>
    public static Task<bool> IsRefusedAsync(int port, TlsMaterial? shown, TlsFiles trusted) => EndsAsync(port, shown, trusted, Refusal);

    /// <summary>Whether a connection stays open, which is expected.</summary>
    /// <inheritdoc cref="IsRefusedAsync"/>
    public static async Task<bool> IsLetInAsync(int port, TlsMaterial shown, TlsFiles trusted) => !await EndsAsync(port, shown, trusted, Open);

    private static async Task<bool> EndsAsync(int port, TlsMaterial? shown, TlsFiles trusted, TimeSpan within)
    {
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPemFile(trusted.Authorities);
        using var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", port);
        using var patience = new CancellationTokenSource(Patience);
        await using var ssl = new SslStream(client.GetStream());
        try
        {
            await ssl.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = "",
                    ClientCertificateContext = shown?.Context,
                    EnabledSslProtocols = SslProtocols.Tls13,
                    RemoteCertificateValidationCallback = (_, node, _, _) =>
                        PeerCheck.FaultOf(node as X509Certificate2, authorities, [Roles.Node], Certificates.Now) is null,
                },
                patience.Token);
            patience.CancelAfter(within);
            return await ssl.ReadAsync(new byte[1], patience.Token) == 0;
        }
        catch (OperationCanceledException)
        {
            return false; // it is open, and waits for input
        }
        catch (Exception refused) when (refused is IOException or AuthenticationException)
        {
            return true;
        }
    }
}
