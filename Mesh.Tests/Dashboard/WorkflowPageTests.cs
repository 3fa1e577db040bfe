using System.Net;
using System.Text.Json;
using Mesh.Tests.Support;
using Mesh.Workflows;

namespace Mesh.Tests.Dashboard;

/// <summary>The pages for workflows, on a real node whose gateway is under a prefix.</summary>
public sealed class WorkflowPageTests(WorkflowPageTests.Node node) : IClassFixture<WorkflowPageTests.Node>
{
    [Fact]
    public async Task OnlyOperatorsAreOfferedThePages()
    {
        Assert.Equal("workflows", (await GetAsync("./")).FindLink("Workflows"));
        Assert.Null((await HtmlPage.GetAsync(node.Reader, "./")).FindLink("Workflows"));
        foreach (var url in new[] { "workflows", GetUrl("any") })
        {
            Assert.Equal("forbidden", (await HtmlPage.GetAsync(node.Reader, url)).ErrorCode);
            Assert.Contains(("reader", $"GET /{url}", "refused"), ReadAudit());
        }
    }

    [Fact]
    public async Task InstancesAreFilteredAndPagedNewestFirst()
    {
        for (var number = 0; number < 51; number++)
        {
            await SampleWorkflow.StartAsync(node.Host, $"list-{number:00}");
        }

        await SampleWorkflow.StartAsync(node.Host, "list-bug", SampleWorkflow.Buggy);

        var first = await GetAsync("workflows?service=delivery&prefix=list-&phase=running");
        var second = await GetAsync(first.FindLink("Next page")!);

        Assert.Equal((50, "list-50"), (first.GetRows("instances").Length, first.GetRows("instances")[0]));
        Assert.Equal(["list-00"], second.GetRows("instances"));
        Assert.Null(second.FindLink("Next page"));
        Assert.Equal("workflows?service=delivery&phase=failed&prefix=list-", second.FindLink("▲ Failed 0"));
        Assert.Equal(["list-bug"], (await GetAsync("workflows?prefix=list-&phase=blocked")).GetRows("instances"));
        Assert.Contains(("ops", "workflows list delivery --phase blocked --prefix list-", "done"), ReadAudit());
    }

