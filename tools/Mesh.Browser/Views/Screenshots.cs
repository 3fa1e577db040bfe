using Mesh.Browser.Processes;
using Mesh.Browser.Samples;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Mesh.Browser.Views;

/// <summary>Takes the screenshots in <c>docs/images</c> from real nodes.</summary>
internal sealed class Screenshots(IBrowser browser, string folder)
{
    private const string AccessLogLine = "anna - - [01/Jan/2026:00:00:00 +0000] \"GET / HTTP/1.1\" 200 1 \"-\" \"-\"";

    /// <summary>On a busy machine, nodes that have just started are starved for a while.</summary>
    private const float HeadlineTimeoutMilliseconds = 120_000;

    private static readonly TimeSpan PausedTime = TimeSpan.FromSeconds(40);

    /// <summary>Repeats the README's demonstration with three processes: counts a visit, kills the key's owner, and counts another visit.</summary>
    internal async Task TakeFailoverAsync()
    {
        await using var cluster = await RealCluster.StartAsync(_ => NodeProgram.Node);
        var gateway = cluster.Nodes[0].Gateway;
        await using var view = await ObservedPage.OpenAsync(browser, height: 945);
        await view.Page.GotoAsync(new Uri(gateway, "?service=sessions&key=anna").AbsoluteUri);
        await WaitForHeadlineAsync(view.Page, "All 3 nodes are healthy.");
        await VisitAsync(gateway, expectedNode: "node2");
        await cluster.Nodes[1].KillAsync();
        await VisitAsync(gateway, expectedNode: "node3");
        await WaitForHeadlineAsync(view.Page, "node2 is unreachable");
        await SaveAsync(view, "failover.png", isFullPage: false);
    }

    /// <summary>Runs a shop on three replicas, and shows its background work, a failed job and a workflow instance.</summary>
    /// <param name="duration">How long the shop runs first. The chart of jobs covers the last hour.</param>
    internal async Task TakeBackgroundWorkAsync(TimeSpan duration)
    {
        await using var replicas = new BalancedReplicas(ShopServices.AddTo);
        await replicas.StartAsync();
        var customers = new ShopCustomers(replicas.Services.GetRequiredService<IMesh>());
        await customers.OrderAsync(duration);
        await replicas.Services.GetRequiredService<IMeshBackground>()
            .PauseAsync(PauseTarget.Service("webhooks"), TimeSpan.FromHours(1), "The partner's API is down", "anna");
        await customers.OrderAsync(PausedTime);

        await using var view = await ObservedPage.OpenAsync(browser, height: 400);
        await view.Page.GotoAsync(replicas.Dashboard.AbsoluteUri);
        await view.Page.GetByRole(AriaRole.Button, new() { Name = "Sign in as Anna" }).ClickAsync();

        // Orders continue, so that the pages show running work.
        var ordering = customers.OrderAsync(TimeSpan.FromSeconds(20));
        await Task.Delay(TimeSpan.FromSeconds(5));
        await TakeAsync("background", "Jobs per minute", "background-work.png");
        await TakeAsync($"background/job?id={Uri.EscapeDataString(ShopCustomers.FailedJobId)}", "The last attempt has failed", "job.png");
        await TakeAsync($"workflows/instance?service=order&key={customers.ShippedOrder}", "delivery", "workflow-instance.png");
        await ordering;

        async Task TakeAsync(string url, string expectedText, string name)
        {
            await view.Page.GotoAsync(new Uri(replicas.Dashboard, url).AbsoluteUri);
            await view.Page.GetByText(expectedText).First.WaitForAsync();
            await SaveAsync(view, name, isFullPage: true);
        }
    }

    private static async Task VisitAsync(Uri gateway, string expectedNode)
    {
        using var http = new HttpClient();
        using var body = new StringContent(AccessLogLine);
        using var response = await http.PostAsync(new Uri(gateway, "/v1/services/sessions/anna"), body);
        var node = response.EnsureSuccessStatusCode().Headers.GetValues("Mesh-Node").Single();
        if (node != expectedNode)
        {
            throw new InvalidOperationException($"The key anna was answered by {node}, but the README says {expectedNode}.");
        }
    }

    private static Task WaitForHeadlineAsync(IPage page, string text) =>
        page.Locator("h1", new() { HasText = text }).WaitForAsync(new() { Timeout = HeadlineTimeoutMilliseconds });

    private async Task SaveAsync(ObservedPage view, string name, bool isFullPage)
    {
        var path = Path.Combine(folder, name);
        await view.Page.ScreenshotAsync(new() { Path = path, FullPage = isFullPage });
        Console.WriteLine($"{path}{string.Concat(view.Errors.Select(error => $"\n  {error}"))}");
    }
}
