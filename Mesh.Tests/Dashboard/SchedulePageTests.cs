using System.Net;
using System.Text;
using System.Text.Json;
using Mesh.Administration;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Dashboard;

/// <summary>Schedules in the dashboard and in the HTTP API.</summary>
public sealed class SchedulePageTests
{
    private const string Url = "background/control?kind=schedule&name=yearly";

    [Fact]
    public async Task Schedule_OnThePage_IsPausedAndTriggeredOnlyByAnOperator()
    {
        // No node offers the target, so a run stays queued.
        await using var host = await StoredStateHost.StartAsync(
            DashboardGateway.Tokens,
            _ => { },
            mesh => mesh.AddSchedule<ISampleWebhooks>("yearly", "7 7 7 29 2 *", "Europe/Berlin", hooks => hooks.Post("report")));
        var (ops, reader) = (host.CreateBrowser(), host.CreateBrowser());
        await StatePageTests.Node.SignInAsync(ops, DashboardGateway.Operator);
        await StatePageTests.Node.SignInAsync(reader, DashboardGateway.Reader);

        var refused = await PostAsync(reader, ("verb", "trigger"));
        var overview = await HtmlPage.GetAsync(ops, "background");
        var doubleClick = await Task.WhenAll(overview.PressAsync(ops, "Start one run now"), overview.PressAsync(ops, "Start one run now"));
        var triggered = doubleClick[0];
        var overlapping = await PostAsync(ops, ("verb", "trigger"));
        var paused = await PostAsync(ops, ("verb", "pause"), ("for", "until-resumed"), ("reason", "audit"));
        var first = "";
        await Eventually.Async( // the first page waits only briefly for the next count
            async () => (first = (await HtmlPage.GetAsync(reader, "./")).Text).Contains("yearly", StringComparison.Ordinal), () => first, Patience);
        var resumed = await PostAsync(ops, ("verb", "resume"));

        Assert.Equal("forbidden", refused.ErrorCode);
        Assert.Equal(triggered.Url, doubleClick[1].Url);
        Mentions.All(triggered.Text, "Triggered the schedule 'yearly'", "webhooks.post", "7 7 7 29 2 *", "Europe/Berlin", "06:07:07", "queued");
        Assert.Contains("background/job?service=webhooks&id=yearly", WebUtility.HtmlDecode(triggered.Html), StringComparison.Ordinal);
        Assert.Equal((HttpStatusCode.Conflict, "still-running"), (overlapping.Status, overlapping.ErrorCode));
        Mentions.All(paused.Text, "Paused the schedule 'yearly'", "UTC: audit", "Resume");
        Assert.Contains("Some background work is paused", first, StringComparison.Ordinal);
        Mentions.All(resumed.Text, "Resumed the schedule 'yearly'");
        Assert.Equal(HttpStatusCode.BadRequest, (await PostAsync(ops, ("verb", "reset"))).Status);
        var audit = File.ReadLines(host.AuditFile)
            .Select(line => JsonSerializer.Deserialize<AuditEntry>(line, JsonSerializerOptions.Web)!)
            .Where(entry => entry.Command?.Contains("yearly", StringComparison.Ordinal) == true && entry.Outcome != "begun")
            .Select(entry => $"{entry.Token}: {entry.Command}: {entry.Outcome}");
        Assert.Equal(
            [
                $"reader: POST /{Url}: refused", "ops: background trigger yearly: done", "ops: background trigger yearly: failed",
                "ops: background pause --schedule yearly --reason audit: done", "ops: background resume --schedule yearly: done",
            ],
            audit);
    }

    [Fact]
    public async Task Schedule_ChangedAtRunTime_ShowsBothExpressions()
    {
        await using var host = await StoredStateHost.StartAsync(
            addServices: mesh => mesh.AddSchedule<ISampleWebhooks>("yearly", "7 7 7 29 2 *", "UTC", hooks => hooks.Post("report")));

        await host.Services.GetRequiredService<IMeshBackground>().ChangeScheduleAsync("yearly", "8 8 8 29 2 *", "Asia/Tokyo");
        var page = await HtmlPage.GetAsync(host.CreateBrowser(), "background");

        Assert.Contains("8 8 8 29 2 * Asia/Tokyo", page.Text, StringComparison.Ordinal);
        Assert.Contains("Declared: 7 7 7 29 2 * in UTC", page.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ServiceOfSchedules_OverHttp_IsNotReachable()
    {
        await using var host = await StoredStateHost.StartAsync(
            addServices: mesh => mesh.AddSchedule<ISampleWebhooks>("yearly", "7 7 7 29 2 *", "UTC", hooks => hooks.Post("report")));
        var browser = host.CreateBrowser();

        foreach (var method in new[] { "$declare", "$change", "$wake", "$trigger", "$status", "trigger" })
        {
            using var arguments = new StringContent("""{"value":"{}"}""", Encoding.UTF8, "application/json");
            using var answer = await browser.PostAsync($"v1/services/mesh-schedules/yearly/{method}", arguments);
            Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
        }

        Assert.DoesNotContain("mesh-schedules", await browser.GetStringAsync("openapi/v1.json"), StringComparison.Ordinal);
    }

    private static Task<HtmlPage> PostAsync(HttpClient browser, params (string Name, string Value)[] fields) =>
        BackgroundPageTests.PostAsync(browser, Url, formToken: null, fields);
}
