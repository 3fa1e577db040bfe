using Microsoft.AspNetCore.Authentication;

namespace Mesh.Keys;

/// <summary>Judges the authentication scheme of a user by the authentication type of the user's identity.</summary>
internal static class SchemeMatch
{
    /// <summary>The authentication type that the JWT libraries give an identity by default, whatever the name of its scheme is.</summary>
    private const string TokenType = "AuthenticationTypes.Federation";

    /// <summary>Returns whether the authentication type shows that the user belongs to one of a policy's schemes.</summary>
    /// <param name="type">The authentication type; null or empty for an anonymous user.</param>
    /// <param name="required">The schemes of the policy.</param>
    /// <param name="registered">The schemes of this node. A node without a gateway often has none.</param>
    public static bool Matches(string? type, IReadOnlyList<string> required, IReadOnlyList<AuthenticationScheme> registered) =>
        !string.IsNullOrEmpty(type)
        && (required.Contains(type) || (type == TokenType && registered is [var only] && required.Contains(only.Name)));
}
