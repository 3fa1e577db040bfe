using System.Net;
using System.Text.Json;
using Mesh.Tests.Support;
using static Mesh.BackgroundState;

namespace Mesh.Tests.Dashboard;

/// <summary>The pages for background work, on a real node whose gateway is under a prefix. Each test has its own keys.</summary>
public sealed class BackgroundPageTests(BackgroundPageTests.Node node) : IClassFixture<BackgroundPageTests.Node>
{
    private const string Mail = "kind=service&name=send-mail";
    private const string Jobs = "kind=workflow&name=ship-order";
    private const string Limit = "kind=limit&name=carrier";

    private SampleWork Work => node.Work;

    [Fact]
    public async Task FirstPage_WithFailedWork_LeadsToItsCauseAsText()
    {
        await Work.ParkAsync(SampleWork.Hostile, $"first/{SampleWork.Hostile}");
        await GetAsync("background"); // shares a new count

        var first = await GetAsync("./");
        var list = await GetAsync($"background/list?{Mail}&state=failed&prefix=first/");

        AssertContains(first.Text, "Some background work has failed");
        Assert.Contains($"background/list?{Mail}&state=failed", WebUtility.HtmlDecode(first.Html), StringComparison.Ordinal);
        AssertContains(list.Text, $"first/{SampleWork.Hostile}", $"IOException: {SampleWork.Hostile}", "The request was not accepted.", "recipient");
        Assert.DoesNotContain("<img", list.Html, StringComparison.Ordinal);
        Assert.Contains(("ops", "background show send-mail failed --prefix first/ --details", "done"), ReadAudit());
    }

    [Fact]
    public async Task Pages_ForAViewer_ShowOnlyNamesAndCounts()
    {
        await Work.ParkAsync(SampleWork.Hostile, "viewer");
        await PostAsync($"background/control?{Limit}", ("verb", "pause"), ("for", "1h"), ("partition", "secret"), ("reason", SampleWork.Hostile));
        var own = await GetAsync("background");

        var (first, overview) = (await HtmlPage.GetAsync(node.Reader, "./"), await HtmlPage.GetAsync(node.Reader, "background"));

        AssertContains(own.Text, "By ops", SampleWork.Hostile);
        Assert.DoesNotContain("<img", own.Html, StringComparison.Ordinal);
        AssertContains(first.Text, "has failed, and some is paused", "send-mail", "partly paused");
        AssertContains(overview.Text, "send-mail", "Partition paused");
        Assert.DoesNotMatch("secret|By ops|background/(list|control|settings)", first.Html + overview.Html);
        foreach (var url in new[] { $"background/list?{Mail}", $"background/settings?{Limit}" })
        {
            Assert.Equal("forbidden", (await HtmlPage.GetAsync(node.Reader, url)).ErrorCode);
            Assert.Contains(("reader", $"GET /{url}", "refused"), ReadAudit());
        }

        AssertContains((await PostAsync($"background/control?{Limit}", ("verb", "resume"), ("partition", "secret"))).Text, "Resumed the partition 'secret'");
    }

    [Theory]
    [InlineData($"background/action?{Mail}&prefix=guarded")]
    [InlineData($"background/control?{Mail}")]
    [InlineData("background/stop")]
    public async Task Change_ByAViewerOrWithoutTheFormToken_IsRefused(string url)
    {
        var key = $"guarded-{url.Length}";
        await Work.ParkAsync("down", key);
        (string, string)[] fields = [("do", "delete all"), ("as-of", "2999-01-01"), ("verb", "pause"), ("for", "1h")];

        Assert.Equal("forbidden", (await PostAsync(node.Reader, url, formToken: null, fields)).ErrorCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await PostAsync(node.Operator, url, "expired", fields)).Status);

