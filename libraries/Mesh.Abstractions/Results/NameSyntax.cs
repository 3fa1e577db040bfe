namespace Mesh.Contracts;

/// <summary>The syntax of the names of services, topics, formats and error codes.</summary>
internal static class NameSyntax
{
    public const string Description = "1 to 63 lowercase letters, digits and hyphens, starting with a letter";
    public const int MaxLength = 63;

    private const int MaxDisplayedKeyLength = 30;

    public static bool IsValid(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return name.Length is > 0 and <= MaxLength
            && char.IsAsciiLetterLower(name[0])
            && name.All(character => char.IsAsciiLetterLower(character) || char.IsAsciiDigit(character) || character == '-');
    }

    /// <summary>Returns <c>SERVICE/KEY</c> for messages. A long key is shortened.</summary>
    public static string DescribeKey(string service, string key) =>
        $"{service}/{(key.Length <= MaxDisplayedKeyLength ? key : $"{key.AsSpan(0, MaxDisplayedKeyLength)}…")}";
}
