namespace Mesh.Identity;

/// <summary>The PEM files that TLS needs.</summary>
/// <param name="Authorities">The trusted authorities: one, or two during a rotation.</param>
/// <param name="Certificate">The certificate of this node or user.</param>
/// <param name="Key">The certificate's private key.</param>
public sealed record TlsFiles(string Authorities, string Certificate, string Key)
{
    /// <summary>The name of the file with the trusted authorities.</summary>
    public const string AuthoritiesName = "ca.pem";

    /// <summary>The name of the file with the newest authority's key.</summary>
    public const string AuthorityKeyName = "ca.key";

    /// <summary>The files of a node or user in a directory that <c>pbm certs</c> wrote.</summary>
    public static TlsFiles In(string directory, string name) => new(
        Path.Combine(directory, AuthoritiesName),
        Path.Combine(directory, $"{FileName(name)}.pem"),
        Path.Combine(directory, $"{FileName(name)}.key"));

    /// <summary>The files next to a certificate, as <c>pbm certs</c> names them.</summary>
    public static TlsFiles Beside(string certificate) => new(
        Path.Combine(
            Path.GetDirectoryName(certificate) ?? string.Empty, AuthoritiesName), certificate, Path.ChangeExtension(certificate, ".key"));

    /// <summary>The base of a subject's file names: its name without the final <c>*</c> of names for many nodes.</summary>
    public static string FileName(string name)
    {
        ArgumentNullException.ThrowIfNull(name);

        return name == "*" ? "any" : name.TrimEnd('*').TrimEnd('-', '.', '_');
    }
}
