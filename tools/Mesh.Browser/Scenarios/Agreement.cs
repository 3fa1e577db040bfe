using System.Text.RegularExpressions;
using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>Compares the headline and the key lookup of a live page with what a real request for that key gets.</summary>
/// <param name="page">A page whose address asks for the key.</param>
/// <param name="isAnsweredAsync">Sends the request through the node that serves the page.</param>
internal sealed class Agreement(IPage page, Func<Task<bool>> isAnsweredAsync)
{
    /// <summary>Waits until the page reports a state. The request that follows must then fare as the page has said.</summary>
    /// <param name="headline">A regular expression for the headline.</param>
    /// <param name="obstacle">A text of the lookup that says why the request gets no answer; null if it gets one.</param>
    internal async Task<string> CheckAsync(string headline, string? obstacle)
    {
        var seen = "";
        await Waiting.UntilAsync(
            async () =>
            {
                var texts = await page.EvaluateAsync<string[]>(
                    "() => ['.headline', '#verdict', '#key-answer', '.headline.tone-bad h1'].map(selector => document.querySelector(selector)?.innerText ?? '')");
                seen = $"{texts[0]} | {texts[2]}".ReplaceLineEndings(" ");
                return Regex.IsMatch(texts[0], headline)
                    && texts[1] == (obstacle is null ? "Callers get answers." : "Some callers get no answer.")
                    && texts[2].Contains(obstacle ?? "goes to", StringComparison.Ordinal)
                    && (obstacle is null || texts[3] != "");
            },
            () => seen);
        var isAnswered = await isAnsweredAsync();
        CheckFailedException.ThrowUnless(isAnswered == (obstacle is null), $"the request got {(isAnswered ? "an" : "no")} answer, but the page says: {seen}");
        return seen;
    }
}
