using System.Text.Json.Nodes;
using Mesh.Tests.Support;

namespace Mesh.Tests.Workflows;

/// <summary>The commands of <c>pbm workflows</c>.</summary>
public sealed class WorkflowCommandTests(WorkflowNode node) : IClassFixture<WorkflowNode>
{
    [Fact]
    public async Task StartAndSignalCompleteAnInstance()
    {
        Mentions.All(await node.GetOutputAsync("start", "delivery", "paid", """{"item":"tea"}"""), "Phase", "Running");
        var delivery = await SampleWorkflow.StartAsync(node.Host, "paid");
        Assert.Equal("payment", (string?)(await node.GetJsonAsync("start", "delivery", "paid", """{"item":"tea"}"""))["open"]![0]!["name"]);
        Mentions.All(await node.GetOutputAsync("show", "delivery", "paid"), "WAITING FOR", "payment", "pack", "\"box of tea\"");

        var signalled = await node.GetJsonAsync("signal", "delivery", "paid", "pay", """{"cents":5}""");

        Assert.Equal(("Completed", "box of tea for 5"), ((string?)signalled["phase"], (string?)signalled["result"]));
        Assert.Equal("box of tea for 5", (await delivery.GetStatusAsync()).Result);
        await AssertFailsAsync("has ended", "signal", "delivery", "paid", "pay", """{"cents":5}""");
        await AssertFailsAsync("another input", "start", "delivery", "paid", """{"item":"mug"}""");
    }

    [Fact]
    public async Task ListCountsFiltersAndPages()
    {
        await SampleWorkflow.StartAsync(node.Host, "list-1");
        await SampleWorkflow.StartAsync(node.Host, "list-2", SampleWorkflow.Buggy);
        await SampleWorkflow.StartAsync(node.Host, "list-3");
        string[] command = ["list", "delivery", "--prefix", "list-", "-n", "2"];

        var first = await node.GetOutputAsync(command);
        var second = await node.GetJsonAsync([.. command, first.TrimEnd().Split(' ')[^1]]);

        Assert.Matches("(?s)list-3 +Running.*list-2 +Blocked", first);
        Assert.Equal(["list-1"], GetKeys(second));
        Assert.Equal(["list-2"], GetKeys(await node.GetJsonAsync([.. command, "--phase", "BLOCKED"])));
        Mentions.All(await node.GetOutputAsync("list", "delivery", "--phase", "failed"), "No instance of delivery matches");
        Mentions.All(await node.GetOutputAsync("list"), "WORKFLOW", "BLOCKED", "delivery");
        Assert.InRange((int)(await node.GetJsonAsync("list"))["delivery"]!["Running"]!, 2, 100);

        static IEnumerable<string?> GetKeys(JsonNode page) => page["items"]!.AsArray().Select(item => (string?)item!["key"]);
    }

    [Fact]
    public async Task Show_WithAnUnreadSignal_NamesItsReceive()
    {
        var delivery = await SampleWorkflow.StartAsync(node.Host, "unread", SampleWorkflow.Forgetful);

        await delivery.Pay(new(1));
        await delivery.Pay(new(2));

        Mentions.All(await node.GetOutputAsync("show", "delivery", "unread"), "pay in 'deposit'", "may be unhandled: {");
    }

    [Fact]
    public async Task ShowPagesTheHistory()
    {
        await SampleWorkflow.StartAsync(node.Host, "long", labels: 2);

        var first = await node.GetOutputAsync("show", "delivery", "long", "-n", "2");
        var second = await node.GetJsonAsync("show", "delivery", "long", "-n", "2", first.TrimEnd().Split(' ')[^1]);

        Assert.Equal(["label 0", "label 1"], second["history"]!.AsArray().Select(entry => (string?)entry!["name"]));
        Assert.False((bool)second["hasMore"]!);
    }

