using System.Diagnostics;
using System.Text.Json;
using Mesh.Browser.Processes;
using Mesh.Browser.Views;
using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>The shopping cart's page of orders, while the node of their topic is killed, and then the page's own.</summary>
internal sealed class LiveOrdersScenario(RealCluster cluster, IPage page, HttpClient http)
{
    private const string Markup = "<img src=x onerror=alert(1)>";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly List<string> _ordered = []; // as the page shows them: the newest first

    /// <param name="browser">The browser.</param>
    /// <param name="report">Gets the results.</param>
    /// <param name="project">The folder of the shop's project, which is built.</param>
    internal static async Task RunAsync(IBrowser browser, Report report, string project)
    {
        await using var cluster = await RealCluster.StartAsync(all => NodeProgram.Shop(project, all));
        await using var view = await ObservedPage.OpenAsync(browser);
        using var http = new HttpClient();
        view.Page.SetDefaultTimeout((float)Patience.TotalMilliseconds);
        await new LiveOrdersScenario(cluster, view.Page, http).CheckAsync(report);
        await report.CheckAsync("the page's script has thrown nothing", () =>
        {
            var thrown = view.Errors.Where(error => error.StartsWith("exception", StringComparison.Ordinal)).ToArray();
            CheckFailedException.ThrowUnless(thrown.Length == 0, string.Join('\n', thrown));
            return Task.FromResult("");
        });
    }

    private async Task CheckAsync(Report report)
    {
        var owner = await OwnerAsync();
        var (own, third) = (cluster.Nodes.First(node => node != owner), cluster.Nodes.Last(node => node != owner));
        await report.CheckAsync("the page shows an order of another node", async () =>
        {
            await page.GotoAsync(own.Gateway.ToString());
            await page.GetByText("Live through").WaitForAsync();
            await OrderAsync(owner, "anna");
            return $"the page is of {own.Name}, the topic's key at {owner.Name}: {await ShowsAllAsync()}";
        });
        await report.CheckAsync("a customer's name stays text", async () =>
        {
            await OrderAsync(third, Markup);
            return await ShowsAllAsync();
        });
        await report.CheckAsync("it goes on when the node of the topic's key is killed", () => KillAndOrderAsync(owner, third, "ben"));
        await report.CheckAsync("and when that node is back", async () =>
        {
            owner.Start();
            await cluster.ReadyAsync(owner);
            await UntilAsync(async () => await OwnerAsync() == owner, $"{owner.Name} has not got the topic's key back");
            await OrderAsync(owner, "cleo");
            return await ShowsAllAsync();
        });
        await report.CheckAsync("it goes on at another gateway when its own node is killed", async () =>
        {
            var seen = await KillAndOrderAsync(own, third, "dora");
            return $"{seen}; {await page.Locator("#status").InnerTextAsync()}";
        });
        await report.CheckAsync("the subscriber has counted each order once", async () =>
        {
            await UntilAsync(async () => await CountedAsync(third) >= _ordered.Count, $"fewer than {_ordered.Count} orders are counted");
            var counted = await CountedAsync(third);
            CheckFailedException.ThrowUnless(counted == _ordered.Count, $"{counted} of {_ordered.Count} orders are counted");
            return $"{counted} orders";
        });
    }

    private async Task<string> KillAndOrderAsync(RealNode killed, RealNode through, string customer)
    {
        await killed.KillAsync();
        var since = Stopwatch.StartNew();
        await OrderAsync(through, customer);
        return FormattableString.Invariant($"{await ShowsAllAsync()}, {since.Elapsed.TotalSeconds:0.0} s after the kill of {killed.Name}");
    }

    /// <summary>Waits until the page has each order once, in their order, and nothing else. Returns the newest.</summary>
    private async Task<string> ShowsAllAsync()
    {
        var items = page.Locator("#orders li");
        await items.Nth(_ordered.Count - 1).WaitForAsync();
        var shown = await items.AllInnerTextsAsync();
        CheckFailedException.ThrowUnless(
            shown.SequenceEqual(_ordered), $"it shows [{string.Join(" | ", shown)}] of [{string.Join(" | ", _ordered)}]");
        return $"\"{shown[0]}\"";
    }

    private async Task OrderAsync(RealNode through, string customer)
    {
        await CallAsync("add", """{"sku":"tea","count":2}""");
        await CallAsync("checkOut", "{}");
        _ordered.Insert(0, $"{_ordered.Count + 1}. {customer}: 2 tea for 9.00");

        // As a client does while nodes fail: it asks again, under an id that lets the call take effect once.
        Task CallAsync(string method, string arguments) => UntilAsync(
            async () =>
            {
                var path = $"/mesh/v1/services/cart/{Uri.EscapeDataString(customer)}/{method}";
                using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(through.Gateway, path));
                request.Content = new StringContent(arguments);
                request.Headers.Add("Mesh-Request-Id", $"{method}-{_ordered.Count}");
                using var answer = await http.SendAsync(request);
                CheckFailedException.ThrowUnless(
                    (int)answer.StatusCode is 200 or 503 or 504, $"{path}: {await answer.Content.ReadAsStringAsync()}");
                return answer.IsSuccessStatusCode;
            },
            $"{method} of {customer} is not answered");
    }

    /// <summary>Returns the node that has the topic's key, when all nodes name the same one.</summary>
    private async Task<RealNode> OwnerAsync()
    {
        string?[] named = [];
        await UntilAsync(
            async () =>
            {
                var routes = await Task.WhenAll(cluster.Nodes.Select(node => GetAsync(node, "routes/mesh-topics/orders%2Fshop")));
                named = [.. routes.Select(route => route.GetProperty("owner").GetString()).Distinct()];
                return named.Length == 1;
            },
            "the nodes don't agree on the topic's key");
        return cluster.Nodes.Single(node => node.Name == named[0]);
    }

    private async Task<int> CountedAsync(RealNode node) =>
        (await GetAsync(node, "services/sales/shop/show")).GetProperty("orders").GetInt32();

    private async Task<JsonElement> GetAsync(RealNode node, string path)
    {
        using var answer = await http.GetAsync(new Uri(node.Gateway, $"/mesh/v1/{path}"));
        CheckFailedException.ThrowUnless(answer.IsSuccessStatusCode, $"{path}: {await answer.Content.ReadAsStringAsync()}");
        return await answer.Content.ReadFromJsonAsync<JsonElement>();
    }

    private static async Task UntilAsync(Func<Task<bool>> holds, string otherwise)
    {
        var waited = Stopwatch.StartNew();
        while (!await holds())
        {
            CheckFailedException.ThrowUnless(waited.Elapsed < Patience, otherwise);
            await Task.Delay(Pause);
        }
    }
}
