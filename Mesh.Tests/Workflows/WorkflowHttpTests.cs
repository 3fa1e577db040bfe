using System.Text;
using System.Text.Json.Nodes;
using Mesh.Tests.Support;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;

namespace Mesh.Tests.Workflows;

/// <summary>Workflows through the HTTP API and <c>Mesh.Client</c>.</summary>
public sealed class WorkflowHttpTests(WorkflowNode node) : IClassFixture<WorkflowNode>
{
    [MeshService("delivery")]
    internal interface INewerDelivery
    {
        ValueTask Pay(DeliveryPayment payment, bool dryRun = false);
    }

    public static TheoryData<string> SystemMethods =>
    [
        "$wake", "$report", "$answer", "$watch", "$cancel", "$resume", "$terminate", "$status", "$history",
        "$checkpoint", "$grant", "$askAgain", "$request", "$awaitAnswer", "$retry", "$delete", "$awaitEnd", "$stopAwaiting",
        "$withdraw",
    ];

    [Fact]
    public async Task TheDocumentedRoutesRunAnInstance()
    {
        Assert.Equal("NotStarted", (string?)(await GetJsonAsync("paid/status"))["phase"]);
        Assert.Equal(204, (await SendAsync("paid/start", """{"input":{"item":"tea"}}""")).Status);
        Assert.Equal("Running", (string?)(await GetJsonAsync("paid/status"))["phase"]);
        Assert.Equal(204, (await SendAsync("paid/pay", """{"payment":{"cents":500}}""")).Status);

        await Eventually.Async(async () => (string?)(await GetJsonAsync("paid/wait"))["result"] == "box of tea for 500", () => "no result", Patience);

        var history = (await GetJsonAsync("paid/history?after=0&limit=100")).AsArray();
        Assert.Equal(["start", "pack", "payment"], history.Select(entry => (string?)entry!["name"]));
        Assert.Equal("pack", (string?)Assert.Single((await GetJsonAsync($"paid/history?after={history[0]!["number"]}&limit=1")).AsArray())!["name"]);
        Mentions.All((await SendAsync("paid/history?limit=0")).Body, "bad-arguments");
        Mentions.All((await SendAsync("paid/pay", """{"payment":{"cents":1}}""")).Body, "already-ended");
    }

    [Fact]
    public async Task CancelNeedsNoBody()
    {
        Mentions.All((await SendAsync("cancel/cancel", "")).Body, "not-started");
        await SampleWorkflow.StartAsync(node.Host, "cancel");

        Assert.Equal(204, (await SendAsync("cancel/cancel", "")).Status);
        Assert.Equal("Cancelled", (string?)(await GetJsonAsync("cancel/wait"))["phase"]);
    }

    [Theory]
    [MemberData(nameof(SystemMethods))]
    public async Task ASystemMethodIsNotReachable(string method)
    {
        var delivery = await SampleWorkflow.StartAsync(node.Host, "system");

        var answers = new[]
        {
            await SendAsync($"system/{method}", "{}"),
            await SendAsync($"system/{method}"),
            await SendAsync("system", $"\u0001{(char)method.Length}{method}{{}}"), // the byte-level route
        };

        Assert.All(answers, answer => Assert.Equal((404, "unknown-method"), (answer.Status, (string?)JsonNode.Parse(answer.Body)!["code"])));
        Assert.All(answers, answer => Assert.DoesNotContain(method == "$wake" ? "$report" : "$wake", answer.Body, StringComparison.Ordinal));
        Assert.Equal(WorkflowPhase.Running, (await delivery.GetStatusAsync()).Phase);
    }

