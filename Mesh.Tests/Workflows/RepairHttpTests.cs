using System.Text;
using System.Text.Json.Nodes;
using Mesh.Tests.Support;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;

namespace Mesh.Tests.Workflows;

/// <summary>Views, requests and control methods through the HTTP API and <c>Mesh.Client</c>.</summary>
public sealed class RepairHttpTests(RepairNode node) : IClassFixture<RepairNode>
{
    private const string Question = """{"input":"lamp","question":{"hours":2}}""";

    [Fact]
    public async Task Request_RepeatedWithItsId_HasOneAnswerAndChangesTheView()
    {
        Assert.Equal((200, "100"), await SendAsync("repair/lamp/quote", Question, id: "first"));
        await SendAsync("repair/lamp/wait");

        Assert.Equal((200, "100"), await SendAsync("repair/lamp/quote", Question, id: "first"));
        Mentions.All((await SendAsync("repair/lamp/quote", Question, id: "second")).Body, "already-ended");
        Assert.Equal((200, """{"item":"lamp","cents":100}"""), await SendAsync("repair/lamp/view"));
        var query = """{"where":[{"member":"view.item","op":"in","value":["lamp","vase"]}]}""";
        Assert.Equal(
            "lamp", (string?)JsonNode.Parse((await SendAsync("../queries/repair", query)).Body)!["items"]!.AsArray().Single()!["key"]);
    }

    [Fact]
    public async Task Request_ThatIsRefused_HasItsCode() =>
        Mentions.All((await SendAsync("repair/short/quote", """{"input":"pen","question":{"hours":0}}""")).Body, "too-short");

    [Fact]
    public async Task Request_ByGet_IsNotRun()
    {
        Assert.Equal(405, (await SendAsync("repair/get/quote")).Status);
        Mentions.All((await SendAsync("repair/get/status")).Body, "NotStarted");
    }

    [Theory]
    [InlineData("startWith")]
    [InlineData("retry")]
    [InlineData("terminate")]
    [InlineData("delete")]
    public async Task ControlMethod_WithoutTheAttribute_IsNotReachable(string method)
    {
        var (status, body) = await SendAsync($"repair/hidden/{method}", "{}");

        Assert.Equal((404, "unknown-method"), (status, (string?)JsonNode.Parse(body)!["code"]));
        var (document, diagnostic) = OpenApiDocument.Parse(await node.Host.CreateBrowser().GetStringAsync("openapi/v1.json"), "json");
        Assert.Empty(diagnostic!.Errors.Concat(diagnostic.Warnings));
        Assert.Contains(
            "/open-repair/", Assert.Single(document!.Paths.Keys, path => path.EndsWith($"/{method}", StringComparison.Ordinal)));
        Assert.DoesNotContain(document.Paths.Keys, path => path.Contains("mesh-limits", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("$ask")]
    [InlineData("$release")]
    [InlineData("$status")]
    public async Task Limit_OverHttp_IsNotReachable(string method) =>
        Assert.Equal(404, (await SendAsync($"mesh-limits/{RepairWorkflow.Limit}/{method}", "{}")).Status);

    [Fact]
    public async Task Client_WithTheAttribute_AsksQueriesAndControls()
    {
        var registrations = new ServiceCollection();
        registrations.AddMeshClient(client => client.UseGateways(node.Host.Address.AbsoluteUri));
        await using var services = registrations.BuildServiceProvider();
        var mesh = services.GetRequiredService<IMesh>();
        var repair = mesh.Get<IRepair>("client");
        var open = mesh.Get<IOpenRepair>("client");

        Assert.Equal(150, await repair.Quote("clock", new(3)));
        await open.StartAsync("vase");
        await open.TerminateAsync("not needed");
        await open.StartAsync("mug", new() { Restart = WorkflowRestart.IfUnsuccessful, Timeout = TimeSpan.FromHours(1) });
        await open.Quote("mug", new(1));

        Assert.Equal("mended mug", await open.GetResultAsync());
        Assert.Equal(new("mug", 50), await open.GetViewAsync());
        var clocks = await mesh.Query<IRepair, RepairView>().Where(view => view.Item == "clock").GetPageAsync(limit: 10);
        Assert.Equal(150, Assert.Single(clocks.Items).Value.Cents);
        await open.DeleteAsync();
        Assert.Equal(WorkflowPhase.NotStarted, (await open.GetStatusAsync()).Phase);
    }

    /// <summary>Sends a POST request if there is a body, and a GET request otherwise.</summary>
    private async Task<(int Status, string Body)> SendAsync(string path, string? body = null, string? id = null)
    {
        using var http = new HttpClient { BaseAddress = new(node.Host.Address, "v1/services/") };
        if (id is not null)
        {
            http.DefaultRequestHeaders.Add("Mesh-Request-Id", id);
        }

        using var content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await (body is null ? http.GetAsync(path) : http.PostAsync(path, content));
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
