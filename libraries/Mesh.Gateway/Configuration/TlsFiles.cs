using System.Net.Security;
using System.Security.Cryptography;
using Mesh.Identity;
using Mesh.Primitives;

namespace Mesh.Gateway.Configuration;

/// <summary>The <c>mesh.gateway.tls</c> section: PEM files.</summary>
/// <param name="Certificate">The certificate, and the intermediate certificates up to its root.</param>
/// <param name="Key">Its private key; may be the same file.</param>
internal sealed record TlsFiles(string Certificate, string Key)
{
    private const string Section = "mesh.gateway.tls";

    /// <summary>Loads what a server presents, from the current content of the files.</summary>
    /// <exception cref="CryptographicException">The files are invalid, or don't belong together.</exception>
    internal SslStreamCertificateContext Load()
    {
        var (own, others) = PemFile.ReadWithKey(Certificate, Key);
        return SslStreamCertificateContext.Create(own, others, offline: true);
    }

    internal static TlsFiles? Read(SettingsReader settings)
    {
        var files = new TlsFiles(settings.Text($"{Section}.certificate"), settings.Text($"{Section}.key"));
        switch (files)
        {
            case { Certificate: "", Key: "" }:
                return null;
            case { Certificate: "" }:
                settings.Fault($"{Section}.certificate", "empty", "the path of a PEM file when a key is set");
                break;
            default:
                files = files.Key.Length > 0 ? files : files with { Key = files.Certificate };
                files.Check(settings);
                break;
        }

        return files;
    }

    private void Check(SettingsReader settings)
    {
        try
        {
            Load();
        }
        catch (CryptographicException fault)
        {
            settings.Fault(
                $"{Section} is {Setting.Show(Certificate)} and {Setting.Show(Key)}; "
                + $"they must be a certificate and its key in PEM format ({fault.Message}).");
        }
    }
}
