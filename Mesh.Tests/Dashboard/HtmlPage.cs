using System.Net;
using System.Text.RegularExpressions;
using AngleSharp.Dom;
using AngleSharp.Html.Parser;

namespace Mesh.Tests.Dashboard;

/// <summary>The response for an operator page, with the parts that a user reads or follows.</summary>
internal sealed record HtmlPage(HttpStatusCode Status, string Html, bool IsNoStore)
{
    /// <summary>The address that a reload would request; null if the page is the response to a POST request.</summary>
    public string? Url { get; init; }

    /// <summary>The text without markup.</summary>
    public string Text => ToText(Regex.Replace(Html, "</(t[dh]|p|h[12]|a|button)>", " "));

    public string? ErrorCode => Find("role=\"alert\" data-code=\"([^\"]*)\"").FirstOrDefault();

    public string? Error => Find("role=\"alert\"[^>]*>(.*?)</p>").FirstOrDefault();

    public static async Task<HtmlPage> GetAsync(HttpClient browser, string url)
    {
        using var response = await browser.GetAsync(url);
        return new(response.StatusCode, await response.Content.ReadAsStringAsync(), response.Headers.CacheControl?.NoStore == true) { Url = url };
    }

    /// <summary>Sends fields, and follows a redirect.</summary>
    public static async Task<HtmlPage> PostAsync(HttpClient browser, string url, IEnumerable<(string Name, string Value)> fields)
    {
        using var form = new FormUrlEncodedContent(fields.Select(field => KeyValuePair.Create(field.Name, field.Value)));
        using var response = await browser.PostAsync(url, form);
        return response.StatusCode == HttpStatusCode.SeeOther
            ? await GetAsync(browser, response.Headers.Location!.OriginalString)
            : new(response.StatusCode, await response.Content.ReadAsStringAsync(), response.Headers.CacheControl?.NoStore == true);
    }

    /// <summary>Presses the button with a text or a label, as a browser does, after filling in further fields.</summary>
    public Task<HtmlPage> PressAsync(HttpClient browser, string text, params (string Name, string Value)[] entered)
    {
        var button = Select("button").Single(one => (one.GetAttribute("aria-label") ?? one.TextContent) == text);
        var form = button.Closest("form")!;
        var fields = form.QuerySelectorAll("input[type=hidden]").Append(button).Where(field => field.HasAttribute("name"))
            .Select(field => (Name: field.GetAttribute("name")!, Value: field.GetAttribute("value") ?? ""))
            .Where(field => !entered.Any(other => other.Name == field.Name))
            .Concat(entered);
        var action = form.GetAttribute("action")!;
        return form.GetAttribute("method") == "post"
            ? PostAsync(browser, action, fields)
            : GetAsync(browser, $"{action}?{string.Join('&', fields.Select(field => $"{field.Name}={Uri.EscapeDataString(field.Value)}"))}");
    }

    public Task<HtmlPage> FollowAsync(HttpClient browser, string text) =>
        GetAsync(browser, FindLink(text) ?? throw new InvalidOperationException($"The page has no link \"{text}\": {Text}"));

    public IHtmlCollection<IElement> Select(string selector) => new HtmlParser().ParseDocument(Html).QuerySelectorAll(selector);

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
