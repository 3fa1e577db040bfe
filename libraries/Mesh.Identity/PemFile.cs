using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>
/// Reads certificates and keys from PEM files as people have them: in any order, in one file or two, with text around them, in any
/// encoding. Every fault is a <see cref="CryptographicException"/> that names the file and the cause.
/// </summary>
public static class PemFile
{
    private const string Key = "PRIVATE KEY";
    private const string EncryptedKey = "ENCRYPTED PRIVATE KEY";
    private const int PasswordChars = 32;

    private static readonly ImmutableArray<string> CertificateLabels = ["CERTIFICATE", "X509 CERTIFICATE"];

    /// <summary>Reads all certificates of a file, in its order; at least one.</summary>
    /// <exception cref="CryptographicException">The file can't be read, has no certificate, or a part of it is damaged.</exception>
    public static X509Certificate2Collection ReadCertificates(string file)
    {
        ArgumentNullException.ThrowIfNull(file);

        return CertificatesOf(file, Blocks(file));
    }

    /// <summary>Reads a private key and its certificate, wherever in the file that is.</summary>
    /// <param name="certificateFile">The file with the certificate, and maybe others between it and its root.</param>
    /// <param name="keyFile">The file with the key. If there is none, the key may be in <paramref name="certificateFile"/>.</param>
    /// <returns>The certificate with its key, and the other certificates of the file.</returns>
    /// <exception cref="CryptographicException">A file can't be read, or they don't belong together.</exception>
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
            throw Unusable(keyFile, "it has no private key");
        }

        var open = keys.Where(key => !IsEncrypted(key)).Select(key => PemEncoding.WriteString(key.Label, key.Content.AsSpan())).ToArray();
        if (open.Length == 0)
        {
            throw Unusable(
                keyFile,
                $"its key has a passphrase, which nobody is there to type; openssl pkey -in {keyFile} -out NEW.key writes it without");
        }

        var own = Pair(certificates, open, out var why)
            ?? throw Unusable(
                keyFile,
                $"its key belongs to no certificate in {certificateFile} "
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
    private static X509Certificate2 ForTls(X509Certificate2 pair)
    {
        var password = RandomNumberGenerator.GetHexString(PasswordChars); // macOS reads none without
        return X509CertificateLoader.LoadPkcs12(pair.Export(X509ContentType.Pkcs12, password), password);
    }

    private static X509Certificate2Collection CertificatesOf(string file, ImmutableArray<PemBlock> blocks)
    {
        var certificates = new X509Certificate2Collection();
        foreach (var block in blocks.Where(block => CertificateLabels.Contains(block.Label)))
        {
            try
            {
                certificates.Add(X509CertificateLoader.LoadCertificate(block.Content.AsSpan()));
            }
            catch (CryptographicException fault)
            {
                throw Unusable(file, $"its certificate {certificates.Count + 1} is damaged ({fault.Message.TrimEnd('.')})");
            }
        }

        return certificates.Count > 0
            ? certificates
            : throw Unusable(file, $"it has no CERTIFICATE, but {string.Join(", ", blocks.Select(block => block.Label).Distinct())}");
    }

    private static ImmutableArray<PemBlock> Blocks(string file)
    {
        byte[] bytes;
        try
        {
            bytes = File.ReadAllBytes(file);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw Unusable(file, $"PEM that can be read is wanted ({fault.Message.TrimEnd('.')})");
        }

        try
        {
            return PemBlock.Parse(bytes) is { IsEmpty: false } blocks ? blocks : throw new FormatException(WithoutBlocks(file, bytes));
        }
        catch (FormatException fault)
        {
            throw Unusable(file, fault.Message);
        }
    }

    private static string WithoutBlocks(string file, byte[] bytes) => bytes switch
    {
        [] => "it is empty, and PEM is wanted",
        [0x30, >= 0x80, ..] => // the beginning of DER
            $"it is binary, and PEM is wanted; openssl x509 -inform der -in {file} writes it, "
            + $"or for PKCS#12 (.pfx, .p12) openssl pkcs12 -nodes -in {file}",
        _ => "PEM is wanted, and it has no line such as -----BEGIN CERTIFICATE-----, with five hyphens on both sides",
    };

    private static bool IsKey(PemBlock block) => block.Label.EndsWith(Key, StringComparison.Ordinal);

    private static bool IsEncrypted(PemBlock block) => block.IsEncrypted || block.Label == EncryptedKey;

    private static CryptographicException Unusable(string file, string why) => new($"{file} can't be used; {why}");
}
