using Mesh.Gateway.Configuration;
using Mesh.Gateway.Connections;
using Mesh.Tests.Support;

namespace Mesh.Tests.Gateway;

public sealed class ServerCertificateTests : IDisposable
{
    private readonly Certificates _certificates = new("node1");

    public void Dispose() => _certificates.Dispose();

    [Fact]
    public void AnotherCertificateInTheSameFilesIsTakenAndAFaultChangesNothing()
    {
        var files = new TlsFiles(Path.Combine(_certificates.Directory, "node1.pem"), Path.Combine(_certificates.Directory, "node1.key"));
        var certificate = new ServerCertificate(files);
        var first = Assert.Single(certificate.Certificates);
        Assert.Equal((null, null), certificate.Reload());

        var key = File.ReadAllText(files.Key);
        File.WriteAllText(files.Key, "half of it");
        Assert.StartsWith($"mesh.gateway.tls: {files.Key} cannot be used: ", certificate.Reload().Fault, StringComparison.Ordinal);
        Assert.Equal(first, Assert.Single(certificate.Certificates));

        File.WriteAllText(files.Key, key);
        Assert.Equal((null, null), certificate.Reload());
        _certificates.Folder.Issue(new("node1", ["node"]), [], Certificates.Now, TimeSpan.FromHours(5));
        var (taken, fault) = certificate.Reload();
        Assert.Null(fault);
        Assert.NotEqual(first, taken);
        Assert.Equal(taken, Assert.Single(certificate.Certificates));
    }
}
