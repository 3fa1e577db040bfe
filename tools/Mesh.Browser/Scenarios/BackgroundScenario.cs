using Mesh.Browser.Views;
using Mesh.Tests.Support;
using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>The pages for background work, on a real node with a store and tokens.</summary>
internal static class BackgroundScenario
{
    private static readonly (string Name, string Url)[] Pages =
    [
        ("first", "./"),
        ("overview", "background"),
        ("failed", "background/list?kind=service&name=send-mail&state=failed"),
        ("retrying", "background/list?kind=workflow&name=ship-order&state=retrying"),
        ("limit", "background/settings?kind=limit&name=carrier"),
    ];

    /// <summary>Runs the checks, and saves a screenshot of each page if a folder is given.</summary>
    internal static async Task RunAsync(IBrowser browser, Report report, SampleWork work, string? screenshotFolder = null)
    {
        await work.SeedAsync();
        await using var view = await ObservedPage.OpenAsync(browser);
        var page = view.Page;
        page.Dialog += (_, _) => view.Errors.Enqueue("a dialog opened");
        await SignInAsync(page, work);
        foreach (var (name, url) in Pages)
        {
            await report.CheckAsync($"axe finds nothing serious, and nothing is cut off: background work, {name}, in three looks", async () =>
            {
                await page.GotoAsync(new Uri(work.Host.Address, url).AbsoluteUri);
                foreach (var (look, scheme, width) in new[] { ("narrow", ColorScheme.Light, 360), ("dark", ColorScheme.Dark, 1440), ("light", ColorScheme.Light, 1440) })
                {
                    await page.EmulateMediaAsync(new() { ColorScheme = scheme });
                    await page.SetViewportSizeAsync(width, 1000);
                    await WorkflowScenario.CheckPageAsync(page, width, GetScreenshotPath($"{name}-{look}"));
                }

                return await LiveNodesScenario.QuietAsync(view);
            });
        }

        await report.CheckAsync(
            "an operator finds a failed workflow instance from the first page, reads its cause, and retries all",
            () => RetryAllAsync(view, work, "ship-order", 3, "order-4101", GetScreenshotPath));
        await report.CheckAsync(
            "an operator finds a parked message from the first page, reads its cause, and retries all",
            () => RetryAllAsync(view, work, "send-mail", 8, $"customer-{SampleWork.Hostile}", GetScreenshotPath));
        await report.CheckAsync("an operator pauses and resumes a service with the keyboard alone", () => PauseAsync(view, work, GetScreenshotPath("paused")));

        string? GetScreenshotPath(string name) => screenshotFolder is null ? null : Path.Combine(screenshotFolder, $"background-{name}.png");
    }

    private static async Task SignInAsync(IPage page, SampleWork work)
    {
        await page.GotoAsync(new Uri(work.Host.Address, "background").AbsoluteUri);
        await page.Locator("#token").FillAsync(DashboardGateway.Operator);
        await page.Keyboard.PressAsync("Enter");
        await page.Locator(".totals").WaitForAsync();
    }

    private static async Task<string> RetryAllAsync(ObservedPage view, SampleWork work, string name, int count, string key, Func<string, string?> getScreenshot)
    {
        var page = view.Page;
        var keys = await work.ListKeysAsync(name, BackgroundState.Failed);
        await page.GotoAsync(work.Host.Address.AbsoluteUri);
        await page.Locator(".headline", new() { HasText = "Some background work has failed" }).WaitForAsync();
        await page.GetByRole(AriaRole.Link, new() { Name = $"{count} failed in {name}" }).ClickAsync();
        var row = page.Locator("#items tbody tr", new() { HasText = key });
        await row.Locator("summary").PressAsync("Enter");
        var cause = await row.Locator("pre").InnerTextAsync();
        CheckFailedException.ThrowUnless(
            cause.Contains(SampleWork.Hostile, StringComparison.Ordinal) && cause.Contains("Outside.Use", StringComparison.Ordinal), $"the cause is {cause}");
        await WorkflowScenario.CheckPageAsync(page, 1440, getScreenshot($"{name}-details"));

        Array.ForEach(keys, work.Repair);
        await page.GetByRole(AriaRole.Button, new() { Name = "Retry all" }).ClickAsync();
        await page.GetByText($"Retry {count} failed items of {name}?").WaitForAsync();
        await WorkflowScenario.CheckPageAsync(page, 1440, getScreenshot($"{name}-confirmation"));
        await page.GetByRole(AriaRole.Button, new() { Name = "Retry", Exact = true }).ClickAsync();
        await page.Locator(".notice").WaitForAsync();
        await work.WaitUntilDoneAsync(keys);
        var refresh = page.GetByRole(AriaRole.Link, new() { Name = "Refresh" });
        for (var refreshes = 0; refreshes < 100 && await refresh.CountAsync() > 0; refreshes++)
        {
            await page.ReloadAsync();
        }

        await page.GetByText($"Retried {count} failed items of {name}.").WaitForAsync();
        return await LiveNodesScenario.QuietAsync(view);
    }

    private static async Task<string> PauseAsync(ObservedPage view, SampleWork work, string? screenshot)
    {
        var page = view.Page;
        await page.GotoAsync(new Uri(work.Host.Address, "background").AbsoluteUri);
        await PressAsync("Pause send-mail");
        await page.Locator("#for").WaitForAsync();
        await AccessibilityScenario.TabToAsync(page, "document.activeElement.id === 'for'");
        await page.Keyboard.TypeAsync("30");
        await page.Keyboard.PressAsync("Tab");
        await page.Keyboard.TypeAsync(SampleWork.Hostile);
        await page.Keyboard.PressAsync("Enter");
        await page.Locator("tr", new() { HasText = "send-mail" }).GetByText(SampleWork.Hostile).WaitForAsync();
        await WorkflowScenario.CheckPageAsync(page, 1440, screenshot);
        var pause = await FindPauseAsync();
        CheckFailedException.ThrowUnless(pause is { By: "ops", Until: not null }, $"the pause is {pause}");

        await PressAsync("Resume send-mail");
        await page.GetByText("Resumed 'send-mail'.").WaitForAsync();
        CheckFailedException.ThrowUnless(await FindPauseAsync() is null, "the service is still paused");
        return await LiveNodesScenario.QuietAsync(view);

        async Task<BackgroundPause?> FindPauseAsync() =>
            (await work.Background.ListPausesAsync()).FirstOrDefault(known => known.Target.Name == "send-mail");

        async Task PressAsync(string label)
        {
            await AccessibilityScenario.TabToAsync(page, $"document.activeElement.ariaLabel === '{label}'");
            await page.Keyboard.PressAsync("Enter");
        }
    }
}
