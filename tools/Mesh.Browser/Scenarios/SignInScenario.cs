using Mesh.Browser.Samples;
using Mesh.Browser.Views;
using Mesh.Identity;
using Mesh.Tests.Support;
using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>A gateway that requires a token.</summary>
internal static class SignInScenario
{
    internal static async Task RunAsync(IBrowser browser, Report report)
    {
        var (reader, other) = (AccessToken.New(), AccessToken.New());
        await using var gateway = await SampleGateway.StartAsync(SampleSnapshots.Of(3), $$"""
            mesh.access.tokens.reader { hashes = ["{{AccessToken.HashOf(reader)}}"], scopes = [mesh.read] }
            mesh.access.tokens.ops { hashes = ["{{AccessToken.HashOf(other)}}"], scopes = [mesh.operator] }
            """);
        await using var view = await ObservedPage.OpenAsync(browser);
        var page = view.Page;
        await report.CheckAsync("who is not known signs in with a token, and sees the page live", async () =>
        {
            await page.GotoAsync(gateway.Address.ToString());
            await AccessibilityScenario.CheckAccessibilityAsync(page);
            await page.Locator("#token").FillAsync(reader);
            await page.Keyboard.PressAsync("Enter");
            await page.Locator("#picture").WaitForAsync();
            await AccessibilityScenario.LiveAsync(page, gateway.Address);
            return await page.Locator(".who").InnerTextAsync();
        });
        await report.CheckAsync("a token that is withdrawn ends the open page within 3 s", async () =>
        {
            gateway.Withdraw("reader");
            await page.WaitForURLAsync("**/sign-in?*", new() { Timeout = 3_000 });
            return "";
        });
        await report.CheckAsync("and the console had nothing to complain of", () => LiveNodesScenario.QuietAsync(view));
        await report.CheckAsync("an operator is asked before a node is drained", async () =>
        {
            await page.Locator("#token").FillAsync(other);
            await page.Keyboard.PressAsync("Enter");
            await page.Locator("#picture").WaitForAsync(); // navigating earlier would interrupt the sign-in
            await AccessibilityScenario.LiveAsync(page, gateway.Address);
            await page.GetByRole(AriaRole.Link, new() { Name = "Drain node2" }).ClickAsync();
            await page.GetByRole(AriaRole.Heading, new() { Name = "Drain node2?" }).WaitForAsync();
            return (await page.Locator("h1").InnerTextAsync()).Trim();
        });
        await report.CheckAsync("a link from another site opens its page, and the form in an open tab still works", async () =>
        {
            await using var site = new LoginProvider();
            await site.StartAsync();
            var tab = await page.Context.NewPageAsync();
            await tab.GotoAsync(site.GetAlertUrl(new(gateway.Address, "drain?node=node3")));
            await tab.GetByRole(AriaRole.Link).ClickAsync();
            await tab.GetByRole(AriaRole.Heading, new() { Name = "Drain node3?" }).WaitForAsync();
            await page.GetByRole(AriaRole.Button, new() { Name = "Drain node2" }).ClickAsync();
            await page.GetByText("node2 is draining").WaitForAsync();
            return "";
        });
        await report.CheckAsync("signing out ends the live page in another tab", async () =>
        {
            var tab = await page.Context.NewPageAsync();
            await AccessibilityScenario.LiveAsync(tab, new(gateway.Address, "?key=k"));
            await page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
            await tab.Locator("#token").WaitForAsync();
            CheckFailedException.ThrowUnless(tab.Url.EndsWith("key%3Dk", StringComparison.Ordinal), $"the target is lost: {tab.Url}");
            return "";
        });
    }
}
