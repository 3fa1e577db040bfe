using Mesh.Browser.Views;
using Mesh.Tests.Support;
using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>The pages for stored state, on a real node with a store.</summary>
internal static class StoredStateScenario
{
    private static readonly (string Name, string Url)[] Pages =
    [
        ("keys", "state?service=orders"),
        ("key", $"state/key?service=orders&key={Uri.EscapeDataString(SampleOrders.OddKey)}"),
        ("refused-query", "state?service=orders&where=note+%3D+x"),
    ];

    /// <summary>Runs the checks, and saves a screenshot of each page if a folder is given.</summary>
    internal static async Task RunAsync(IBrowser browser, Report report, string? screenshotFolder = null)
    {
        await using var host = await StoredStateHost.StartAsync();
        await host.ImportAsync(SampleOrders.Items);
        foreach (var (name, url) in Pages)
        {
            foreach (var (look, dark, width) in new[] { ("light", false, 1440), ("dark", true, 1440), ("narrow", false, 360) })
            {
                var screenshot = screenshotFolder is null ? null : Path.Combine(screenshotFolder, $"{name}-{look}.png");
                await report.CheckAsync(
                    $"axe finds nothing serious, and nothing is cut off: {name}, {look}",
                    () => CheckPageAsync(browser, new Uri(host.Address, url), dark, width, screenshot));
            }
        }

        await report.CheckAsync("links and forms lead from the live page to the entries of a key", () => BrowseAsync(browser, host.Address));
    }

    private static async Task<string> CheckPageAsync(IBrowser browser, Uri address, bool dark, int width, string? screenshot)
    {
        await using var view = await ObservedPage.OpenAsync(browser, dark, width);
        await view.Page.GotoAsync(address.AbsoluteUri);
        await view.Page.Locator("main table").First.WaitForAsync();
        if (screenshot is not null)
        {
            await view.Page.ScreenshotAsync(new() { Path = screenshot, FullPage = true });
        }

        await AccessibilityScenario.CheckAccessibilityAsync(view.Page);
        var actualWidth = await view.Page.EvaluateAsync<int>("() => document.documentElement.scrollWidth");
        CheckFailedException.ThrowUnless(actualWidth <= width, $"the page is {actualWidth} wide on a screen of {width}");
        var injected = await view.Page.Locator("main img, main script").CountAsync();
        CheckFailedException.ThrowUnless(injected == 0, $"{injected} elements came from stored text");
        return await LiveNodesScenario.OwnHostAsync(view, address);
    }

    private static async Task<string> BrowseAsync(IBrowser browser, Uri dashboard)
    {
        await using var view = await ObservedPage.OpenAsync(browser);
        var page = view.Page;
        await AccessibilityScenario.LiveAsync(page, dashboard);
        await AccessibilityScenario.CheckAccessibilityAsync(page);
        await FollowAsync("Browse keys of orders");
        await page.GetByLabel("Conditions").FillAsync("status = Paid and cents < 100");
        await page.GetByLabel("Order by").SelectOptionAsync("Key");
        await page.GetByRole(AriaRole.Button, new() { Name = "Search" }).ClickAsync();
        await page.GetByText("1 key on this page").WaitForAsync();
        await page.Locator("#keys tbody a").ClickAsync();
        await FollowAsync("Next page");
        await page.GetByText("line-050").WaitForAsync();
        var heading = await page.Locator("h1").InnerTextAsync();
        CheckFailedException.ThrowUnless(heading == SampleOrders.OddKey, $"the key is shown as {heading}");
        return await LiveNodesScenario.QuietAsync(view);

        Task FollowAsync(string link) => page.GetByRole(AriaRole.Link, new() { Name = link }).ClickAsync();
    }
}
