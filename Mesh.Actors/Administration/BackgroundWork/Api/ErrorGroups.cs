using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Mesh.Administration;

/// <summary>Names the group of an error, so that errors which differ only in IDs, times and amounts are counted together. Pure.</summary>
internal static partial class ErrorGroups
{
    [GeneratedRegex(@"(?<![\w-])[\w-]*\d[\w-]*")]
    private static partial Regex WordWithDigit { get; }

    [GeneratedRegex(@"http(?!s?://)|status|response", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex HttpWord { get; }

    /// <summary>A number from 400 to 599 that is not part of a path, an address or a decimal, and the phrase in parentheses after it.</summary>
    [GeneratedRegex(@"\G(?<![/.])(?<code>[45][0-9]{2})(?![\w/-]|[.,]\d)( \((?<phrase>[^)]*)\))?")]
    private static partial Regex Status { get; }

    public static string GetName(string summary)
    {
        var isAboutHttp = HttpWord.IsMatch(summary);
        return WordWithDigit.Replace(summary, word => isAboutHttp && IsNeededStatus(Status.Match(summary, word.Index)) ? word.Value : "#");
    }

    /// <summary>The standard phrase, as in <c>404 (Not Found)</c>, already separates the groups. Scripts may contain those names.</summary>
    private static bool IsNeededStatus(Match status) => status.Success
        && status.Groups["phrase"].Value.Replace(" ", "", StringComparison.Ordinal)
            != ((HttpStatusCode)int.Parse(status.Groups["code"].ValueSpan, CultureInfo.InvariantCulture)).ToString();
}
