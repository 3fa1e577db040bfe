using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Mesh.Identity;
using Mesh.Tests.Support;

namespace Mesh.Tests.Identity;

/// <summary>Which versions of TLS are spoken with whom.</summary>
[Fast]
public sealed class TlsIdentityTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Certificates _certificates = new("node1");

    public void Dispose() => _certificates.Dispose();

    /// <summary>On macOS and Windows 10, pbm has no TLS 1.3.</summary>
    [LinuxTheory(Requires.Tls13)]
    [InlineData(TlsIdentity.UserProtocols, SslProtocols.Tls12, SslProtocols.Tls12)]
    [InlineData(TlsIdentity.UserProtocols, TlsIdentity.UserProtocols, SslProtocols.Tls13)]
    [InlineData(SslProtocols.Tls13, TlsIdentity.UserProtocols, SslProtocols.Tls13)]
    [InlineData(SslProtocols.Tls13, SslProtocols.Tls12, null)]
    public async Task UsersMayHaveTheFormerVersion(SslProtocols node, SslProtocols user, SslProtocols? spoken)
    {
        var files = TlsFiles.In(_certificates.Directory, "node1");
        var identity = new TlsIdentity(files, TlsMaterial.Read(files).Material!, TimeProvider.System);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var server = await listener.AcceptTcpClientAsync();
        using var stop = new CancellationTokenSource(Patience);

        var accepted = identity.AcceptAsync(server.GetStream(), [Roles.Node], node, stop.Token);
        var dialled = identity.DialAsync(client.GetStream(), [Roles.Node], name: null, user, stop.Token);

        if (spoken is null)
        {
            await Assert.ThrowsAnyAsync<Exception>(() => accepted);
            await Assert.ThrowsAnyAsync<Exception>(() => dialled);
            return;
        }

        Assert.Equal("node1", (await accepted).Peer.Name);
        Assert.Equal(spoken, (await dialled).Stream.SslProtocol);
    }
}
