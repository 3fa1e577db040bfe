using System.Text;
using Mesh.Tests.Support;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Mesh.Tests.Workflows;

/// <summary>What users do with the output of <c>pbm state export</c>: check new code, and move instances to another store.</summary>
public sealed class WorkflowExportTests(WorkflowNode node) : IClassFixture<WorkflowNode>, IAsyncLifetime
{
    private string _export = "";

    public async Task InitializeAsync()
    {
        await SampleWorkflow.StartAsync(node.Host, "waiting", "Grüße 茶");
        await node.GetOutputAsync("start", "delivery", "ended", """{"item":"tea"}""");
        await node.GetOutputAsync("cancel", "delivery", "ended");
        await Eventually.Async(
            async () => (await node.GetOutputAsync("show", "delivery", "ended")).Contains("Cancelled", StringComparison.Ordinal), () => "not ended", Patience);
        _export = await node.Host.GetPbmOutputAsync("state", "export", "delivery");
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [Theory]
    [InlineData("utf-8", "\n")]
    [InlineData("utf-8", "\r\n")]
    [InlineData("utf-16", "\r\n")]
    public void Replay_UnchangedCodeAndAFileWithAByteOrderMark_FindsNothing(string encoding, string newLine)
    {
        using var file = new TemporaryFile("");
        File.WriteAllText(file.Path, _export.ReplaceLineEndings(newLine), Encoding.GetEncoding(encoding));

        var result = WorkflowCheck.Replay(file.Path, mesh => mesh.AddWorkflow<IDelivery, SampleWorkflow>());

        Assert.Equal((1, 0, 0), (result.Replayed, result.Blocked.Count, result.CatchingUp.Count));
    }

    [Fact]
    public void Replay_AddedStep_ReportsACatchUp()
    {
        var result = Replay<AddedStep>(_export);

        Assert.Empty(result.Blocked);
        Mentions.All($"{Assert.Single(result.CatchingUp)}", "delivery/waiting", "'weigh'");
    }

    [Fact]
    public void Replay_RenamedStep_ReportsABlockedInstance() =>
        Mentions.All($"{Assert.Single(Replay<RenamedStep>(_export).Blocked)}", "delivery/waiting", "'pack'");

    [Fact]
    public void Replay_IncompleteExport_Throws()
    {
        var withoutLastLine = _export[..(_export.TrimEnd().LastIndexOf('\n') + 1)];

        Assert.All(
            [withoutLastLine, withoutLastLine[..^10], _export[(_export.IndexOf('\n', StringComparison.Ordinal) + 1)..], ""],
            export => Assert.Throws<FormatException>(() => Replay<SampleWorkflow>(export)));
    }

    [Fact]
    public void Replay_DependencyUsedOutsideAStep_NeedsAServiceProvider()
    {
        using var services = new ServiceCollection().AddOptions().BuildServiceProvider();

        Mentions.All($"{Assert.Single(Replay<WithDependencies>(_export).Blocked)}", "IOptions", "Pass a service provider");
        Assert.Empty(Replay<WithDependencies>(_export, services).Blocked);
    }

    [Fact]
    public async Task Import_WaitingInstance_CompletesInTheOtherStore()
    {
        await using var other = await SampleWorkflow.StartHostAsync();
        using var file = new TemporaryFile(_export);

        await other.GetPbmOutputAsync("state", "import", file.Path);
        var delivery = other.Services.GetRequiredService<IMesh>().Get<IDelivery>("waiting");
        await delivery.Pay(new(3));

        Assert.Equal("box of Grüße 茶 for 3", await delivery.GetResultAsync());
        Mentions.All(await other.GetPbmOutputAsync("workflows", "list", "delivery"), "ended", "Cancelled");
        Mentions.All(await other.GetPbmOutputAsync("workflows", "list", "delivery", "--phase", "completed"), "waiting");
    }

    private static WorkflowCheckResult Replay<T>(string export, IServiceProvider? services = null)
        where T : class, IWorkflowDefinition<DeliveryOrder, string>
    {
        using var reader = new StringReader(export);
        return WorkflowCheck.Replay(reader, mesh => mesh.AddWorkflow<IDelivery, T>(), services);
    }

    private static async Task<string> PackAndWaitAsync(IWorkflowContext context, string stepName)
    {
        var box = await context.StepAsync(stepName, _ => Task.FromException<string>(new InvalidOperationException("A check runs no step.")));
        await context.ReceiveAsync<DeliveryPayment>("payment");
        return box;
    }

    internal sealed class AddedStep : IWorkflowDefinition<DeliveryOrder, string>
    {
        public async Task<string> RunAsync(IWorkflowContext context, DeliveryOrder input, CancellationToken cancellationToken)
        {
            await context.StepAsync("weigh", _ => Task.CompletedTask, cancellationToken: cancellationToken);
            return await PackAndWaitAsync(context, "pack");
        }
    }

    internal sealed class RenamedStep : IWorkflowDefinition<DeliveryOrder, string>
    {
        public Task<string> RunAsync(IWorkflowContext context, DeliveryOrder input, CancellationToken cancellationToken) => PackAndWaitAsync(context, "wrap");
    }

    internal sealed class StepNames
    {
        public string Pack { get; set; } = "pack";
    }

    internal sealed class WithDependencies(IOptions<StepNames> names, HttpClient http, IMesh mesh, ILogger<WithDependencies> logger)
        : IWorkflowDefinition<DeliveryOrder, string>
    {
        public Task<string> RunAsync(IWorkflowContext context, DeliveryOrder input, CancellationToken cancellationToken)
        {
            Assert.All<object>([http, mesh], Assert.NotNull);
            _ = logger.IsEnabled(LogLevel.Information);
            return PackAndWaitAsync(context, names.Value.Pack);
        }
    }
}
