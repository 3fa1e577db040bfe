using System.Net;
using System.Text.Json;
using Mesh.Administration;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Dashboard;

/// <summary>The page of a job, on a real node. Each test has its own IDs.</summary>
public sealed class JobPageTests(JobPageTests.Node node) : IClassFixture<JobPageTests.Node>
{
    [MeshService("exports")]
    public interface IExports
    {
        Task Export(string text, bool fails);

        Task Hang(string text, CancellationToken cancellationToken);
    }

    [MeshService("reports")]
    public interface IReports
    {
        Task SendTipsAsync();
    }

    private IMeshBackground Background => node.Host.Services.GetRequiredService<IMeshBackground>();

    private IMesh Cluster => node.Host.Services.GetRequiredService<IMesh>();

    [Fact]
    public async Task Search_ForASucceededJob_ShowsItsRecordWithoutArguments()
    {
        await Cluster.SendAsync(messages => messages.Job<IExports>("done/17").Enqueue(exports => exports.Export("secret", false)));

        var page = await WaitForAsync("background/job?id=+done/17+", "Succeeded");

        AssertContains(page.Text, "exports.export", "Attempts 1", "Duration");
        Assert.DoesNotMatch("secret|background/cancel", page.Html);
        await WaitForAsync("background", "In the last hour, 1 succeeded");
    }

    [Fact]
    public async Task List_WithAFailedJob_LeadsOnlyAnOperatorToItsErrorAsText()
    {
        const string Id = SampleWork.Hostile;
        await Cluster.SendAsync(messages => messages.Job<IExports>(Id).Enqueue(exports => exports.Export(Id, true)));

        var url = (await WaitForAsync("background/list?kind=service&name=exports", "Job · export")).FindLink(Id)!;
        var page = await HtmlPage.GetAsync(node.Operator, url);

        AssertContains(page.Text, "Failed", $"IOException: {Id}", "Arguments");
        Assert.DoesNotContain("<img", page.Html, StringComparison.Ordinal);
        Assert.Equal("forbidden", (await HtmlPage.GetAsync(node.Reader, url)).ErrorCode);
    }

    [Fact]
    public async Task Cancel_OfARunningJob_NeedsAnOperatorsConfirmationAndSignalsTheToken()
    {
        const string Url = "background/cancel?service=exports&id=hung";
        (string, string)[] confirmed = [("confirmed", "yes")];
        await Cluster.SendAsync(messages => messages.Job<IExports>("hung").Enqueue(exports => exports.Hang("all rows", CancellationToken.None)));
        await node.Hang.Started.Task.WaitAsync(Patience);
        AssertContains((await WaitForAsync("background/list?kind=service&name=exports&state=running", "Node node1")).Text, "all rows");

        Assert.Equal("forbidden", (await BackgroundPageTests.PostAsync(node.Reader, Url, null, confirmed)).ErrorCode);
        Assert.Equal(HttpStatusCode.BadRequest, (await BackgroundPageTests.PostAsync(node.Operator, Url, "expired", confirmed)).Status);
        var confirmation = await (await WaitForAsync("background/job?id=hung", "Running")).FollowAsync(node.Operator, "Cancel…");
        var other = await HtmlPage.GetAsync(node.Operator, Url);
        AssertContains(confirmation.Text, "Cancel this job?", "exports.hang");

        AssertContains((await confirmation.PressAsync(node.Operator, "Cancel the job")).Text, "Canceled the job.");
        await node.Hang.Signaled.Task.WaitAsync(Patience);
        AssertContains((await WaitForAsync("background/job?id=hung", "has ended")).Text, "has canceled the job");
        AssertContains((await confirmation.PressAsync(node.Operator, "Cancel the job")).Text, "Canceled the job.");
        Assert.Equal("already-ended", (await other.PressAsync(node.Operator, "Cancel the job")).ErrorCode);
        Assert.Equal(
            ["begun", "done", "begun", "failed"],
            File.ReadLines(node.Host.AuditFile).Select(line => JsonSerializer.Deserialize<AuditEntry>(line, JsonSerializerOptions.Web)!)
                .Where(entry => entry is { Token: "ops", Command: "background cancel exports hung" })
                .Select(entry => entry.Outcome));
    }

    [Fact]
    public async Task Cancel_AfterANewJobHasTakenTheId_LeavesTheNewJob()
    {
        await DelayAsync("sync/1", "first");
        var confirmation = await HtmlPage.GetAsync(node.Operator, "background/cancel?service=exports&id=sync/1");
        await Background.CancelJobAsync("exports", "sync/1");
        await DelayAsync("sync/1", "second");

        var result = await confirmation.PressAsync(node.Operator, "Cancel the job");

        Assert.Equal((HttpStatusCode.Conflict, "changed"), (result.Status, result.ErrorCode));
        Assert.Equal(MeshJobState.Scheduled, (await Background.FindJobAsync("exports", "sync/1"))!.State);
    }