    [Fact]
    public async Task ABlockedInstanceShowsItsCauseAndItsSignalsAsText()
    {
        const string Key = "<script>a/../b?c&d";
        await (await SampleWorkflow.StartAsync(node.Host, Key, SampleWorkflow.Buggy)).Pay(new(1));

        var page = await GetAsync((await GetAsync("workflows?phase=blocked")).FindLink(Key)!);

        Mentions.All(page.Text, Key, "Blocked", "workflow-threw", SampleWorkflow.Secret, "pay (1)", "Resume");
        Assert.DoesNotMatch("<script>|<img", page.Html);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync(page.FindLink("Stored state")!)).Status);
    }

    [Fact]
    public async Task InstancePage_WithAnUnreadSignal_NamesItsReceive()
    {
        var delivery = await SampleWorkflow.StartAsync(node.Host, "unread", SampleWorkflow.Forgetful);
        await delivery.Pay(new(1));
        await delivery.Pay(new(2));

        var page = await GetAsync((await GetAsync("workflows?prefix=unread")).FindLink("unread")!);

        Mentions.All(page.Text, "that may be unhandled", "pay in 'deposit'");
        Assert.Contains(">may be unhandled<", page.Html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task OpenOperationsShowTheirErrorsAndLinkToChildren()
    {
        await SampleWorkflow.StartAsync(node.Host, "parent", SampleWorkflow.Troubled);

        var page = await GetAsync(GetUrl("parent"));

        Mentions.All(page.Text, "notify", "next attempt at", SampleWorkflow.Secret);
        Assert.Equal(GetUrl("parent/gift"), page.FindLink("delivery/parent/gift"));
    }

    [Fact]
    public async Task TheHistoryIsPagedAndLongValuesAreShortened()
    {
        await SampleWorkflow.StartAsync(node.Host, "long", new string('茶', 1_000), labels: 50);

        var first = await GetAsync(GetUrl("long"));
        var second = await GetAsync(first.FindLink("Next page")!);

        Mentions.All(first.Text, "50 events", "label 47");
        Assert.Matches("box of 茶+…", first.Text);
        Mentions.All(second.Text, "2 events", "label 48", "label 49");
        Assert.DoesNotContain(new string('茶', 301), first.Text, StringComparison.Ordinal);
        Assert.Null(second.FindLink("Next page"));
    }

    [Theory]
    [InlineData("workflows?service=nothing", 404, "unknown-workflow")]
    [InlineData("workflows?phase=1", 400, "invalid-query")]
    [InlineData("workflows?after=nonsense", 400, "invalid-query")]
    [InlineData("workflows?prefix=%00", 400, "invalid-query")]
    [InlineData("workflows/instance", 400, "invalid-query")]
    [InlineData("workflows/instance?service=nothing&key=a", 404, "unknown-workflow")]
    [InlineData("workflows/instance?service=delivery&key=missing", 404, "not-started")]
    [InlineData("workflows/instance?service=delivery&key=a&after=x", 400, "invalid-query")]
    [InlineData("workflows/instance?service=delivery&key=%00", 400, "invalid-key")]
    [InlineData("workflows/instance?service=delivery&key=LONG", 400, "invalid-key")]
    public async Task AMistakeIsExplained(string url, int status, string code)
    {
        var page = await GetAsync(url.Replace("LONG", new string('k', 2_000), StringComparison.Ordinal));

        Assert.Equal((status, code), ((int)page.Status, page.ErrorCode));
    }

    [Theory]
    [InlineData("cancel", WorkflowPhase.Cancelled, "workflows cancel delivery cancel")]
    [InlineData("terminate", WorkflowPhase.Terminated, "workflows terminate delivery terminate --reason refunded")]
    public async Task AnInstanceEndsOnlyAfterAConfirmation(string verb, WorkflowPhase phase, string command)
    {
        var delivery = await SampleWorkflow.StartAsync(node.Host, verb);

        var (confirmation, other) = (await AskAsync(verb, verb), await AskAsync(verb, verb));
        Mentions.All(confirmation.Text, $"delivery/{verb}?", "cannot undo");
        Assert.Equal(WorkflowPhase.Running, (await delivery.GetStatusAsync()).Phase);

        var results = await Task.WhenAll(ConfirmAsync(confirmation), ConfirmAsync(confirmation));
        Assert.All(results, result => Assert.Equal((HttpStatusCode.OK, results[0].Url), (result.Status, result.Url)));
        Assert.Equal(phase, (await delivery.GetStatusAsync()).Phase);
        Assert.Equal("already-ended", (await ConfirmAsync(other)).ErrorCode);
        Assert.Equal(["begun", "done", "begun", "failed"], ReadAudit().Where(entry => entry.Command == command).Select(entry => entry.Outcome));
        Assert.Equal("already-ended", (await GetAsync(confirmation.Url!)).ErrorCode); // the button Back
    }

    [Fact]
    public async Task Cancel_OfAnInstanceThatHasJustCompleted_FailsButPbmShowsTheStatus()
    {
        var delivery = await SampleWorkflow.StartAsync(node.Host, "late");
        var confirmation = await AskAsync("cancel", "late");
        await delivery.Pay(new(1));
        await delivery.GetResultAsync();

        var result = await ConfirmAsync(confirmation);

        Assert.Equal((HttpStatusCode.Conflict, "already-ended"), (result.Status, result.ErrorCode));
        Assert.Contains(("ops", "workflows cancel delivery late", "failed"), ReadAudit());
        Mentions.All(await node.Host.GetPbmOutputAsync("workflows", "cancel", "delivery", "late"), "Completed");
    }

    [Fact]
    public async Task Terminate_AfterTheKeyWasStartedAgain_LeavesTheNewRun()
    {
        await SampleWorkflow.StartAsync(node.Host, "again");
        var confirmation = await AskAsync("terminate", "again");
        await node.Host.GetPbmOutputAsync("workflows", "terminate", "delivery", "again");
        await node.Host.GetPbmOutputAsync("workflows", "delete", "delivery", "again");
        var delivery = await SampleWorkflow.StartAsync(node.Host, "again");

        Assert.Equal("changed", (await ConfirmAsync(confirmation)).ErrorCode);
        Assert.Equal(WorkflowPhase.Running, (await delivery.GetStatusAsync()).Phase);
    }

    [Fact]
    public async Task Cancel_OfAnInstanceThatKeepsWaiting_ShowsInBothLists()
    {
        await SampleWorkflow.StartAsync(node.Host, "patient", SampleWorkflow.Patient);

        await ConfirmAsync(await AskAsync("cancel", "patient"));

        Mentions.All((await GetAsync("workflows?prefix=patient")).Text, "Cancellation requested");
        var list = await GetAsync("background/list?kind=workflow&name=delivery&state=waiting&key=patient");
        Assert.Contains(list.Select(".progress dd"), fact => fact.TextContent == "Cancellation requested");
    }

    [Fact]
    public async Task ResumeNeedsNoConfirmation()
    {
        await SampleWorkflow.StartAsync(node.Host, "resume", SampleWorkflow.Buggy);

        Mentions.All((await (await GetAsync(GetUrl("resume"))).PressAsync(node.Operator, "Resume")).Text, "Resumed the instance.");
        Assert.Contains(("ops", "workflows resume delivery resume", "done"), ReadAudit());
    }

    [Fact]
    public async Task AnActionNeedsAnOperatorAndAValidForm()
    {
        var delivery = await SampleWorkflow.StartAsync(node.Host, "guarded");

        Assert.Equal("forbidden", (await PostAsync(node.Reader, "terminate", "guarded")).ErrorCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await PostAsync(node.Operator, "terminate", "guarded", formToken: "expired")).Status);
        Assert.Equal("invalid-query", (await PostAsync(node.Operator, "delete", "guarded")).ErrorCode);
        Assert.Equal("not-started", (await PostAsync(node.Operator, "cancel", "missing")).ErrorCode);
        Assert.Equal("changed", (await PostAsync(node.Operator, "terminate", "guarded")).ErrorCode); // without a confirmation

        Assert.Equal(WorkflowPhase.Running, (await delivery.GetStatusAsync()).Phase);
        Assert.Contains(("reader", $"POST /{GetActionUrl("terminate", "guarded")}", "refused"), ReadAudit());
    }

    [Fact]
    public async Task WithoutTokensThePageSaysHowToChangeAnInstance()
    {
        await using var host = await SampleWorkflow.StartHostAsync();
        await SampleWorkflow.StartAsync(host, "local");

        var page = await HtmlPage.GetAsync(host.CreateBrowser(), GetUrl("local"));

        Mentions.All(page.Text, "Running", "mesh.operator", "pbm workflows");
        Assert.DoesNotContain("workflows/action", page.Html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ANodeWithoutWorkflowsSaysSo()
    {
        await using var host = await StoredStateHost.StartAsync();
        var browser = host.CreateBrowser();

        Assert.Null((await HtmlPage.GetAsync(browser, "./")).FindLink("Workflows"));
        Assert.Equal("no-workflows", (await HtmlPage.GetAsync(browser, "workflows")).ErrorCode);
        Assert.Equal("no-workflows", (await HtmlPage.GetAsync(browser, GetUrl("any"))).ErrorCode);
    }

    private static string GetUrl(string key) => $"workflows/instance?service=delivery&key={Uri.EscapeDataString(key)}";

    private static string GetActionUrl(string verb, string key) => $"workflows/action?service=delivery&key={key}&verb={verb}";

    private static Task<HtmlPage> PostAsync(HttpClient browser, string verb, string key, string? formToken = null) =>
        BackgroundPageTests.PostAsync(browser, GetActionUrl(verb, key), formToken, []);

    private Task<HtmlPage> AskAsync(string verb, string key) => GetAsync(GetActionUrl(verb, key));

    private Task<HtmlPage> ConfirmAsync(HtmlPage confirmation) =>
        confirmation.PressAsync(node.Operator, confirmation.Select("button.danger")[0].TextContent, ("reason", "refunded"));

    private Task<HtmlPage> GetAsync(string url) => HtmlPage.GetAsync(node.Operator, url);

    private (string? Token, string? Command, string? Outcome)[] ReadAudit() => [.. File.ReadLines(node.Host.AuditFile)
        .Select(line => JsonSerializer.Deserialize<Mesh.Administration.AuditEntry>(line, JsonSerializerOptions.Web)!)
        .Select(entry => (entry.Token, entry.Command, entry.Outcome))];

    /// <summary>The node with the sample workflow, and two users who have signed in.</summary>
    public sealed class Node : IAsyncLifetime
    {
        internal StoredStateHost Host { get; private set; } = null!;

        internal HttpClient Operator { get; private set; } = null!;

        internal HttpClient Reader { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            Host = await SampleWorkflow.StartHostAsync(DashboardGateway.Tokens);
            (Operator, Reader) = (Host.CreateBrowser(), Host.CreateBrowser());
            await StatePageTests.Node.SignInAsync(Operator, DashboardGateway.Operator);
            await StatePageTests.Node.SignInAsync(Reader, DashboardGateway.Reader);
        }

        public async Task DisposeAsync() => await Host.DisposeAsync();
    }
}
