using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Mesh.Browser.Processes;
using Mesh.Browser.Views;
using Mesh.Tests.Support;
using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>What the dashboard of three seed nodes says while one stops, restarts and is killed, and when the quorum is lost.</summary>
internal sealed class SeedOutageScenario(RealCluster cluster, IPage page, HttpClient http)
{
    private Uri Gateway => cluster.Nodes[0].Gateway;

    internal static async Task RunAsync(IBrowser browser, Report report)
    {
        var services = Path.Combine(AppContext.BaseDirectory, "hocon", "node.conf");
        using var tokens = new TemporaryFile(DashboardGateway.Tokens);
        await using var cluster = await RealCluster.StartAsync(_ => NodeProgram.Node with
        {
            ArgumentsOf = address => [.. NodeProgram.Node.ArgumentsOf(address), "--config", services, "--config", tokens.Path],
        });
        await using var view = await ObservedPage.OpenAsync(browser);
        using var http = new HttpClient();
        var scenario = new SeedOutageScenario(cluster, view.Page, http);
        await view.Page.GotoAsync(cluster.Nodes[0].Gateway.AbsoluteUri);
        await view.Page.Locator("#token").FillAsync(DashboardGateway.Operator);
        await view.Page.Keyboard.PressAsync("Enter");
        await scenario.WaitForHeadlineAsync("All 3 nodes are healthy.");
        await report.CheckAsync("a graceful stop leaves a calm headline", scenario.StopAsync);
        await report.CheckAsync("a node that starts is one event, and changes each ring once", scenario.StartAsync);
        await report.CheckAsync("a node that is drained through its own dashboard still shows the result", scenario.DrainSelfAsync);
        await report.CheckAsync("page and request agree: a kill", scenario.KillAsync);
        await report.CheckAsync("the page of a drain warns that the quorum would be lost", scenario.DrainAsync);
        await report.CheckAsync("a voter that stays away is named", () => scenario.WaitForHeadlineAsync("node3 is missing."));
        await report.CheckAsync("page and request agree: a lost quorum", scenario.LoseQuorumAsync);
    }

    private async Task<string> StopAsync()
    {
        await cluster.Nodes[2].StopsWithinAsync(TimeSpan.FromSeconds(30));
        await page.Locator(".headline.tone-well", new() { HasText = "node3 left the cluster after a graceful shutdown." }).WaitForAsync(new() { Timeout = 50_000 });
        var alarming = await page.Locator(".timeline li.tone-bad, .members tr.tone-bad").AllInnerTextsAsync();
        CheckFailedException.ThrowUnless(alarming.Count == 0, string.Join('\n', alarming));
        return "";
    }

    private async Task<string> StartAsync()
    {
        cluster.Nodes[2].Start();
        await WaitForHeadlineAsync("All 3 nodes are healthy.");
        await Waiting.UntilAsync(async () => (await ListEventsAsync()).Contains("up node3"));
        await Task.Delay(TimeSpan.FromSeconds(5)); // further events must not come
        var added = await ListEventsAsync();
        CheckFailedException.ThrowUnless(
            added.Where(one => one.StartsWith("up", StringComparison.Ordinal)).SequenceEqual(["up node3"]) && added.Length > 1 && added.Distinct().Count() == added.Length,
            string.Join(", ", added));
        return string.Join(", ", added);

        // The page shows only the newest events, so the ring of the stop marks the beginning, and not a count of rows.
        async Task<string[]> ListEventsAsync() =>
        [
            .. (await page.Locator(".timeline li > div").AllTextContentsAsync())
                .TakeWhile(text => !text.Contains("node3 left the ring", StringComparison.Ordinal))
                .Select(text => Regex.Match(text, @"^\s*((up|ring changed) \S+)").Groups[1].Value)
                .Where(text => text != ""),
        ];
    }

    private async Task<string> DrainSelfAsync()
    {
        var (node, tab) = (cluster.Nodes[2], await page.Context.NewPageAsync());
        await tab.GotoAsync(new Uri(node.Gateway, "drain?node=node3").AbsoluteUri);
        await tab.Locator("#token").FillAsync(DashboardGateway.Operator);
        await tab.Keyboard.PressAsync("Enter");
        try
        {
            await tab.GetByRole(AriaRole.Button, new() { Name = "Drain node3" }).ClickAsync();
            await tab.GetByText("node3 is draining").WaitForAsync();
            return "";
        }
        finally
        {
            await tab.CloseAsync();
            await WaitForHeadlineAsync("Both nodes are healthy.");
            await node.StopsWithinAsync(TimeSpan.FromSeconds(30));
            node.Start();
            await WaitForHeadlineAsync("All 3 nodes are healthy.");
        }
    }

    private async Task<string> KillAsync()
    {
        var agreement = await AskForKeyOfAsync("node3");
        await cluster.Nodes[2].KillAsync();

        // The key is stored, so it waits only a moment, until another node stands in for its owner.
        var during = await agreement.CheckAsync("node3 is (suspect|unreachable|removed)", null);
        return $"{during}; then {await agreement.CheckAsync("node3 is removed", null)}";
    }

    private async Task<string> DrainAsync()
    {
        var tab = await page.Context.NewPageAsync();
        await tab.GotoAsync(Gateway.AbsoluteUri);
        await tab.GetByRole(AriaRole.Link, new() { Name = "Drain node2" }).ClickAsync();
        var warning = await tab.Locator(".fault", new() { HasText = "Quorum would be lost: without node2, only 1 of 3 voters remain" }).InnerTextAsync();
        await tab.GotoAsync(new Uri(Gateway, "drain?node=node3").AbsoluteUri);
        await tab.GetByText("is not a running member").WaitForAsync();
        await tab.CloseAsync();
        return warning;
    }

    private async Task<string> LoseQuorumAsync()
    {
        var agreement = await AskForKeyOfAsync("node1");
        await cluster.Nodes[1].KillAsync();
        return await agreement.CheckAsync("is disconnected, or most other nodes are down", "node1 has no lease");
    }

    private async Task<Agreement> AskForKeyOfAsync(string owner)
    {
        for (var number = 0; ; number++)
        {
            var key = $"key-{number}";
            using var route = await SendAsync(new(HttpMethod.Get, new Uri(Gateway, $"v1/routes/sessions/{key}")), DashboardGateway.Reader);
            if ((string?)JsonNode.Parse(await route.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!["owner"] == owner)
            {
                await AccessibilityScenario.LiveAsync(page, new(Gateway, $"?service=sessions&key={key}"));
                return new(page, () => IsAnsweredAsync(key));
            }
        }
    }

    private async Task<bool> IsAnsweredAsync(string key)
    {
        var line = $"{key} - - [01/Jan/2026:00:00:00 +0000] \"GET / HTTP/1.1\" 200 1 \"-\" \"-\"";
        using var response = await SendAsync(
            new(HttpMethod.Post, new Uri(Gateway, $"v1/services/sessions/{key}")) { Content = new StringContent(line) }, DashboardGateway.Invoker);
        CheckFailedException.ThrowUnless((int)response.StatusCode is 200 or 503 or 504, await response.Content.ReadAsStringAsync());
        return response.IsSuccessStatusCode;
    }

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, string token)
    {
        using (request)
        {
            request.Headers.Authorization = new("Bearer", token);
            return await http.SendAsync(request);
        }
    }

    private async Task<string> WaitForHeadlineAsync(string text)
    {
        await page.Locator("h1", new() { HasText = text }).WaitForAsync(new() { Timeout = 120_000 });
        return "";
    }
}
