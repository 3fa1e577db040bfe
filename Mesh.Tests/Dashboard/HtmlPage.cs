using System.Net;
using System.Text.RegularExpressions;

namespace Mesh.Tests.Dashboard;

/// <summary>The response for an operator page, with the parts that a user reads or follows.</summary>
internal sealed record HtmlPage(HttpStatusCode Status, string Html, bool IsNoStore)
{
    /// <summary>The text without markup.</summary>
    public string Text => ToText(Regex.Replace(Html, "</(t[dh]|p|h[12]|a|button)>", " "));

    public string? ErrorCode => Find("role=\"alert\" data-code=\"([^\"]*)\"").SingleOrDefault();

    public string? Error => Find("role=\"alert\"[^>]*>(.*?)</p>").SingleOrDefault();

    public static async Task<HtmlPage> GetAsync(HttpClient browser, string url)
    {
        using var response = await browser.GetAsync(url);
        return new(response.StatusCode, await response.Content.ReadAsStringAsync(), response.Headers.CacheControl?.NoStore == true);
    }

    /// <summary>Returns the header cell of each row of a table.</summary>
    public string[] GetRows(string table) => [.. Regex
        .Matches(Regex.Match(Html, $"aria-label=\"Table of {table}\".*?</table>", RegexOptions.Singleline).Value, "<th scope=\"row\"[^>]*>(.*?)</th>")
        .Select(match => ToText(match.Groups[1].Value))];

    /// <summary>Returns the address of the link with this text; null if there is none.</summary>
    public string? FindLink(string text) => Regex.Matches(Html, "<a [^>]*href=\"([^\"]*)\"[^>]*>(.*?)</a>")
        .Where(match => ToText(match.Groups[2].Value) == text)
        .Select(match => WebUtility.HtmlDecode(match.Groups[1].Value))
        .SingleOrDefault();

    private static string ToText(string html) => WebUtility.HtmlDecode(Regex.Replace(html, "<[^>]*>", ""));

    private IEnumerable<string> Find(string pattern) => Regex.Matches(Html, pattern).Select(match => ToText(match.Groups[1].Value));
}
