using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>
/// Reads certificates and keys from PEM files. The blocks can be in any order, in one file or two, and surrounded by other text.
/// Every error is a <see cref="CryptographicException"/> that names the file and the cause.
/// </summary>
internal static class PemFile
{
    private const string Begin = "-----BEGIN ";
    private const string Key = "PRIVATE KEY";
    private const string EncryptedKey = "ENCRYPTED PRIVATE KEY";
    private const string EncryptedHeader = "Proc-Type: 4,ENCRYPTED"; // RFC 1421, which PemEncoding does not read
    private const int PasswordChars = 32;

    private static readonly ImmutableArray<string> CertificateLabels = ["CERTIFICATE", "X509 CERTIFICATE"];

    /// <summary>Reads all certificates in a file, in file order. The result contains at least one certificate.</summary>
    /// <exception cref="CryptographicException">The file cannot be read, contains no certificate, or is damaged.</exception>
    public static X509Certificate2Collection ReadCertificates(string file)
    {
        ArgumentNullException.ThrowIfNull(file);

        return CertificatesOf(file, Blocks(file));
    }

    /// <summary>Reads a private key and its certificate. The certificate can be at any position in its file.</summary>
    /// <param name="certificateFile">The file that contains the certificate, and optionally intermediate certificates.</param>
    /// <param name="keyFile">
    /// The file that contains the key. If this file does not exist, the key may be in <paramref name="certificateFile"/>.
    /// </param>
    /// <returns>The certificate with its key, and the other certificates in the file.</returns>
    /// <exception cref="CryptographicException">A file cannot be read, or the key does not match any certificate.</exception>
    public static (X509Certificate2 Own, X509Certificate2Collection Others) ReadWithKey(string certificateFile, string keyFile)
    {
        ArgumentNullException.ThrowIfNull(certificateFile);
        ArgumentNullException.ThrowIfNull(keyFile);

        var blocks = Blocks(certificateFile);
        var certificates = CertificatesOf(certificateFile, blocks);
        if (!File.Exists(keyFile) && blocks.Any(IsKey))
        {
            keyFile = certificateFile;
        }

        var keys = (keyFile == certificateFile ? blocks : Blocks(keyFile)).Where(IsKey).ToArray();
        if (keys.Length == 0)
        {
            throw Unusable(keyFile, "the file contains no private key");
        }

        var open = keys.Where(key => key.Label != EncryptedKey).Select(key => PemEncoding.WriteString(key.Label, key.Content)).ToArray();
        if (open.Length == 0)
        {
            throw HasPassphrase(keyFile);
        }

        var own = Pair(certificates, open, out var why)
            ?? throw Unusable(
                keyFile,
                $"the key does not match any certificate in {certificateFile} "
                + $"({string.Join("; ", certificates.Select(one => one.Subject))}): {why}");
        return (own, [.. certificates.Where(one => !one.RawDataMemory.Span.SequenceEqual(own.RawDataMemory.Span))]);
    }

    private static X509Certificate2? Pair(X509Certificate2Collection certificates, string[] keys, out string why)
    {
        why = string.Empty;
        foreach (var certificate in certificates)
        {
            foreach (var key in keys)
            {
                try
                {
                    using var pair = X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), key);
                    return ForTls(pair);
                }
                catch (Exception fault) when (fault is CryptographicException or ArgumentException)
                {
                    why = fault.Message.TrimEnd('.');
                }
            }
        }

        return null;
    }

    /// <summary>
    /// Windows and macOS use a key in TLS only if it came with its certificate in PKCS#12, and not from PEM
    /// (dotnet/runtime, "SslStream not working with ephemeral keys"). Done on every system, so that there is one way to test.
    /// </summary>
    internal static X509Certificate2 ForTls(X509Certificate2 pair)
    {
        var password = RandomNumberGenerator.GetHexString(PasswordChars); // macOS reads none without
        return X509CertificateLoader.LoadPkcs12(pair.Export(X509ContentType.Pkcs12, password), password);
    }

    private static X509Certificate2Collection CertificatesOf(string file, List<Block> blocks)
    {
        var certificates = new X509Certificate2Collection();
        foreach (var block in blocks.Where(block => CertificateLabels.Contains(block.Label)))
        {
            try
            {
                certificates.Add(X509CertificateLoader.LoadCertificate(block.Content));
            }
            catch (CryptographicException fault)
            {
                throw Unusable(file, $"certificate {certificates.Count + 1} in the file is damaged ({fault.Message.TrimEnd('.')})");
            }
        }

        return certificates.Count > 0
            ? certificates
            : throw Unusable(file,
                $"the file contains no CERTIFICATE block, only {string.Join(", ", blocks.Select(block => block.Label).Distinct())}");
    }

    /// <summary>Refuses a damaged block. .NET would skip that block, and a node would trust or present less than the file has.</summary>
    private static List<Block> Blocks(string file)
    {
        var text = ReadText(file);
        var blocks = new List<Block>();
        for (var at = 0; (at = text.IndexOf(Begin, at, StringComparison.Ordinal)) >= 0; at += Begin.Length)
        {
            var rest = text[at..];
            if (!PemEncoding.TryFind(rest, out var found) || found.Location.Start.Value != 0)
            {
                var line = text.AsSpan(0, at).Count('\n') + 1;
                throw rest.Contains(EncryptedHeader, StringComparison.Ordinal)
                    ? HasPassphrase(file)
                    : Unusable(file, $"the PEM block that begins on line {line} is damaged, or its END line is missing");
            }

            blocks.Add(new(rest[found.Label], Convert.FromBase64String(rest[found.Base64Data])));
        }

        return blocks.Count > 0 ? blocks : throw NotPem(file);
    }

    private static string ReadText(string file)
    {
        try
        {
            return File.ReadAllText(file);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw Unusable(file, $"the PEM file cannot be read ({fault.Message.TrimEnd('.')})");
        }
    }

    private static bool IsKey(Block block) => block.Label.EndsWith(Key, StringComparison.Ordinal);

    private static CryptographicException NotPem(string file) => Unusable(
        file,
        "the file is empty, or not in PEM format. It has no line such as -----BEGIN CERTIFICATE-----, with five hyphens on both sides. "
        + $"Convert a binary file with openssl x509 -inform der -in {file}, or for PKCS#12 (.pfx, .p12) with openssl pkcs12 -nodes -in {file}");

    private static CryptographicException HasPassphrase(string file) => Unusable(
        file,
        $"the key is protected by a passphrase, which is not supported. To remove the passphrase, run: openssl pkey -in {file} -out NEW.key");

    private static CryptographicException Unusable(string file, string why) => new($"{file} cannot be used: {why}");

    private sealed record Block(string Label, byte[] Content);
}
