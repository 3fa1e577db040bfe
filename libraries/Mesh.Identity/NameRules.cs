namespace Mesh.Identity;

/// <summary>Validates names that several nodes share, such as service names.</summary>
internal static class NameRules
{
    private const int Longest = 63;

    /// <summary>
    /// Determines whether a string is a valid service name. A service name has 1 to 63 lowercase letters, digits and hyphens, and starts
    /// with a letter.
    /// </summary>
    public static bool IsService(string text)
    {
        ArgumentNullException.ThrowIfNull(text);

        return text.Length is > 0 and <= Longest
            && char.IsAsciiLetterLower(text[0])
            && text.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '-');
    }

    /// <summary>
    /// Determines whether a string is a valid name for a caller with a token. Such a name has 1 to 63 letters, digits, <c>-</c>, <c>_</c>
    /// and <c>.</c> characters.
    /// </summary>
    public static bool IsCaller(string text) => CertificateSubject.IsRole(text);
}