    [Fact]
    public async Task RetryLink_OfAFailedJob_ListsAndNamesOnlyThatJob()
    {
        await Cluster.SendAsync(messages =>
            Array.ForEach(["order-1", "order-10"], id => messages.Job<IExports>(id).Enqueue(exports => exports.Export("down", true))));
        await WaitForAsync("background/job?id=order-10", "The last attempt has failed");

        var list = await (await WaitForAsync("background/job?id=order-1", "The last attempt has failed")).FollowAsync(node.Operator, "Retry in the list of failed work");

        Assert.StartsWith("order-1 ", Assert.Single(list.GetRows("items")), StringComparison.Ordinal);
        AssertContains((await list.PressAsync(node.Operator, "Retry all that match…")).Text, "Retry 1 failed item");
        Assert.Equal("job order-1", Assert.Single((await list.PressAsync(node.Operator, "Delete job order-1")).Select(".chosen-items b")).TextContent);
    }

    [Theory]
    [InlineData("quote", "argument=say+%22hi%22")]
    [InlineData("emoji", "argument=%F0%9F%8E%89")]
    [InlineData("created", "from=2000-01-01+12:00:00+UTC")]
    [InlineData("method", "method=Export+")]
    public async Task List_OfDelayedJobs_FindsThemByTheirFilter(string id, string filter)
    {
        await DelayAsync(id, "say \"hi\" 🎉");

        var list = await HtmlPage.GetAsync(node.Operator, $"background/list?kind=service&name=exports&state=scheduled&key={id}&{filter}");

        Assert.Single(list.GetRows("items"));
    }

    [Fact]
    public async Task List_RightAfterNewJobs_CountsThem()
    {
        const string Url = "background/list?kind=service&name=reports&state=queued";
        await Background.PauseAsync(PauseTarget.Service("reports"));
        await HtmlPage.GetAsync(node.Operator, "background"); // shares a count
        await Cluster.SendAsync(messages => Array.ForEach(new int[60], _ => messages.Enqueue<IReports>(reports => reports.SendTipsAsync())));

        var (queued, failed) = (await HtmlPage.GetAsync(node.Operator, Url), await HtmlPage.GetAsync(node.Operator, Url.Replace("queued", "failed", StringComparison.Ordinal)));

        Assert.Equal(50, queued.GetRows("items").Length);
        Assert.All([queued, failed], page => Assert.NotNull(page.FindLink("○ Queued 60")));
    }

    [Theory]
    [InlineData("case", "service=Reports+")]
    [InlineData("name", "method=SendTipsAsync")]
    [InlineData("both", "service=reports&method=+sendtipsasync+&before=2999-01-01+12:00:00+UTC")]
    public async Task EndedJobs_FilteredAsAUserWouldType_AreFound(string id, string filter)
    {
        await Cluster.SendAsync(messages => messages.Job<IReports>(id).EnqueueAfter(TimeSpan.FromDays(1), reports => reports.SendTipsAsync()));
        await Background.CancelJobAsync("reports", id);

        Assert.Contains(id, (await HtmlPage.GetAsync(node.Operator, $"background/ended?{filter}")).GetRows("ended jobs"));
    }

    [Fact]
    public async Task Search_ForAnIdOfTwoServices_ListsBothJobs()
    {
        await Cluster.SendAsync(messages =>
        {
            messages.Job<IExports>("twice").EnqueueAfter(TimeSpan.FromDays(1), exports => exports.Export("later", false));
            messages.Job<ISampleWebhooks>("twice").EnqueueAfter(TimeSpan.FromDays(1), hooks => hooks.Post("later"));
        });

        var page = await HtmlPage.GetAsync(node.Operator, "background/job?id=twice");

        Assert.Equal("background/job?service=exports&id=twice", page.FindLink("exports.export"));
        Assert.Equal("background/job?service=webhooks&id=twice", page.FindLink("webhooks.post"));
    }

