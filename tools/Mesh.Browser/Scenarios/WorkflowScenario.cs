using Mesh.Browser.Views;
using Mesh.Tests.Support;
using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>The pages for workflows, on a real node with a store and tokens.</summary>
internal static class WorkflowScenario
{
    private const string OddKey = "<img src=x> a/b";

    private static readonly (string Name, string Url)[] Pages =
    [
        ("instances", "workflows"),
        ("running", "workflows/instance?service=delivery&key=order-1"),
        ("blocked", $"workflows/instance?service=delivery&key={Uri.EscapeDataString(OddKey)}"),
        ("completed", "workflows/instance?service=delivery&key=order-2"),
    ];

    /// <summary>Runs the checks, and saves a screenshot of each page if a folder is given.</summary>
    internal static async Task RunAsync(IBrowser browser, Report report, StoredStateHost host, string? screenshotFolder = null)
    {
        await SeedAsync(host);
        foreach (var (look, dark, width) in new[] { ("light", false, 1440), ("dark", true, 1440), ("narrow", false, 360) })
        {
            await using var view = await ObservedPage.OpenAsync(browser, dark, width);
            await SignInAsync(view.Page, host.Address);
            foreach (var (name, url) in Pages)
            {
                await report.CheckAsync($"axe finds nothing serious, and nothing is cut off: workflows, {name}, {look}", async () =>
                {
                    await view.Page.GotoAsync(new Uri(host.Address, url).AbsoluteUri);
                    await view.Page.Locator("main table").First.WaitForAsync();
                    await CheckPageAsync(view.Page, width, GetScreenshotPath($"{name}-{look}"));
                    return await LiveNodesScenario.QuietAsync(view);
                });
            }
        }

        await report.CheckAsync(
            "an operator finds a blocked instance, and terminates it after a confirmation",
            () => TerminateAsync(browser, host.Address, GetScreenshotPath("confirmation")));

        string? GetScreenshotPath(string name) => screenshotFolder is null ? null : Path.Combine(screenshotFolder, $"{name}.png");
    }

    private static async Task SeedAsync(StoredStateHost host)
    {
        var paid = await SampleWorkflow.StartAsync(host, "order-2", "green tea, 緑茶", labels: 2);
        await SampleWorkflow.StartAsync(host, "order-1", SampleWorkflow.Troubled, labels: 2);
        await (await SampleWorkflow.StartAsync(host, "order-3")).CancelAsync();
        await (await SampleWorkflow.StartAsync(host, OddKey, SampleWorkflow.Buggy, labels: 1)).Pay(new(100));
        await paid.Pay(new(500));
        await paid.GetResultAsync();
    }

    private static async Task SignInAsync(IPage page, Uri dashboard)
    {
        await page.GotoAsync(new Uri(dashboard, "workflows").AbsoluteUri);
        await page.Locator("#token").FillAsync(DashboardGateway.Operator);
        await page.Keyboard.PressAsync("Enter");
        await page.Locator("#instances").WaitForAsync();
    }

    internal static async Task CheckPageAsync(IPage page, int width, string? screenshot)
    {
        if (screenshot is not null)
        {
            await page.ScreenshotAsync(new() { Path = screenshot, FullPage = true });
        }

        await AccessibilityScenario.CheckAccessibilityAsync(page);
        var actualWidth = await page.EvaluateAsync<int>("() => document.documentElement.scrollWidth");
        CheckFailedException.ThrowUnless(actualWidth <= width, $"the page is {actualWidth} wide on a screen of {width}");
        var injected = await page.Locator("main img, main script").CountAsync();
        CheckFailedException.ThrowUnless(injected == 0, $"{injected} elements came from stored text");
    }

    private static async Task<string> TerminateAsync(IBrowser browser, Uri dashboard, string? screenshot)
    {
        await using var view = await ObservedPage.OpenAsync(browser, dark: false, 1440);
        var page = view.Page;
        await SignInAsync(page, dashboard);
        await AccessibilityScenario.LiveAsync(page, dashboard);
        await ClickAsync(AriaRole.Link, "Workflows");
        await ClickAsync(AriaRole.Link, "Blocked 1");
        await ClickAsync(AriaRole.Link, OddKey);
        await ClickAsync(AriaRole.Link, "Terminate…");
        await page.GetByLabel("Reason").FillAsync("refunded by hand");
        await CheckPageAsync(page, 1440, screenshot);
        await ClickAsync(AriaRole.Button, "Terminate the instance");
        await page.GetByText("An operator terminated the workflow: refunded by hand").WaitForAsync();
        await CheckPageAsync(page, 1440, screenshot: null);
        return await LiveNodesScenario.QuietAsync(view);

        Task ClickAsync(AriaRole role, string name) => page.GetByRole(role, new() { Name = name }).ClickAsync();
    }
}