    [Fact]
    public async Task OpenApiIsValidAndHasOnlyThePublicMethods()
    {
        var text = await node.Host.CreateBrowser().GetStringAsync("openapi/v1.json");

        var (document, diagnostic) = OpenApiDocument.Parse(text, "json");

        Assert.Empty(diagnostic!.Errors.Concat(diagnostic.Warnings));
        Assert.Equal(
            ["cancel", "history", "pay", "start", "status", "wait"],
            document!.Paths.Keys.Where(path => path.Contains("/services/delivery/", StringComparison.Ordinal))
                .Select(path => path.Split('/')[^1]).Order(StringComparer.Ordinal));
        Assert.All(document.Components!.Schemas!.Keys, name => Assert.Matches("^[A-Za-z0-9._-]+$", name));
        Assert.All<string>(SystemMethods, method => Assert.DoesNotContain(method, text, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(SampleWorkflow.Buggy, "InvalidOperationException")]
    [InlineData(SampleWorkflow.Troubled, "IOException")]
    public async Task CallersSeeTheTypeOfAnExceptionButNotItsMessage(string item, string type)
    {
        await SampleWorkflow.StartAsync(node.Host, item, item);

        var status = await SendAsync($"{item}/status");

        Mentions.All(status.Body, type);
        Assert.DoesNotContain("password", status.Body + (await SendAsync($"{item}/history")).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AQueryDoesNotShowTheMessageOfAnException()
    {
        await SampleWorkflow.StartAsync(node.Host, "queried", SampleWorkflow.Buggy);

        var (_, body) = await SendAsync("../../queries/delivery", """{"keyPrefix":"queried"}""");

        Mentions.All(body, "queried", "startedAt");
        Assert.DoesNotContain("password", body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task TheClientStartsSignalsAwaitsAndQueries()
    {
        var registrations = new ServiceCollection();
        registrations.AddMeshClient(client => client.UseGateways(node.Host.Address.AbsoluteUri));
        await using var services = registrations.BuildServiceProvider();
        var mesh = services.GetRequiredService<IMesh>();
        var (paid, cancelled) = (mesh.Get<IDelivery>("client/paid"), mesh.Get<IDelivery>("client/cancelled"));

        await paid.StartAsync(new("tea"));
        await cancelled.StartAsync(new("mug"));
        await paid.Pay(new(7));
        await cancelled.CancelAsync();

        Assert.Equal("box of tea for 7", await paid.GetResultAsync());
        Assert.Equal("workflow-cancelled", (await Assert.ThrowsAsync<MeshException>(async () => await cancelled.GetResultAsync())).Code);
        Assert.Equal(["start", "pack", "payment"], (await paid.GetHistoryAsync()).Select(entry => entry.Name));
        var completed = mesh.Query<IDelivery, WorkflowInfo>().WithKeyPrefix("client/").Where(info => info.Phase == WorkflowPhase.Completed);
        Assert.Equal("client/paid", Assert.Single((await completed.GetPageAsync(limit: 10)).Items).Key);
    }

    [Theory]
    [InlineData("lost/start", """{"input":{"item":"tea"},"dryRun":true}""")]
    [InlineData("lost/pay", """{"payment":{"cents":500},"dryRun":true}""")]
    [InlineData("lost/status?dryRun=true", null)]
    public async Task Request_HasAnArgumentWithoutAParameter_IsAnUnknownMethod(string path, string? body)
    {
        var answer = await SendAsync(path, body);

        Assert.Equal(404, answer.Status);
        Mentions.All(answer.Body, "dryRun", "unknown-method");
        Assert.Equal("NotStarted", (string?)(await GetJsonAsync("lost/status"))["phase"]);
    }

    [Fact]
    public async Task Client_HasANewParameter_IsRejectedUnlessItHasItsDefault()
    {
        var registrations = new ServiceCollection();
        registrations.AddMeshClient(client => client.UseGateways(node.Host.Address.AbsoluteUri));
        await using var services = registrations.BuildServiceProvider();
        var delivery = await SampleWorkflow.StartAsync(node.Host, "newer");
        var newer = services.GetRequiredService<IMesh>().Get<INewerDelivery>("newer");

        var error = await Assert.ThrowsAsync<MeshException>(() => newer.Pay(new(1), dryRun: true).AsTask());
        await newer.Pay(new(2));

        Assert.Equal(Reason.UnknownMethod, error.Reason);
        Assert.EndsWith("for 2", await delivery.GetResultAsync(), StringComparison.Ordinal);
    }

    private async Task<JsonNode> GetJsonAsync(string path) => JsonNode.Parse((await SendAsync(path)).Body)!;

    /// <summary>Sends a POST request if there is a body, and a GET request otherwise.</summary>
    private async Task<(int Status, string Body)> SendAsync(string path, string? body = null)
    {
        using var http = new HttpClient { BaseAddress = new(node.Host.Address, "v1/services/delivery/") };
        using var content = string.IsNullOrEmpty(body) ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await (body is null ? http.GetAsync(path) : http.PostAsync(path, content));
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
