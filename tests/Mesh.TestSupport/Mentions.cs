using System.Text.RegularExpressions;

namespace Mesh.Tests.Support;

/// <summary>Asserts the names and values in a message, so that the words between them may change.</summary>
/// <remarks>
/// Parts must appear in order, so that the actual and the expected value can't be swapped. They match whole tokens only: <c>100</c>
/// does not match <c>1000</c>, nor <c>mesh.node</c> <c>mesh.node.port</c>. Whole sentences belong in golden files.
/// </remarks>
internal static class Mentions
{
    /// <summary>Asserts that the text has all the parts.</summary>
    public static void All(string? text, params string[] parts) =>
        Assert.True(Has(text, parts), $"wanted, in this order: {string.Join(" … ", parts)}\nfound: {text ?? "no text"}");

    /// <summary>Asserts that there is one text for each list of parts, and no other.</summary>
    public static void Each(IEnumerable<string?> texts, params string[][] parts) =>
        Assert.Collection(texts, [.. parts.Select(wanted => (Action<string?>)(text => All(text, wanted)))]);

    /// <summary>Asserts that one of the texts has all the parts.</summary>
    public static void Any(IEnumerable<string?> texts, params string[] parts) => Assert.Contains(texts, text => Has(text, parts));

    /// <summary>Whether the text has all the parts, for tests that wait until it does.</summary>
    public static bool Has(string? text, params string[] parts)
    {
        // Every text would pass.
        Assert.NotEmpty(parts);
        Assert.All(parts, Assert.NotEmpty);

        return text is not null && Regex.IsMatch(text, string.Join(".*?", parts.Select(Whole)), RegexOptions.Singleline);
    }

    private static string Whole(string part) =>
        (char.IsLetterOrDigit(part[0]) ? @"(?<![\w-]|\w[.,])" : "")
        + Regex.Escape(part)
        + (char.IsLetterOrDigit(part[^1]) ? @"(?![.,-]?\w)" : "");
}
