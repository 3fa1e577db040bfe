using System.Collections.Immutable;
using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace Mesh.Identity;

/// <summary>
/// Represents the name and roles that a certificate is issued for. The certificate stores them as <c>mesh-node:</c> and <c>mesh-role:</c>
/// URIs in its subject alternative name.
/// </summary>
/// <param name="Name">A name, or a prefix followed by <c>*</c>. Use a prefix for nodes that are created on demand.</param>
/// <param name="Roles">The roles of the certificate's holder. See <see cref="Identity.Roles"/>.</param>
public sealed record CertificateSubject(string Name, ImmutableArray<string> Roles)
{
    private const string NamePrefix = "mesh-node:";
    private const string RolePrefix = "mesh-role:";
    private const string AlternativeName = "2.5.29.17";
    private const int LongestName = 63;

    private static readonly Asn1Tag Uri = new(TagClass.ContextSpecific, 6);

    internal IEnumerable<Uri> Uris =>
        [new(NamePrefix + System.Uri.EscapeDataString(Name)), .. Roles.Select(role => new Uri(RolePrefix + role))];

    /// <summary>Determines whether the certificate's holder may use the specified name.</summary>
    public bool Allows(string name) => Name.EndsWith('*')
        ? name.AsSpan().StartsWith(Name.AsSpan(..^1), StringComparison.Ordinal)
        : name == Name;

    /// <summary>Determines whether the subject has at least one of the specified roles.</summary>
    public bool HasAny(params ReadOnlySpan<string> roles)
    {
        foreach (var role in roles)
        {
            if (Roles.Contains(role))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Determines whether a string is a valid name. A name has 1 to 63 letters, digits, <c>-</c>, <c>_</c> and <c>.</c> characters, and may
    /// end with <c>*</c>.
    /// </summary>
    public static bool IsName(string text) => text == "*" || IsRole(text.EndsWith('*') ? text[..^1] : text);

    /// <summary>
    /// Determines whether a string is a valid role. A role has 1 to 63 letters, digits, <c>-</c>, <c>_</c> and <c>.</c> characters.
    /// </summary>
    public static bool IsRole(string text) => text.Length is > 0 and <= LongestName
        && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.');

    /// <summary>Reads the subject of a certificate. Returns null if the certificate was not issued for Mesh.</summary>
    public static CertificateSubject? Of(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);

        return certificate.Extensions[AlternativeName] is { } extension ? Of(extension.RawData) : null;
    }

    /// <summary>Parses a subject alternative name. The input is untrusted: it is read before the authority is checked.</summary>
    internal static CertificateSubject? Of(ReadOnlyMemory<byte> alternativeName)
    {
        try
        {
            var uris = UrisOf(alternativeName);
            return uris.Where(uri => uri.StartsWith(NamePrefix, StringComparison.Ordinal)).ToArray() is [var uri]
                && System.Uri.UnescapeDataString(uri[NamePrefix.Length..]) is var name && IsName(name)
                && RolesIn(uris) is var roles && roles.All(IsRole)
                ? new(name, roles)
                : null;
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Name} ({string.Join(", ", Roles)})";

    private static ImmutableArray<string> RolesIn(IEnumerable<string> uris) =>
    [
        .. uris.Where(uri => uri.StartsWith(RolePrefix, StringComparison.Ordinal)).Select(uri => uri[RolePrefix.Length..]),
    ];

    private static List<string> UrisOf(ReadOnlyMemory<byte> alternativeName)
    {
        var uris = new List<string>();
        var names = new AsnReader(alternativeName, AsnEncodingRules.DER).ReadSequence();
        while (names.HasData)
        {
            if (names.PeekTag().HasSameClassAndValue(Uri))
            {
                uris.Add(names.ReadCharacterString(UniversalTagNumber.IA5String, Uri));
            }
            else
            {
                names.ReadEncodedValue();
            }
        }

        return uris;
    }
}
