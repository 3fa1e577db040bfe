using System.Text.RegularExpressions;
using Mesh.Identity;
using Mesh.Storage.Postgres;

namespace Mesh.Telemetry;

/// <summary>
/// Removes secrets from texts that people read: credentials after <c>Bearer</c>, Mesh's
/// own tokens, JWTs, private keys in PEM, and PostgreSQL URLs with credentials.
/// </summary>
internal static partial class Redaction
{
    private const string Hidden = "[redacted]";

    /// <summary>Replaces each secret with <c>[redacted]</c>.</summary>
    internal static string Of(string text) => PostgresUrl.Redact(MayHold(text) ? Secret().Replace(text, "${kept}" + Hidden) : text);

    /// <summary>Whether a text contains a token or a private key.</summary>
    internal static bool Finds(string text) => MayHold(text) && Secret().IsMatch(text);

    /// <summary>Whether an authorization header holds one of Mesh's own tokens, and no other credential.</summary>
    internal static bool IsToken(string header) =>
        header.StartsWith("Bearer " + AccessToken.Prefix, StringComparison.OrdinalIgnoreCase);

    // A cheap check first: every line is searched, and hardly any has a secret.
    private static bool MayHold(string text) =>
        text.Contains("bearer", StringComparison.OrdinalIgnoreCase)
        || text.Contains(AccessToken.Prefix, StringComparison.OrdinalIgnoreCase)
        || text.Contains("eyJ", StringComparison.Ordinal)
        || text.Contains("-----BEGIN", StringComparison.OrdinalIgnoreCase);

    // Names of metrics start with mesh_, too; a token has 43 more characters. A private key may be URL-encoded or truncated.
    // Whole lines of JSON are searched too, so a credential takes an escape whole, and not what follows the end of a string.
    [GeneratedRegex(
        @"(?<kept>\bBearer(?:\s|%20|\+)+(?:\\?[""'](?![}\]:]|-----BEGIN))?)(?!\[redacted)(?:[^\s""',;\\]|\\[^\s""'])+"
            + @"|mesh_[A-Za-z0-9_\-]{43,}|eyJ[A-Za-z0-9_\-]+\.[A-Za-z0-9_\-]+\.[A-Za-z0-9_\-]*"
            + @"|-----BEGIN(?:[ A-Z]|%20|\+)*PRIVATE(?:[ A-Z]|%20|\+)*-----[^\-]*(?:-----END[ A-Z%20+]*-----)?",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Secret();
}
