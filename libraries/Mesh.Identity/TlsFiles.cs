namespace Mesh.Identity;

/// <summary>Holds the paths of the PEM files that TLS requires.</summary>
/// <param name="Authorities">The file with the trusted authorities. It contains one authority, or two during a rotation.</param>
/// <param name="Certificate">The file with the certificate of this node or user.</param>
/// <param name="Key">The file with the certificate's private key.</param>
public sealed record TlsFiles(string Authorities, string Certificate, string Key)
{
    /// <summary>The name of the file with the trusted authorities.</summary>
    public const string AuthoritiesName = "ca.pem";

    /// <summary>The name of the file with the newest authority's key.</summary>
    public const string AuthorityKeyName = "ca.key";

    /// <summary>Returns the files of a node or user in a directory that <c>pbm certs</c> created.</summary>
    public static TlsFiles In(string directory, string name) => new(
        Path.Combine(directory, AuthoritiesName),
        Path.Combine(directory, $"{FileName(name)}.pem"),
        Path.Combine(directory, $"{FileName(name)}.key"));

    /// <summary>Returns the files that belong to a certificate file, with the names that <c>pbm certs</c> uses.</summary>
    public static TlsFiles Beside(string certificate) => new(
        Path.Combine(
            Path.GetDirectoryName(certificate) ?? string.Empty, AuthoritiesName), certificate, Path.ChangeExtension(certificate, ".key"));

    /// <summary>Returns the base file name for a subject, which is the subject's name without a trailing <c>*</c>.</summary>
    public static string FileName(string name)
    {
        ArgumentNullException.ThrowIfNull(name);

        return name == "*" ? "any" : name.TrimEnd('*').TrimEnd('-', '.', '_');
    }
}
