using System.Text.Json;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

[MeshService("case")]
public interface ICase : IWorkflow<string, string>, IWorkflowView<CaseView>, IWorkflowControl<string>
{
    ValueTask Pay(Payment payment);

    ValueTask<int> Withdraw(Withdrawal withdrawal);

    [StartsInstance(Restart = WorkflowRestart.IfEnded, IfUnreceived = UnreceivedSignalAction.StartNextRun)]
    ValueTask StartAndPay(string input, Payment payment);

    [StartsInstance]
    Task<int> StartAndWithdraw(string input, Withdrawal withdrawal, CancellationToken cancellationToken = default);
}

public enum CaseStage
{
    Open,
    Paid,
    Closed,
}

/// <param name="Owner">Any text.</param>
/// <param name="Stage">The stage.</param>
/// <param name="Reason">Has the name of a member of <see cref="WorkflowInfo"/>.</param>
public sealed record CaseView([property: Indexed] string? Owner, [property: Indexed] CaseStage Stage, string Reason = "");

public sealed record Withdrawal(int Cents);

/// <summary>
/// A cluster that also runs its script as the workflow <c>case</c>, which has a view, requests, control methods and a limit.
/// </summary>
public abstract class CaseTest : WorkflowTest
{
    protected const string Limit = "carrier";

    /// <summary>Deadlines also pass in real time, and a request must outlast whatever a test does while the request waits.</summary>
    private const string LongDeadlines = "mesh.requests { default-deadline = 10m, max-deadline = 10m }";

    private bool _isDeployed;

    protected CaseTest(ITestOutputHelper output, SharedWorkflowClusters? shared = null)
        : base(output, shared) => Configure = mesh =>
        {
            _ = _isDeployed ? mesh.AddWorkflow<ICase, SecondBuild>(Options) : mesh.AddWorkflow<ICase, FirstBuild>(Options);
            ConfigureMore(mesh.AddLimit(Limit, LimitSettings));
        };

    protected ICase Case => Cluster.Get<ICase>(Key);

    protected Action<WorkflowOptions> Options { get; set; } = _ => { };

    protected Action<LimitOptions> LimitSettings { get; set; } = limit => limit.Concurrency = 1;

    protected Action<MeshBuilder> ConfigureMore { get; set; } = _ => { };

    protected static async Task<string> GetCodeAsync(Func<Task> call) => (await Assert.ThrowsAsync<MeshException>(call)).Code;

    protected async Task StartCaseAsync(Script script, int nodes = 1, string hocon = LongDeadlines)
    {
        await StartClusterAsync(script, nodes, hocon);
        await Case.StartAsync("input");
    }

    /// <summary>Replaces all nodes with one that has another build.</summary>
    protected Task DeployAsync(Script script)
    {
        _isDeployed = true;
        return DeployAsync<SecondBuild>(script);
    }

    protected Task<WorkflowStatus<string>> RunAsync(string key = Key, double seconds = 0) =>
        Cluster.RunFor(Cluster.Get<ICase>(key), TimeSpan.FromSeconds(seconds));

    /// <summary>Returns when a number of signals and requests is stored, and has not been received.</summary>
    protected Task WaitForUnreceivedAsync(int count) => Eventually.Async(
        async () => (await Case.GetStatusAsync()).UnreceivedSignals.Count >= count, () => $"fewer than {count} signals wait", Timeout);

    private protected Instance ReadStored(string key = Key) => JsonSerializer.Deserialize<WorkflowState<CaseView>>(
        Cluster.Database.Tables.Read(new("case", key))!.Stored.State, ContractJson.Options)!.Load();

    /// <summary>Calls one of Mesh's own methods, as another node would.</summary>
    private protected async Task<string> CallSystemAsync<T>(string service, string key, string method, string parameter, T value)
    {
        var result = await Cluster.Client.SendAsync(
            service, key, TypedCall.ToPayload(method, RawJson.ToArguments(parameter, value)), default, default);
        Assert.True(result.IsReplied, result.Detail);
        return RawJson.FromUtf8(result.Payload.Span).Text;
    }

    /// <summary>A commit is in the store before its node learns the outcome, and a read can return the earlier status until then.</summary>
    protected async Task<WorkflowStatus<string>> WaitUntilNotRunningAsync()
    {
        await Eventually.Async(async () => (await Case.GetStatusAsync()).Phase != WorkflowPhase.Running, () => "the instance still runs", Timeout);
        return await Case.GetStatusAsync();
    }
}
