using Mesh.Browser.Samples;
using Mesh.Browser.Views;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>An operator manages jobs behind round robin over three replicas, with the application's login.</summary>
internal sealed class LoadBalancerScenario(BalancedReplicas replicas, ObservedPage view, string? screenshotFolder)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private IPage Page => view.Page;

    private IMeshBackground Background => replicas.Services.GetRequiredService<IMeshBackground>();

    /// <summary>Runs the checks, and saves screenshots if a folder is given.</summary>
    internal static async Task RunAsync(IBrowser browser, Report report, string? screenshotFolder = null)
    {
        if (!PostgresProcess.IsInstalled)
        {
            Console.WriteLine($"SKIPPED  the dashboard behind a load balancer. {PostgresProcess.NotInstalled}");
            return;
        }

        await using var replicas = new BalancedReplicas(BalancedReplicas.AddBilling);
        await replicas.StartAsync();
        await using var view = await ObservedPage.OpenAsync(browser);
        var scenario = new LoadBalancerScenario(replicas, view, screenshotFolder);
        await report.CheckAsync("round robin: a login with OpenID Connect through TLS leads to a live page", scenario.SignInAsync);
        await report.CheckAsync("round robin: an operator finds yesterday's job without its ID", scenario.FindAsync);
        await report.CheckAsync("round robin: an operator retries a failed job, and sees the result", scenario.RetryAsync);
        await report.CheckAsync("round robin: an operator cancels a running job, and sees the result", scenario.CancelAsync);
        await report.CheckAsync("round robin: an operator stops a long action that another replica runs", scenario.StopAsync);
        await report.CheckAsync("round robin: a changed schedule shows its declared times", scenario.ShowScheduleAsync);
        await report.CheckAsync("without WebSockets, the live page says so, and its links work", scenario.BlockWebSocketsAsync);
    }

    private async Task<string> SignInAsync()
    {
        await Page.GotoAsync(replicas.Dashboard.AbsoluteUri);
        await ClickAsync(AriaRole.Button, "Sign in as Anna");
        for (var load = 0; load < 3; load++)
        {
            await Page.GotoAsync(replicas.Dashboard.AbsoluteUri);
            await Page.Locator("#picture").WaitForAsync();
            await Page.EvaluateAsync("() => { window.seen = new Set(); }");

            // The WebSocket reaches another replica than the page. That replica shows no picture until it has collected its first data.
            await Page.WaitForFunctionAsync("() => window.seen.add(document.getElementById('picture')?.dataset.number).size > 4");
        }

        return await LiveNodesScenario.QuietAsync(view);
    }

    private async Task<string> FindAsync()
    {
        var invoice = await RunAsync(jobs => jobs.SendInvoice(), MeshJobState.Succeeded);
        await replicas.AgeRecordsAsync(TimeSpan.FromHours(23));
        await Task.WhenAll(Enumerable.Range(0, 60).Select(_ => RunAsync(jobs => jobs.SendReceipt(), MeshJobState.Succeeded)));

        await ClickAsync(AriaRole.Link, "Background work");
        await ClickAsync(AriaRole.Link, "ended jobs");
        await ClickAsync(AriaRole.Link, "Next page");
        await Page.GetByText(invoice).WaitForAsync();
        await CheckPageAsync("ended");
        await Page.GetByLabel("Service").FillAsync("billing");
        await Page.GetByLabel("Method").FillAsync("SendInvoice");
        await Page.GetByLabel("Outcome").SelectOptionAsync("succeeded");
        await ClickAsync(AriaRole.Button, "Filter");
        await Page.WaitForURLAsync(url => url.Contains("method=SendInvoice", StringComparison.Ordinal));
        await Page.SetViewportSizeAsync(360, 1000);
        await CheckPageAsync("ended-narrow", width: 360);
        await Page.SetViewportSizeAsync(1440, 1000);
        await Page.Locator("tbody a").ClickAsync(); // fails unless there is exactly one job
        await Page.GetByText("The method has returned.").WaitForAsync();
        await Page.GetByText(invoice).WaitForAsync();
        return await LiveNodesScenario.QuietAsync(view);
    }

    private async Task<string> RetryAsync()
    {
        var charge = await RunAsync(jobs => jobs.Charge(), MeshJobState.Failed);
        replicas.Events.IsBankOpen = true;

        await OpenListAsync("1 failed in billing");
        await Page.Locator("#items tbody").GetByRole(AriaRole.Button, new() { Name = "Retry" }).ClickAsync();
        await ClickAsync(AriaRole.Button, "Retry");
        await Page.GetByText("Retried 1 failed item of billing.").WaitForAsync();
        await CheckPageAsync("retried");
        await WaitForStateAsync(charge, MeshJobState.Succeeded);
        return await DescribeRequestsAsync();
    }

    private async Task<string> CancelAsync()
    {
        var export = await RunAsync(jobs => jobs.Export(CancellationToken.None), MeshJobState.Running);

        await OpenListAsync("1 running in billing");
        await ClickAsync(AriaRole.Link, export);
        await ClickAsync(AriaRole.Link, "Cancel…");
        await ClickAsync(AriaRole.Button, "Cancel the job");
        await Page.GetByText("Canceled the job.", new() { Exact = true }).WaitForAsync();
        await CheckPageAsync("canceled");
        await replicas.Events.ExportCanceled.Task.WaitAsync(Patience);
        await WaitForStateAsync(export, MeshJobState.Canceled);
        return await DescribeRequestsAsync();
    }

    private async Task<string> StopAsync()
    {
        replicas.Events.IsBankOpen = false;
        await Task.WhenAll(Enumerable.Range(0, 60).Select(_ => RunAsync(jobs => jobs.Charge(), MeshJobState.Failed)));
        replicas.Events.IsBankOpen = true;

        await OpenListAsync("60 failed in billing");
        await Page.GetByRole(AriaRole.Button, new() { Name = "Retry all" }).ClickAsync();
        await Page.GetByLabel("Items per second").FillAsync("1");
        await ClickAsync(AriaRole.Button, "Retry");
        await ClickAsync(AriaRole.Button, "Stop the action");
        await Page.GetByText("The action was stopped.").WaitForAsync();
        return await DescribeRequestsAsync();
    }

    private async Task<string> ShowScheduleAsync()
    {
        await Background.ChangeScheduleAsync("yearly-invoices", "30 7 2 1 *", "Europe/Berlin");

        await Page.GotoAsync(new Uri(replicas.Dashboard, "background").AbsoluteUri);
        await Page.GetByText("Declared: 0 6 1 1 * in UTC").WaitForAsync();
        await CheckPageAsync("schedule");
        return await LiveNodesScenario.QuietAsync(view);
    }

    private async Task<string> BlockWebSocketsAsync()
    {
        replicas.BlocksWebSockets = true;

        await Page.GotoAsync(replicas.Dashboard.AbsoluteUri);
        await Page.GetByText("This page needs a WebSocket connection").WaitForAsync();
        if (screenshotFolder is not null)
        {
            await Page.ScreenshotAsync(new() { Path = Path.Combine(screenshotFolder, "balanced-no-websockets.png") });
        }

        await ClickAsync(AriaRole.Link, "Background work");
        await Page.Locator(".totals").WaitForAsync();
        return "";
    }

    private async Task<string> RunAsync(Func<IBillingJobs, Task> call, MeshJobState state)
    {
        var id = await replicas.Services.GetRequiredService<IMesh>().EnqueueAsync(call);
        await WaitForStateAsync(id, state);
        return id;
    }

    private async Task WaitForStateAsync(string id, MeshJobState state)
    {
        using var timeout = new CancellationTokenSource(Patience, TimeProvider.System);
        while ((await Background.FindJobAsync("billing", id, timeout.Token))?.State != state)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, timeout.Token);
        }
    }

    private async Task OpenListAsync(string link)
    {
        await Page.GotoAsync(new Uri(replicas.Dashboard, "background").AbsoluteUri);
        await ClickAsync(AriaRole.Link, link);
    }

    private Task ClickAsync(AriaRole role, string name) => Page.GetByRole(role, new() { Name = name, Exact = true }).ClickAsync();

    private Task CheckPageAsync(string name, int width = 1440) =>
        WorkflowScenario.CheckPageAsync(Page, width, screenshotFolder is null ? null : Path.Combine(screenshotFolder, $"balanced-{name}.png"));

    private async Task<string> DescribeRequestsAsync()
    {
        int[] last = [.. replicas.PageRequests.TakeLast(3).Select(number => number + 1)];
        CheckFailedException.ThrowUnless(last.Distinct().Count() == 3, "the last three pages did not come from three replicas");
        await LiveNodesScenario.QuietAsync(view);
        return $"the last pages came from the replicas {string.Join(", ", last)}";
    }
}
