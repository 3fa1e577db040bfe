using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Mesh.Gateway.Dashboard.Workflows;
using Mesh.Tests.Dashboard;
using Mesh.Tests.Support;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Workflows;

/// <summary>Views, retried steps and limits in <c>pbm workflows</c> and in the dashboard.</summary>
public sealed class RepairOperatorTests(RepairNode node) : IClassFixture<RepairNode>
{
    [Fact]
    public async Task Limit_WithAHolderAndAWaiter_ShowsBothAndTheCheckpoint()
    {
        var holder = await RepairWorkflow.StartAsync(
            node.Host, "holder", RepairWorkflow.Slow, status => status.Open is [{ Checkpoint: not null }]);
        var waiter = await RepairWorkflow.StartAsync(node.Host, "waiter", RepairWorkflow.Slow, _ => true);
        await Eventually.Async(
            async () => (int)JsonNode.Parse(await RunAsync("limits", "--json"))![0]!["waiterCount"]! == 1, () => "no waiter", Patience);

        Assert.Matches("bench +1 +1 +1 at a time for each partition", await RunAsync("limits"));
        Assert.Matches("(?s)holds +repair +holder +mend +slow.*waits +repair +waiter", await RunAsync("limits", RepairWorkflow.Limit));
        Mentions.All(await RunAsync("show", "repair", "holder"), "View", "\"cents\":100", "checkpoint", "half");
        Mentions.All(await RunAsync("show", "repair", "waiter"), "waiting for the limit 'bench'");
        var page = await GetPageAsync("workflows/instance?service=repair&key=holder");
        Mentions.All(page.Text, "cents", "Checkpoint", "half");
        Assert.DoesNotContain("<half>", page.Html, StringComparison.Ordinal);
        var limit = await GetPageAsync(page.FindLink("Limit bench")!);
        Assert.Equal(("holder", "waiter"), (limit.GetRows("holders").Single(), limit.GetRows("waiters").Single()));
        Assert.Equal("unknown-limit", (await GetPageAsync("workflows/limit?name=other")).ErrorCode);
        await waiter.TerminateAsync();
        await holder.TerminateAsync();
    }

    [Fact]
    public void FormatValue_WithATextDirectionControl_ShowsItEscaped() =>
        Assert.Equal("""["a\u202e",12]""", WorkflowText.FormatValue(JsonElement.Parse("[\"a\u202e\",12]")));

    [Fact]
    public async Task Export_OfAnInstanceWithATimeout_IsReplayedByTheCheck()
    {
        await node.Host.Services.GetRequiredService<IMesh>().Get<IOpenRepair>("exported")
            .StartAsync("vase", new() { Timeout = TimeSpan.FromDays(1) });
        using var export = new StringReader(await node.Host.GetPbmOutputAsync("state", "export", "open-repair"));

        var result = WorkflowCheck.Replay(export, mesh => mesh.AddWorkflow<IOpenRepair, RepairWorkflow>());

        Assert.Equal((1, 0), (result.Replayed, result.Blocked.Count));
    }

    [Fact]
    public async Task List_OfRetriedSteps_ShowsOnlyThoseWithTheirErrorAndView()
    {
        await RepairWorkflow.StartAsync(node.Host, "list-flaky", RepairWorkflow.Flaky, status => status.Open is [{ FailedAttempts: 1 }]);
        await node.Host.Services.GetRequiredService<IMesh>().Get<IRepair>("list-idle").StartAsync("vase");

        var output = await RunAsync("list", "repair", "--retrying", "--prefix", "list-");
        var page = await GetPageAsync((await GetPageAsync("workflows?service=repair&prefix=list-")).FindLink("Retrying a step")!);

        Mentions.All(output, "VIEW", "list-flaky", "item", "mend");
        Assert.DoesNotContain("list-idle", output, StringComparison.Ordinal);
        Assert.Equal(["list-flaky"], page.GetRows("instances"));
    }

    [Fact]
    public async Task Retry_OfAFailedInstance_RunsItsStepAgain_AndDeleteFreesItsKey()
    {
        var repair = await RepairWorkflow.StartAsync(
            node.Host, "failed", RepairWorkflow.Hopeless, status => status.Phase == WorkflowPhase.Failed);

        Mentions.All(await RunAsync("retry", "repair", "failed"), "Running", "mend");
        await Assert.ThrowsAsync<MeshException>(() => repair.GetResultAsync());
        Mentions.All(await RunAsync("delete", "repair", "failed"), "was deleted");

        Assert.Equal(WorkflowPhase.NotStarted, (await repair.GetStatusAsync()).Phase);
    }

    [Fact]
    public async Task RetryAll_AnInstanceFailsAgain_RetriesItOnce()
    {
        var repair = await RepairWorkflow.StartAsync(
            node.Host, "all-1", RepairWorkflow.Hopeless, status => status.Phase == WorkflowPhase.Failed);
        var failedAt = (await repair.GetStatusAsync()).EndedAt;

        Mentions.All(await RunAsync("retry", "repair", "--all", "--prefix", "all-"), "Retried 1 instance of repair.");

        await Assert.ThrowsAsync<MeshException>(() => repair.GetResultAsync());
        Assert.NotEqual(failedAt, (await repair.GetStatusAsync()).EndedAt);
    }

    [Fact]
    public async Task Retry_InTheDashboard_NeedsAConfirmation()
    {
        await using var host = await RepairWorkflow.StartHostAsync(DashboardGateway.Tokens);
        var repair = await RepairWorkflow.StartAsync(host, "page", RepairWorkflow.Hopeless, status => status.Phase == WorkflowPhase.Failed);
        var (browser, failedAt) = (host.CreateBrowser(), (await repair.GetStatusAsync()).EndedAt);
        await StatePageTests.Node.SignInAsync(browser, DashboardGateway.Operator);
        var page = await HtmlPage.GetAsync(browser, "workflows/instance?service=repair&key=page");

        var confirmation = await page.FollowAsync(browser, "Retry…");
        Assert.Equal(failedAt, (await repair.GetStatusAsync()).EndedAt);
        Assert.Equal(HttpStatusCode.OK, (await confirmation.PressAsync(browser, "Retry the instance")).Status);
        Assert.NotEqual(failedAt, (await repair.GetStatusAsync()).EndedAt);
    }

    [Fact]
    public async Task Retry_OfAnInstanceThatHasFailedByItself_IsNotOffered()
    {
        await using var host = await SampleWorkflow.StartHostAsync(DashboardGateway.Tokens);
        await SampleWorkflow.StartAsync(host, "refused", SampleWorkflow.Forbidden);
        var browser = host.CreateBrowser();
        await StatePageTests.Node.SignInAsync(browser, DashboardGateway.Operator);

        var list = await HtmlPage.GetAsync(browser, "background/list?kind=workflow&name=delivery");
        var page = await list.FollowAsync(browser, "refused");

        Assert.Equal("Delete…", Assert.Single(list.Select("td.act button")).TextContent);
        Assert.Null(page.FindLink("Retry…"));
        Mentions.All(page.Text, "cannot be retried");
    }

    private Task<string> RunAsync(params string[] words) => node.Host.GetPbmOutputAsync(["workflows", .. words]);

    private Task<HtmlPage> GetPageAsync(string url) => HtmlPage.GetAsync(node.Host.CreateBrowser(), url);
}
