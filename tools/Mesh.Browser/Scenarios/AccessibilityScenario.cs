using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;
using Mesh.Browser.Samples;
using Mesh.Browser.Views;
using Mesh.Tests.Support;
using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>
/// The page must work for everybody: with a keyboard, with a screen reader, without scripts, on a phone, and in dark colours.
/// </summary>
internal static class AccessibilityScenario
{
    private const string Payload = "\"><img src=x onerror=alert(1)><script>alert(2)</script>";

    internal static async Task RunAsync(IBrowser browser, Report report)
    {
        foreach (var (name, address, picture) in Scenes.All)
        {
            await using var gateway = await SampleGateway.StartAsync(picture);
            foreach (var dark in new[] { false, true })
            {
                await report.CheckAsync($"axe finds nothing serious: {name}, {(dark ? "dark" : "light")}", async () =>
                {
                    await using var view = await ObservedPage.OpenAsync(browser, dark);
                    await LiveAsync(view.Page, new Uri(gateway.Address, $"{address}&plan=remove&target=node2"));
                    await CheckAccessibilityAsync(view.Page);
                    await LiveNodesScenario.QuietAsync(view);
                    return await LiveNodesScenario.OwnHostAsync(view, gateway.Address);
                });
            }
        }

        await using var three = await SampleGateway.StartAsync(SampleSnapshots.Of(3));
        await report.CheckAsync("a key is asked for with the keyboard alone", () => AskByKeyboardAsync(browser, three));
        await report.CheckAsync("a node is chosen on the ring with the keyboard alone", () => ChooseByKeyboardAsync(browser, three));
        await report.CheckAsync("without a script the page shows a moment and answers by an address", () => WithoutScriptAsync(browser, three));
        await report.CheckAsync("what an address brings along is only text", () => OnlyTextAsync(browser, three));
        await report.CheckAsync("an empty key, an empty node name and a leading space are pointed out", () => OddInputAsync(browser, three));
        await report.CheckAsync("a typed key stays when the traffic changes", () => KeepTypedKeyAsync(browser));
        await report.CheckAsync("chosen colours are remembered", () => ThemeAsync(browser, three));
        await report.CheckAsync("nothing is cut off on a telephone", () => NarrowAsync(browser, three));
    }

    /// <summary>Opens a page, and waits until it is live.</summary>
    internal static async Task LiveAsync(IPage page, Uri address)
    {
        await page.GotoAsync(address.ToString());
        var number = await page.EvaluateAsync<int>("() => +document.getElementById('picture').dataset.number");
        await page.WaitForFunctionAsync("n => +document.getElementById('picture').dataset.number > n", number);
    }

    internal static async Task CheckAccessibilityAsync(IPage page)
    {
        var result = await page.RunAxe();
        var serious = result.Violations.Where(one => one.Impact is "serious" or "critical")
            .Select(one => $"{one.Impact}: {one.Id}: {one.Help}: {string.Join(" | ", one.Nodes.Take(3).Select(Shown))}")
            .ToArray();
        CheckFailedException.ThrowUnless(serious is [], string.Join('\n', serious));
    }

    private static string Shown(AxeResultNode node) => $"{node.Target}: {(node.Html.Length > 160 ? node.Html[..160] : node.Html)}";

    private static async Task<string> AskByKeyboardAsync(IBrowser browser, SampleGateway gateway)
    {
        await using var view = await ObservedPage.OpenAsync(browser);
        var page = view.Page;
        await LiveAsync(page, gateway.Address);
        await page.Keyboard.PressAsync("Tab");
        CheckFailedException.ThrowUnless(await FocusedAsync(page) == "Skip to the content", "the first stop is no skip link");
        await page.Keyboard.PressAsync("Enter");
        CheckFailedException.ThrowUnless(await page.EvaluateAsync<string>("() => document.activeElement.id") == "content", "the skip link leaves the focus");
        var stops = await TabToAsync(page, "document.activeElement.id === 'key'");
        await page.Keyboard.TypeAsync("customer-42");
        await page.Keyboard.PressAsync("Enter");
        await page.Locator("#key-answer").WaitForAsync();
        CheckFailedException.ThrowUnless(page.Url.EndsWith("key=customer-42", StringComparison.Ordinal), $"the address is {page.Url}");
        CheckFailedException.ThrowUnless(await page.EvaluateAsync<string>("() => document.activeElement.id") == "key", "the focus is lost");
        return $"{stops} stops; {await page.Locator("#key-answer").InnerTextAsync()}";
    }

    private static async Task<string> ChooseByKeyboardAsync(IBrowser browser, SampleGateway gateway)
    {
        await using var view = await ObservedPage.OpenAsync(browser);
        await LiveAsync(view.Page, gateway.Address);
        await TabToAsync(view.Page, "document.activeElement.matches('a.arc')");
        await view.Page.Keyboard.PressAsync("Enter");
        await view.Page.Locator("tr.chosen").WaitForAsync();
        return await view.Page.Locator("tr.chosen th").InnerTextAsync();
    }

