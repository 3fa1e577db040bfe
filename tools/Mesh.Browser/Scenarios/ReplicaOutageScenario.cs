using Mesh.Browser.Samples;
using Mesh.Browser.Views;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>What the dashboard of three replicas says while a port is blocked, and while the database is silent or stopped.</summary>
internal static class ReplicaOutageScenario
{
    internal static async Task RunAsync(IBrowser browser, Report report)
    {
        if (!PostgresProcess.IsInstalled)
        {
            Console.WriteLine($"SKIPPED  the outages of replicas. {PostgresProcess.NotInstalled}");
            return;
        }

        await using var replicas = new BalancedReplicas(BalancedReplicas.AddEverything);
        await replicas.StartAsync();
        replicas.PinnedUrl = replicas.FirstUrl;
        var state = replicas.Services.GetRequiredService<IMeshState>();
        await Waiting.UntilAsync(() => Task.FromResult(state.View.Services["webhooks"].Ring.Members.Length == 3));
        var key = SampleWork.CreateKeys("key-", 1, 100).First(candidate => state.Explain("webhooks", candidate)!.Owner == "replica-3");
        await using var view = await ObservedPage.OpenAsync(browser);
        await view.Page.GotoAsync(new Uri(replicas.Dashboard, $"?service=webhooks&key={key}").AbsoluteUri);
        await view.Page.GetByText("Sign in as Anna").ClickAsync();
        await view.Page.Locator("#picture").WaitForAsync();
        var agreement = new Agreement(view.Page, IsAnsweredAsync);

        await report.CheckAsync("page and request agree: healthy replicas", () => agreement.CheckAsync("All 3 replicas are healthy.", null));
        replicas.LastDataPort.IsSilent = true;
        await report.CheckAsync("page and request agree: a blocked data port", () => agreement.CheckAsync("data port", null));
        replicas.LastDataPort.IsSilent = false;
        await report.CheckAsync("page and request agree: the port is open again", () => agreement.CheckAsync("All 3 replicas are healthy.", null));
        replicas.Database.IsSilent = true;
        await report.CheckAsync("page and request agree: a silent database", () => agreement.CheckAsync("cannot write to the database", "database"));
        await report.CheckAsync("with a silent database, the pages for operators end with an error", () => OpenOperatorPagesAsync(view.Page.Context, replicas.Dashboard));
        replicas.Database.IsSilent = false;
        await report.CheckAsync("page and request agree: the database answers again", () => agreement.CheckAsync("All 3 replicas are healthy.", null));
        var confirmation = await ConfirmDeletionAsync(replicas, view.Page.Context);
        await replicas.StopDatabaseAsync();
        await report.CheckAsync("page and request agree: a stopped database", () => agreement.CheckAsync("cannot write to the database", "database"));
        await report.CheckAsync("with a stopped database, the pages for operators end with an error", () => OpenOperatorPagesAsync(view.Page.Context, replicas.Dashboard));
        await report.CheckAsync("with a stopped database, a deletion is audited as unfinished", async () =>
        {
            await confirmation.GetByRole(AriaRole.Button, new() { Name = "Delete" }).ClickAsync();
            var outcome = "";
            await Waiting.UntilAsync(() => Task.FromResult((outcome = replicas.ReadAudit()
                .LastOrDefault(entry => entry.Command?.StartsWith("background delete", StringComparison.Ordinal) == true)?.Outcome) is not (null or "begun")));
            CheckFailedException.ThrowUnless(outcome == "unfinished", $"the outcome is {outcome}");
            return "";
        });

        async Task<bool> IsAnsweredAsync()
        {
            try
            {
                await replicas.Services.GetRequiredService<IMesh>().Get<ISampleWebhooks>(key).Post($"{Guid.NewGuid()}");
                return true;
            }
            catch (MeshException)
            {
                return false;
            }
        }
    }

    private static async Task<IPage> ConfirmDeletionAsync(BalancedReplicas replicas, IBrowserContext context)
    {
        await replicas.Services.GetRequiredService<IMesh>()
            .SendAsync(messages => messages.Job<IBillingJobs>("late").EnqueueAfter(TimeSpan.FromDays(1), jobs => jobs.SendInvoice()));
        var page = await context.NewPageAsync();
        await page.GotoAsync(new Uri(replicas.Dashboard, "background/action?kind=service&name=billing&state=scheduled&do=delete+all").AbsoluteUri);
        return page;
    }

    private static async Task<string> OpenOperatorPagesAsync(IBrowserContext context, Uri dashboard)
    {
        string[] urls = ["background", "background/list?kind=service&name=billing", "background/ended", "background/job?id=a", "workflows", "state"];
        foreach (var response in await Task.WhenAll(urls.Select(url => context.APIRequest.GetAsync(new Uri(dashboard, url).AbsoluteUri))))
        {
            var hasError = (await response.TextAsync()).Contains("role=\"alert\"", StringComparison.Ordinal);
            CheckFailedException.ThrowUnless(response.Status == 503 && hasError, $"{response.Url} has the status {response.Status}");
        }

        return "";
    }
}