        Assert.Contains(("reader", $"POST /{url}", "refused"), ReadAudit());
        Assert.Contains(key, await Work.ListKeysAsync("send-mail", Failed));
        Assert.DoesNotContain(await Work.Background.ListPausesAsync(), pause => pause.Target.Name == "send-mail");
    }

    [Fact]
    public async Task List_WithManyItems_IsPagedGroupedAndFiltered()
    {
        await Work.ParkAsync("timeout after 30 s", SampleWork.CreateKeys("list/", 100, 51));
        await Work.ParkAsync("unknown recipient", "list/other");

        var first = await GetAsync($"background/list?{Mail}&prefix=list/");
        var second = await GetAsync(first.FindLink("Next page")!);
        var group = await GetAsync(first.FindLink("IOException: unknown recipient")!);

        Assert.Equal((50, 2), (first.GetRows("items").Length, second.GetRows("items").Length));
        AssertContains(first.Text, "51 IOException: timeout after # s");
        Assert.StartsWith("list/other", Assert.Single(group.GetRows("items")), StringComparison.Ordinal);
        Assert.Single((await GetAsync($"background/list?{Mail}&prefix=list/&error=UNKNOWN+rec")).GetRows("items"));
        Assert.Single((await GetAsync($"background/list?{Mail}&prefix=list/other&from=2000-01-01")).GetRows("items"));
        AssertContains((await GetAsync($"background/list?{Mail}&prefix=list/&before=2000-01-01T12:00")).Text, "No item matches.");
        AssertContains((await GetAsync($"background/list?{Mail}&prefix=list/&method=other")).Text, "No item matches.");
        Assert.DoesNotContain(ReadAudit(), entry => entry.Command!.Contains("unknown rec", StringComparison.OrdinalIgnoreCase));
    }

    [Fact]
    public async Task Delete_OneSelectedOrAll_ChangesOnlyThoseAfterAConfirmation()
    {
        await Work.StartJobsAsync(Failed, "delete/a b%20", "delete/b", "delete/c", "delete/d", "kept");
        var list = await GetAsync($"background/list?{Jobs}&state=failed&prefix=delete/");
        var picks = list.Select("[name=pick][aria-label$='/b'], [name=pick][aria-label$='/d']").Select(box => ("pick", box.GetAttribute("value")!));
        var one = await list.PressAsync(node.Operator, "Delete instance delete/a b%20");
        var all = await list.PressAsync(node.Operator, "Delete all that match…");

        AssertContains(one.Text, "Delete 1 failed item of ship-order?", "instance delete/a b%20", "cannot undo");
        AssertContains(all.Text, "Delete 4 failed items of ship-order?");
        Assert.Equal(4, (await Work.ListKeysAsync("ship-order", Failed, "delete/")).Length);

        AssertContains((await ConfirmAsync(one, "Delete")).Text, "Deleted 1 failed item");
        await ConfirmAsync(await list.PressAsync(node.Operator, "Delete selected…", [.. picks]), "Delete");
        Assert.Equal(["delete/c"], await Work.ListKeysAsync("ship-order", Failed, "delete/"));
        await ConfirmAsync(all, "Delete");

        Assert.Empty(await Work.ListKeysAsync("ship-order", Failed, "delete/"));
        Assert.Contains("kept", await Work.ListKeysAsync("ship-order", Failed));
        Assert.Equal(["begun", "done"], ListOutcomes("background delete ship-order failed --prefix delete/"));
    }

    [Fact]
    public async Task RetryAndRunNow_AfterARepair_RunTheWork()
    {
        await Work.ParkAsync("down", "again/mail");
        await Work.StartJobsAsync(Retrying, "again/job");
        Work.Repair("again/");

        AssertContains((await GetAsync($"background/list?{Jobs}&state=retrying&prefix=again/")).Text, "Next try", "1 failed", "print-label");
        await ConfirmAsync(await GetAsync($"background/action?{Mail}&prefix=again/&do=retry+all"), "Retry");
        await ConfirmAsync(await GetAsync($"background/action?{Jobs}&state=retrying&prefix=again/&do=run-now+all"), "Run now");

        await Work.WaitUntilDoneAsync("again/mail", "again/job");
    }

    [Fact]
    public async Task Action_ThatTakesLong_ReleasesItsRequestAndCanBeStopped()
    {
        const string Command = "background retry send-mail --prefix slow/ --rate 1";
        await Work.ParkAsync("down", SampleWork.CreateKeys("slow/", 0, 200));

        var progress = await (await GetAsync($"background/action?{Mail}&prefix=slow/&do=retry+all")).PressAsync(node.Operator, "Retry", ("rate", "1"));
        AssertContains(progress.Text, "In progress: retry");
        await progress.PressAsync(node.Operator, "Stop the action");

        AssertContains((await WaitForResultAsync(progress)).Text, "The action was stopped.");
        Assert.Equal(["begun", "unfinished"], ListOutcomes(Command));
    }

    [Fact]
    public async Task PauseAndResume_OfAService_AreStoredAndAudited()
    {
        const string Url = "background/control?kind=service&name=webhooks";

        var paused = await PostAsync(Url, ("verb", "pause"), ("for", "until-resumed"), ("reason", "maintenance"));
        var pause = Assert.Single(await Work.Background.ListPausesAsync(), known => known.Target.Name == "webhooks");
        await PostAsync(Url, ("verb", "resume"));

        AssertContains(paused.Text, "Paused 'webhooks' until further notice.");
        Assert.Equal(("ops", "maintenance", null), (pause.By, pause.Reason, pause.Until));
        Assert.DoesNotContain(await Work.Background.ListPausesAsync(), known => known.Target.Name == "webhooks");
        Assert.Equal(["begun", "done"], ListOutcomes("background pause webhooks --reason maintenance"));
        Assert.Equal(["begun", "done"], ListOutcomes("background resume webhooks"));
    }

    [Fact]
    public async Task Pause_ExtendedWithoutAReason_KeepsTheReasonAndTrimsThePartition()
    {
        await PostAsync($"background/control?{Limit}", ("verb", "pause"), ("for", "5m"), ("partition", "beta"), ("reason", "an outage"));
        await PostAsync($"background/control?{Limit}", ("verb", "pause"), ("for", "4h"), ("partition", " beta "));

        var pause = Assert.Single(await Work.Background.ListPausesAsync(), known => known.Target.Partition?.Trim() == "beta");
        await Work.Background.ResumeAsync(pause.Target);
        Assert.Equal(("beta", "an outage"), (pause.Target.Partition, pause.Reason));
        Assert.True(pause.Until - pause.Since > TimeSpan.FromHours(3));
    }

    [Fact]
    public async Task DeleteAll_AfterMoreWorkHasFailed_DeletesOnlyWhatWasConfirmed()
    {
        await Work.ParkAsync("down", "later/1");
        var confirmation = await GetAsync($"background/action?{Mail}&prefix=later/&do=delete+all");
        await Work.ParkAsync("down", "later/2");

        AssertContains((await ConfirmAsync(confirmation, "Delete")).Text, "Deleted 1 failed item");
        Assert.Equal(["later/2"], await Work.ListKeysAsync("send-mail", Failed, "later/"));
    }

    [Fact]
    public async Task DeleteAll_RetryingWorkFailsAgainBeforeTheClick_DeletesItButNoNewWork()
    {
        await Work.StartJobsAsync(Retrying, "flaky/old");
        var confirmation = await GetAsync($"background/action?{Jobs}&state=retrying&prefix=flaky/&do=delete+all");
        var filter = new BackgroundFilter { Name = "ship-order", State = Retrying, KeyPrefix = "flaky/" };
        await Work.Background.ChangeAsync(BackgroundAction.RunNow, filter);
        await Eventually.Async(async () => (await Work.Background.ListAsync(filter)).Items is [{ FailedAttempts: 2 }], () => "no second attempt", Patience);
        await Work.StartJobsAsync(Retrying, "flaky/new");

        AssertContains((await ConfirmAsync(confirmation, "Delete")).Text, "Deleted 1 retrying item");
        Assert.Equal(["flaky/new"], await Work.ListKeysAsync("ship-order", Retrying, "flaky/"));
    }

    [Fact]
    public async Task Delete_AfterTheKeyWasStartedAgain_LeavesTheNewRun()
    {
        await Work.StartJobsAsync(Failed, "rerun");
        var list = await GetAsync($"background/list?{Jobs}&key=rerun");
        var (first, second) = (await list.PressAsync(node.Operator, "Delete instance rerun"), await list.PressAsync(node.Operator, "Delete instance rerun"));
        await ConfirmAsync(first, "Delete");
        await Work.StartJobsAsync(Failed, "rerun");

        Assert.Equal("changed", (await ConfirmAsync(second, "Delete")).ErrorCode);
        Assert.Contains("rerun", await Work.ListKeysAsync("ship-order", Failed));
    }

    [Fact]
    public async Task Retry_SentTwice_ActsOnceAndHasOneResultThatCanBeReloaded()
    {
        await Work.ParkAsync("down", "twice/1");
        var confirmation = await GetAsync($"background/action?{Mail}&prefix=twice/&do=retry+all");

        var results = await Task.WhenAll(confirmation.PressAsync(node.Operator, "Retry"), confirmation.PressAsync(node.Operator, "Retry"));

        Assert.Equal(results[0].Url, results[1].Url);
        AssertContains((await WaitForResultAsync(await GetAsync(results[0].Url!))).Text, "Retried 1 failed item");
        Assert.Equal(["begun", "done"], ListOutcomes("background retry send-mail --prefix twice/"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("0123-1-node1")] // from before a restart
    [InlineData("0123-1-node2")] // from a node that is gone
    public async Task Form_ThatItsNodeCannotVouchFor_ChangesNothing(string id)
    {
        var settings = await GetAsync($"background/settings?{Mail}");

        var result = await settings.PressAsync(node.Operator, "Pause", ("form-id", id), ("for", "1h"));

        Assert.Equal((HttpStatusCode.Conflict, "form-expired"), (result.Status, result.ErrorCode));
        Assert.DoesNotContain(await Work.Background.ListPausesAsync(), pause => pause.Target.Name == "send-mail");
    }

    [Fact]
    public async Task Result_OfANodeThatIsGone_SaysThatTheActionWasInterrupted() =>
        AssertContains((await GetAsync($"background/list?{Mail}&result=0123-1-node2")).Text, "may have been interrupted", "node2");

    [Fact]
    public async Task Drain_OfTheOnlyNode_WarnsAsPbmDoes()
    {
        var page = await (await GetAsync("./")).FollowAsync(node.Operator, "Drain…");

        AssertContains(page.Error!, "No node would remain");
        Assert.Equal("unknown-node", (await GetAsync("drain?node=node9")).ErrorCode);
        Assert.Equal("changed", (await page.PressAsync(node.Operator, "Drain node1", ("confirmed", "another risk"))).ErrorCode);
        Assert.Equal(["begun", "failed"], ListOutcomes("mesh drain node1"));
    }

    [Fact]
    public async Task FirstPage_WithInstancesThatWaitForASignal_HasTheCountsOfBackgroundWork()
    {
        await SampleWorkflow.StartAsync(Work.Host, "signal");
        var overview = await GetAsync("background");

        var row = (await GetAsync("./")).Select(".backlog tr").Single(one => one.TextContent.Contains("delivery", StringComparison.Ordinal));

        Assert.Single(overview.Select("[aria-label='1 waiting in delivery']"));
        Assert.Equal(("1", "0"), (row.QuerySelector("[data-label=Waiting]")!.TextContent, row.QuerySelector("[data-label=Scheduled]")!.TextContent));
    }

    [Fact]
    public async Task FirstPage_WithAnUnknownService_SaysSoAndShowsNoOtherRing()
    {
        var page = await GetAsync("./?service=webhoks");

        AssertContains(page.Error!, "Unknown service", "webhooks");
        Assert.Empty(page.Select("svg.ring"));
    }

    [Fact]
    public async Task Limit_ChangedAndReset_ShowsItsSize()
    {
        await PostAsync($"background/control?{Limit}", ("verb", "change"), ("concurrency", "7"), ("rate", "100"), ("period", "1m"));
        AssertContains((await GetAsync($"background/settings?{Limit}")).Text, "To 7 at a time, 100 in 60 s, by ops");
        await PostAsync($"background/control?{Limit}", ("verb", "reset"));

        Assert.Empty(await Work.Background.ListLimitChangesAsync());
        Assert.Equal(["begun", "done"], ListOutcomes("background limit carrier --concurrency 7 --rate 100/1m"));
    }

    [Fact]
    public async Task WorkflowList_WithJobsInProgress_ShowsTheirStates()
    {
        await Work.StartJobsAsync(Scheduled, "state/later");
        await Work.StartJobsAsync(Retrying, "state/again");
        await Work.StartJobsAsync(Running, "state/now");

        var page = await GetAsync("workflows?service=ship-order&prefix=state/");

        Assert.Matches(@"(?s)state/now\s+◐ Running.*state/again\s+▲ Retrying.*state/later\s+◇ Scheduled", page.Text);
        AssertContains((await GetAsync($"background/list?{Limit}&state=running")).Text, "state/now", "Node node1", "Started");
    }

    [Theory]
    [InlineData("background/list", 400, "invalid-query")]
    [InlineData("background/list?kind=queue&name=send-mail", 400, "invalid-query")]
    [InlineData("background/list?kind=service&name=%00", 400, "invalid-query")]
    [InlineData("background/list?kind=service&name=nothing", 404, "unknown-name")]
    [InlineData($"background/list?{Mail}&state=5", 400, "invalid-query")]
    [InlineData($"background/list?{Mail}&prefix=%00", 400, "invalid-query")]
    [InlineData($"background/list?{Mail}&after=nonsense", 400, "bad-arguments")]
    [InlineData("background/settings?kind=limit&name=nothing", 404, "unknown-name")]
    [InlineData("background/settings?kind=service&name=send-mial", 404, "unknown-name")]
    [InlineData("background/job?service=send-mial&id=a", 404, "unknown-name")]
    [InlineData("background/cancel?service=send-mial&id=a", 404, "unknown-name")]
    [InlineData("state?service=webhoks", 404, "unknown-service")]
    [InlineData("state/key?service=webhoks&key=a", 404, "unknown-service")]
    [InlineData($"background/action?{Mail}&do=delete+selected", 400, "invalid-query")]
    public async Task Page_WithAMistake_ExplainsIt(string url, int status, string code)
    {
        var page = await GetAsync(url);

        Assert.Equal((status, code), ((int)page.Status, page.ErrorCode));
    }

    [Theory]
    [InlineData($"action?{Mail}", "do=delete selected&as-of=2999-01-01")]
    [InlineData($"action?{Mail}", "do=delete&as-of=2999-01-01")]
    [InlineData($"action?{Mail}", "do=delete all")]
    [InlineData($"action?{Mail}", "do=run-now all")]
    [InlineData($"action?{Mail}&from=noon", "do=delete all&as-of=2999-01-01")]
    [InlineData($"action?{Mail}", "do=retry all&rate=0")]
    [InlineData($"control?{Mail}", "verb=pause")]
    [InlineData($"control?{Mail}", "verb=pause&for=366d")]
    [InlineData($"control?{Mail}", "verb=pause&for=1h&partition=a")]
    [InlineData($"control?{Mail}", "verb=reset")]
    [InlineData($"control?{Limit}", "verb=change")]
    [InlineData($"control?{Limit}", "verb=change&concurrency=0")]
    [InlineData($"control?{Limit}", "verb=change&concurrency=many")]
    [InlineData($"control?{Limit}", "verb=change&rate=5&period=soon")]
    public async Task Form_WithAMistake_IsRejected(string url, string fields)
    {
        var page = await PostAsync($"background/{url}", [.. fields.Split('&').Select(field => (field.Split('=')[0], field.Split('=')[1]))]);

        Assert.Equal((HttpStatusCode.BadRequest, "invalid-query"), (page.Status, page.ErrorCode));
    }

    /// <summary>The text of a page has no spaces between some of its elements, so a part can begin within a word.</summary>
    private static void AssertContains(string text, params string[] parts) =>
        Assert.All(parts, part => Assert.Contains(part, text, StringComparison.Ordinal));

    /// <summary>Submits a form with a new ID, and follows its redirect.</summary>
    internal static async Task<HtmlPage> PostAsync(HttpClient browser, string url, string? formToken, (string Name, string Value)[] fields)
    {
        var page = await HtmlPage.GetAsync(browser, "drain?node=node1");
        var id = page.Select("[name=form-id]") is [var field, ..] ? field.GetAttribute("value")! : "";
        return await HtmlPage.PostAsync(
            browser, url, [.. fields, ("form-id", id), ("__RequestVerificationToken", formToken ?? DashboardGateway.TokenIn(page.Html))]);
    }

    private Task<HtmlPage> PostAsync(string url, params (string Name, string Value)[] fields) => PostAsync(node.Operator, url, formToken: null, fields);

    private async Task<HtmlPage> ConfirmAsync(HtmlPage confirmation, string button) =>
        await WaitForResultAsync(await confirmation.PressAsync(node.Operator, button));

    private async Task<HtmlPage> WaitForResultAsync(HtmlPage page)
    {
        await Eventually.Async(
            async () => page.FindLink("Refresh") is not { } url || (page = await GetAsync(url)).FindLink("Refresh") is null, () => page.Text, Patience);
        return page;
    }

    private Task<HtmlPage> GetAsync(string url) => HtmlPage.GetAsync(node.Operator, url);

    private string[] ListOutcomes(string command) => [.. ReadAudit().Where(entry => entry.Command == command).Select(entry => entry.Outcome ?? "")];

    private (string? Token, string? Command, string? Outcome)[] ReadAudit() => [.. File.ReadLines(Work.Host.AuditFile)
        .Select(line => JsonSerializer.Deserialize<Mesh.Administration.AuditEntry>(line, JsonSerializerOptions.Web)!)
        .Select(entry => (entry.Token, entry.Command, entry.Outcome))];

    /// <summary>The node, and two users who have signed in.</summary>
    public sealed class Node : IAsyncLifetime
    {
        internal SampleWork Work { get; private set; } = null!;

        internal HttpClient Operator { get; private set; } = null!;

        internal HttpClient Reader { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            Work = await SampleWork.StartAsync(DashboardGateway.Tokens);
            (Operator, Reader) = (Work.Host.CreateBrowser(), Work.Host.CreateBrowser());
            await StatePageTests.Node.SignInAsync(Operator, DashboardGateway.Operator);
            await StatePageTests.Node.SignInAsync(Reader, DashboardGateway.Reader);

            // Without a first snapshot, the first page has no content.
            await Eventually.Async(async () => (await HtmlPage.GetAsync(Operator, "./")).FindLink("Background work") is not null, () => "no link", Patience);
        }

        public async Task DisposeAsync() => await Work.DisposeAsync();
    }
}