    [Fact]
    public async Task EndedJobs_FilteredByOutcome_LeadOnlyAnOperatorToTheJobAndShowItsIdAsText()
    {
        const string Id = $"ended {SampleWork.Hostile}";
        await Cluster.SendAsync(messages => messages.Job<ISampleWebhooks>(Id).EnqueueAfter(TimeSpan.FromDays(1), hooks => hooks.Post("later")));
        await node.Host.Services.GetRequiredService<IMeshBackground>().CancelJobAsync("webhooks", Id);
        var url = (await HtmlPage.GetAsync(node.Operator, "background")).FindLink("ended jobs");

        var page = await HtmlPage.GetAsync(node.Operator, $"{url}?service=webhooks&method=Post&outcome=canceled&before=");

        Assert.Equal([Id], page.GetRows("ended jobs"));
        Assert.DoesNotContain("<img", page.Html, StringComparison.Ordinal);
        AssertContains((await HtmlPage.GetAsync(node.Operator, page.FindLink(Id)!)).Text, "webhooks.post", "Canceled");
        Assert.Equal("forbidden", (await HtmlPage.GetAsync(node.Reader, url!)).ErrorCode);
    }

    [Theory]
    [InlineData("outcome=failed", 400, "succeeded, canceled, discarded")]
    [InlineData("method=a%00", 400, "null character")]
    [InlineData("before=yesterday", 400, "must have the form")]
    [InlineData("after=9000000000000000000/a/b", 400, "position of the page")]
    [InlineData("after=0/a/b", 200, "No job matches")]
    [InlineData("before=9999-12-31T23:59&service=%3Cimg%3E", 404, "named '<img>'. The names are: exports, reports, webhooks.")]
    [InlineData("service=exports&method=Import", 404, "Unknown method 'Import'. The methods are: export, hang.")]
    public async Task EndedJobs_UnusualFilter_IsExplained(string query, int status, string text)
    {
        var page = await HtmlPage.GetAsync(node.Operator, $"background/ended?{query}");

        Assert.Equal(status, (int)page.Status);
        AssertContains(page.Text, text);
    }

    [Theory]
    [InlineData("id=nothing", 404, "its record has expired")]
    [InlineData("id=+", 400, "must not be blank")]
    [InlineData("id=a%00", 400, "null character")]
    [InlineData("service=%00&id=a", 400, "service is invalid")]
    public async Task Search_ForAnUnknownOrInvalidId_ExplainsIt(string query, int status, string text)
    {
        var page = await HtmlPage.GetAsync(node.Operator, $"background/job?{query}");

        Assert.Equal(status, (int)page.Status);
        AssertContains(page.Text, text);
    }

    private static void AssertContains(string text, params string[] parts) =>
        Assert.All(parts, part => Assert.Contains(part, text, StringComparison.Ordinal));

    private async Task DelayAsync(string id, string text)
    {
        await Cluster.SendAsync(messages => messages.Job<IExports>(id).EnqueueAfter(TimeSpan.FromDays(1), exports => exports.Export(text, false)));
        await WaitForAsync($"background/job?service=exports&id={id}", "The job is due later");
    }

    private async Task<HtmlPage> WaitForAsync(string url, string text)
    {
        HtmlPage page = null!;
        await Eventually.Async(
            async () => (page = await HtmlPage.GetAsync(node.Operator, url)).Text.Contains(text, StringComparison.Ordinal), () => page.Text, Patience);
        return page;
    }

    /// <summary>The node, and two users who have signed in.</summary>
    public sealed class Node : IAsyncLifetime
    {
        internal HangEvents Hang { get; } = new();

        internal StoredStateHost Host { get; private set; } = null!;

        internal HttpClient Operator { get; private set; } = null!;

        internal HttpClient Reader { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            Host = await StoredStateHost.StartAsync(
                DashboardGateway.Tokens,
                services => services.AddSingleton(Hang),
                mesh => mesh.AddService<IExports, Exports>(jobs => jobs.MessageAttempts = 1)
                    .AddService<IReports, Reports>()
                    .AddService<ISampleWebhooks, SampleWork.Webhooks>());
            (Operator, Reader) = (Host.CreateBrowser(), Host.CreateBrowser());
            await StatePageTests.Node.SignInAsync(Operator, DashboardGateway.Operator);
            await StatePageTests.Node.SignInAsync(Reader, DashboardGateway.Reader);
        }

        public async Task DisposeAsync() => await Host.DisposeAsync();
    }

    internal sealed class HangEvents
    {
        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Signaled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    internal sealed class Reports : IReports
    {
        public Task SendTipsAsync() => Task.CompletedTask;
    }

    internal sealed class Exports(HangEvents events) : IExports
    {
        public Task Export(string text, bool fails) => fails ? throw new IOException(text) : Task.CompletedTask;

        public async Task Hang(string text, CancellationToken cancellationToken)
        {
            using var registration = cancellationToken.Register(() => events.Signaled.TrySetResult());
            events.Started.TrySetResult();
            await events.Signaled.Task;
            cancellationToken.ThrowIfCancellationRequested();
        }
    }
}