    private static async Task<string> WithoutScriptAsync(IBrowser browser, SampleGateway gateway)
    {
        await using var view = await ObservedPage.OpenAsync(browser, script: false);
        await view.Page.GotoAsync(gateway.Address.ToString());
        await view.Page.Locator("#key").FillAsync("customer-42");
        await view.Page.Locator(".key button").ClickAsync();
        var answer = await view.Page.Locator("#key-answer").InnerTextAsync();
        await view.Page.GetByText("Without JavaScript, this page does not update automatically").WaitForAsync();
        return answer;
    }

    private static async Task<string> OnlyTextAsync(IBrowser browser, SampleGateway gateway)
    {
        await using var view = await ObservedPage.OpenAsync(browser);
        view.Page.Dialog += (_, _) => view.Errors.Enqueue("a dialog opened");
        var payload = Uri.EscapeDataString(Payload);
        await LiveAsync(view.Page, new Uri(
            gateway.Address, $"/?service=echo&key={payload}&find={payload}&plan=add&target={payload}&weight={payload}&node={payload}"));
        var found = await view.Page.Locator("main img, main script").CountAsync();
        CheckFailedException.ThrowUnless(found == 0, $"{found} elements came from the address");
        CheckFailedException.ThrowUnless(
            (await view.Page.Locator("#key-answer").InnerTextAsync()).Contains(Payload, StringComparison.Ordinal), "the key is not shown as it is");
        return await LiveNodesScenario.QuietAsync(view);
    }

    private static async Task<string> OddInputAsync(IBrowser browser, SampleGateway gateway)
    {
        await using var view = await ObservedPage.OpenAsync(browser);
        var page = view.Page;
        await LiveAsync(page, gateway.Address);
        await page.Locator(".key button").ClickAsync();
        await page.GetByText("The key is empty").WaitForAsync();
        await page.Locator(".plan button").ClickAsync();
        await page.GetByText("a node name must be").WaitForAsync();
        await page.Locator("#key").FillAsync(" anna");
        await page.Keyboard.PressAsync("Enter");
        await page.GetByText("begins or ends with white space").WaitForAsync();
        await page.Locator("#picture", new() { HasText = "UTC" }).WaitForAsync();
        return await LiveNodesScenario.QuietAsync(view);
    }

    private static async Task<string> KeepTypedKeyAsync(IBrowser browser)
    {
        var snapshot = SampleSnapshots.Of(3);
        await using var gateway = await SampleGateway.StartAsync(snapshot);
        await using var view = await ObservedPage.OpenAsync(browser);
        await LiveAsync(view.Page, gateway.Address);
        var busiest = await view.Page.Locator(".ring-panel [aria-current]").InnerTextAsync();
        await view.Page.Locator("#key").FillAsync("half a ke");

        gateway.Show(snapshot with { Services = [.. snapshot.Services.Select(service => service with { Run = service.Name == busiest ? 0 : 1e6 })] });
        await view.Page.Locator(".ring-panel [aria-current]", new() { HasNotText = busiest }).WaitForAsync();

        var key = await view.Page.Locator("#key").InputValueAsync();
        CheckFailedException.ThrowUnless(key == "half a ke", $"the key is now \"{key}\"");
        return await LiveNodesScenario.QuietAsync(view);
    }

    private static async Task<string> ThemeAsync(IBrowser browser, SampleGateway gateway)
    {
        await using var view = await ObservedPage.OpenAsync(browser);
        await LiveAsync(view.Page, gateway.Address);
        var before = await BackgroundAsync(view.Page);
        await view.Page.Locator("#theme").ClickAsync();
        var after = await BackgroundAsync(view.Page);
        await view.Page.ReloadAsync();
        CheckFailedException.ThrowUnless(
            before != after && await BackgroundAsync(view.Page) == after, $"{before}, {after}, {await BackgroundAsync(view.Page)}");
        return $"{before}, then {after}";
    }

    private static async Task<string> NarrowAsync(IBrowser browser, SampleGateway gateway)
    {
        await using var view = await ObservedPage.OpenAsync(browser, width: 360);
        await LiveAsync(view.Page, gateway.Address);
        var width = await view.Page.EvaluateAsync<int>("() => document.documentElement.scrollWidth");
        CheckFailedException.ThrowUnless(width <= 360, $"it is {width} wide on a screen of 360");
        return "";
    }

    internal static async Task<int> TabToAsync(IPage page, string condition)
    {
        for (var stops = 1; stops <= 40; stops++)
        {
            await page.Keyboard.PressAsync("Tab");
            if (await page.EvaluateAsync<bool>($"() => {condition}"))
            {
                var outline = await page.EvaluateAsync<bool>("() => document.activeElement.matches(':focus-visible')");
                CheckFailedException.ThrowUnless(outline, "the focus can't be seen");
                return stops;
            }
        }

        throw new CheckFailedException("40 stops lead nowhere");
    }

    private static Task<string> FocusedAsync(IPage page) => page.EvaluateAsync<string>("() => document.activeElement.textContent.trim()");

    private static Task<string> BackgroundAsync(IPage page) =>
        page.EvaluateAsync<string>("() => getComputedStyle(document.documentElement).backgroundColor");
}
