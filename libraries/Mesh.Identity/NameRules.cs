namespace Mesh.Identity;

/// <summary>Rules for names that are known beyond one node.</summary>
public static class NameRules
{
    private const int Longest = 63;

    /// <summary>Whether a text is a valid service name: 1 to 63 lower-case letters, digits and hyphens, starting with a letter.</summary>
    public static bool IsService(string text)
    {
        ArgumentNullException.ThrowIfNull(text);

        return text.Length is > 0 and <= Longest
            && char.IsAsciiLetterLower(text[0])
            && text.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '-');
    }

    /// <summary>
    /// Whether a text is a valid name for a caller with a token: 1 to 63 letters, digits, <c>-</c>, <c>_</c> and <c>.</c>
    /// </summary>
    public static bool IsCaller(string text) => CertificateSubject.IsRole(text);
}
