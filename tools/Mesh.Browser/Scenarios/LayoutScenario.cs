using Mesh.Browser.Samples;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>Every page is readable from a phone to a wide screen, with long names and notes, in both themes.</summary>
internal static class LayoutScenario
{
    private const string Note = "The partner's API has been down since Monday, see https://status.example/incidents/2027-01-08-payment-gateway-timeouts and ask Ben first";
    private const string LongKey = "tenant-0f8fad5b-d9cb-469f-a165-70867728950e/customer-7c9e6679-7425-40de-944b-e07fc1f90ae7/invoice-2027-000017";

    /// <summary>Returns content that leaves its cell or its button, text that has only a few letters on each line, and a page that is too wide.</summary>
    private const string FindFlaws = """
        () => {
          const flaws = document.documentElement.scrollWidth > innerWidth ? [`the page is ${document.documentElement.scrollWidth} wide`] : [];
          for (const element of document.querySelectorAll('main :is(tbody td, tbody th, button, dd, p, h1, h2, .detail)')) {
            const box = element.getBoundingClientRect(), text = element.innerText?.trim().slice(0, 40);
            if (!element.checkVisibility() || !text || !element.clientWidth) continue;
            if (element.scrollWidth > element.clientWidth + 11 || (element.matches('button') && element.scrollHeight > element.clientHeight + 2)) flaws.push(`cut off: ${text}`);
            if (!element.matches('td, th') && text.length > 20 && box.width < 90) flaws.push(`squeezed: ${text}`);
          }
          return flaws;
        }
        """;

    private static readonly int[] Widths = [390, 768, 1024, 1280, 1920];

    private static readonly (string Name, string Url)[] Pages =
    [
        ("first", $"./?service=webhooks&key={LongKey}"),
        ("overview", "background"),
        ("list", $"background/list?kind=service&name=billing&prefix={LongKey}"),
        ("confirmation", $"background/action?kind=service&name=billing&prefix={LongKey}&do=delete+all"),
        ("settings", "background/settings?kind=limit&name=carrier"),
        ("job", $"background/job?id={LongKey}"),
        ("cancel", $"background/cancel?service=billing&id={LongKey}"),
        ("ended", "background/ended"),
        ("keys", "state?service=webhooks"),
        ("key", $"state/key?service=webhooks&key={LongKey}"),
        ("workflows", "workflows?service=delivery"),
        ("instance", $"workflows/instance?service=delivery&key={LongKey}"),
        ("terminate", $"workflows/action?service=delivery&key={LongKey}&verb=terminate"),
        ("limit", "workflows/limit?name=carrier"),
        ("drain", "drain?node=shop-api-7d9f8b6c5d-rep2"),
        ("error", "background/settings?kind=service&name=biling"),
    ];

    internal static async Task RunAsync(BalancedReplicas replicas, IPage page, Report report, string? screenshotFolder)
    {
        await SeedAsync(replicas.Services.GetRequiredService<IMesh>(), replicas.Services.GetRequiredService<IMeshBackground>());
        foreach (var (name, url) in Pages)
        {
            await report.CheckAsync($"readable from 390 to 1,920 px in both themes: {name}", async () =>
            {
                await page.GotoAsync(new Uri(replicas.Dashboard, url).AbsoluteUri);
                await page.Locator("main.wide, #picture").WaitForAsync();
                await page.EvaluateAsync("() => document.querySelectorAll('td details').forEach(details => details.open = true)");
                await CheckAsync(page, screenshotFolder is null ? null : Path.Combine(screenshotFolder, $"layout-{name}"));
                return "";
            });
        }

        await report.CheckAsync("the ring tells replicas with long names apart", async () =>
        {
            await page.GotoAsync(replicas.Dashboard.AbsoluteUri);
            await page.Locator(".ring .label").First.WaitForAsync();
            var labels = string.Join(' ', await page.Locator(".ring .label").AllTextContentsAsync());
            CheckFailedException.ThrowUnless(SampleWork.CreateKeys("-rep", 1, 3).All(labels.Contains), labels);
            return "";
        });
    }

    private static async Task SeedAsync(IMesh cluster, IMeshBackground background)
    {
        const string By = "anna.maria.von.langenfeld@operations.example";
        await cluster.Get<ISampleWebhooks>(LongKey).Post(Note);
        await cluster.Get<IDelivery>(LongKey).StartAsync(new(SampleWorkflow.Troubled));
        await cluster.SendAsync(messages => messages.Job<IBillingJobs>(LongKey).Enqueue(jobs => jobs.Charge()));
        await Waiting.UntilAsync(async () => (await background.FindJobAsync("billing", LongKey))?.State == MeshJobState.Failed);
        await background.PauseAsync(PauseTarget.Schedule(BalancedReplicas.LongSchedule), reason: Note, by: By);
        await background.PauseAsync(PauseTarget.Service("webhooks"), TimeSpan.FromHours(4), Note, By);
        await background.PauseAsync(PauseTarget.LimitPartition("carrier", LongKey), reason: Note, by: By);
    }

    private static async Task CheckAsync(IPage page, string? screenshot)
    {
        var flaws = new List<string>();
        foreach (var scheme in new[] { ColorScheme.Dark, ColorScheme.Light })
        {
            await page.EmulateMediaAsync(new() { ColorScheme = scheme });
            foreach (var width in Widths)
            {
                await page.SetViewportSizeAsync(width, 900);
                flaws.AddRange((await page.EvaluateAsync<string[]>(FindFlaws)).Select(flaw => $"{width} px: {flaw}"));
                if (screenshot is not null && (scheme == ColorScheme.Dark) == (width is 768 or 1280))
                {
                    await page.ScreenshotAsync(new() { Path = $"{screenshot}-{width}.png", FullPage = true });
                }
            }

            await AccessibilityScenario.CheckAccessibilityAsync(page);
        }

        CheckFailedException.ThrowUnless(flaws is [], string.Join('\n', flaws.Distinct()));
    }
}