    [Fact]
    public async Task StoredTextIsReadableAndCannotControlTheTerminal()
    {
        await SampleWorkflow.StartAsync(node.Host, "text", "Grüße\u001b[2J");

        var shown = await node.GetOutputAsync("show", "delivery", "text");
        var terminated = await node.GetOutputAsync("terminate", "delivery", "text", "--reason", "a\u001b[2Jb");

        Mentions.All(shown, "box of Grüße");
        Assert.DoesNotContain('\u001b', shown + terminated + await node.GetOutputAsync("list", "delivery"));
    }

    [Fact]
    public async Task ABlockedInstanceShowsItsCauseAndCanBeResumedAndTerminated()
    {
        await SampleWorkflow.StartAsync(node.Host, "bug", SampleWorkflow.Buggy);

        Mentions.All(await node.GetOutputAsync("signal", "delivery", "bug", "pay", "{\"cents\":1}"), "not received: pay (1)");
        Mentions.All(await node.GetOutputAsync("resume", "delivery", "bug"), "Blocked", "workflow-threw", "password");
        Mentions.All(await node.GetOutputAsync("cancel", "delivery", "bug"), "Blocked, cancellation requested");
        Mentions.All((string?)(await node.GetJsonAsync("resume", "delivery", "bug"))["error"]!["message"], SampleWorkflow.Secret);
        var terminated = await node.GetJsonAsync("terminate", "delivery", "bug", "--reason", "refunded by hand");

        Assert.Equal("Terminated", (string?)terminated["phase"]);
        Mentions.All((string?)terminated["error"]!["message"], "refunded by hand");
        await AssertFailsAsync("has ended", "terminate", "delivery", "bug");
    }

    [Fact]
    public async Task CancelEndsAWaitingInstance()
    {
        await SampleWorkflow.StartAsync(node.Host, "cancel");

        Assert.Equal("Cancelled", (string?)(await node.GetJsonAsync("cancel", "delivery", "cancel"))["phase"]);
    }

    [Theory]
    [InlineData("Its workflows: delivery", "list", "nothing")]
    [InlineData("Its workflows: delivery", "show", "nothing", "a")]
    [InlineData("Its workflows: delivery", "start", "nothing", "a", "{}")]
    [InlineData("need a workflow", "list", "--phase", "running")]
    [InlineData("running, blocked", "list", "delivery", "--phase", "sleeping")]
    [InlineData("1 to 1000", "list", "delivery", "-n", "0")]
    [InlineData("continuation token", "list", "delivery", "--after", "nonsense")]
    [InlineData("number of an event", "show", "delivery", "a", "--after", "x")]
    [InlineData("delivery/missing", "show", "delivery", "missing")]
    [InlineData("delivery/missing", "cancel", "delivery", "missing")]
    [InlineData("delivery/missing", "resume", "delivery", "missing")]
    [InlineData("delivery/missing", "terminate", "delivery", "missing")]
    [InlineData("delivery/missing", "signal", "delivery", "missing", "pay", "{\"cents\":1}")]
    [InlineData("Its signals: pay.", "signal", "delivery", "a", "refund", "{}")]
    [InlineData("Its signals: pay.", "signal", "delivery", "a", "$terminate", "\"x\"")]
    [InlineData("Its signals: pay.", "signal", "delivery", "a", "start", "{\"item\":\"tea\"}")]
    [InlineData("not valid JSON", "start", "delivery", "a", "{item:tea}")]
    [InlineData("not valid JSON", "signal", "delivery", "a", "pay", "{")]
    [InlineData("input", "start", "delivery", "a", "42")]
    [InlineData("key", "show", "delivery", "LONG")]
    public Task AMistakeIsExplained(string mention, params string[] words) =>
        AssertFailsAsync(mention, [.. words.Select(word => word == "LONG" ? new string('k', 2_000) : word)]);

    private async Task AssertFailsAsync(string mention, params string[] words)
    {
        var run = await node.Host.RunPbmAsync(["workflows", .. words]);
        run.AssertFailed(1, mention);
        Assert.DoesNotContain("Exception", run.Error, StringComparison.Ordinal);
    }
}
