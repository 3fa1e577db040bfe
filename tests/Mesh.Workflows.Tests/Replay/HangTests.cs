using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>Code that never reaches its next wait.</summary>
public sealed class HangTests(ITestOutputHelper output) : WorkflowTest(output)
{
    /// <summary>Both limits pass in real time. The deadline of the request must not expire before the method is abandoned.</summary>
    private const string ShortMethodTimeout = "mesh.workflows.method-timeout = 3s, mesh.requests.default-deadline = 30s";

    [MeshService("export")]
    internal interface IExport : IWorkflow<string, string>;

    [Fact]
    public async Task Method_ThatBlocksItsThread_IsBlockedAndCanBeTerminatedAfterARestart()
    {
        var never = new TaskCompletionSource<string>();
        async Task<string> HangAsync(Run run)
        {
            await run.Context.ReceiveAsync<Approval>("approval");
            Record("hangs");
            return never.Task.Result;
        }

        await StartAsync(HangAsync, hocon: ShortMethodTimeout);
        await Job.Approve(new());
        AssertBlocked(await Job.GetStatusAsync(), "workflow-hangs", "method-timeout");

        await DeployAsync<FirstBuild>(HangAsync);
        await Job.Pay(new(1));
        AssertBlocked(await Cluster.RunFor(Job, TimeSpan.FromMinutes(5)), "workflow-hangs");

        Assert.Equal(WorkflowPhase.Terminated, (await Operations.TerminateAsync("job", Key, null, default)).Phase);
        Assert.Equal(["hangs"], Effects);
        never.SetResult("frees the thread");
    }

    [Fact]
    public async Task Terminate_WhileTheMethodYieldsWithoutEnd_Succeeds()
    {
        await StartAsync(
            async run =>
            {
                await run.Context.ReceiveAsync<Approval>("approval");
                Record("spins");
                while (true)
                {
                    await Task.Yield();
                }
            },
            hocon: "mesh.workflows.method-timeout = 2s");
        var signal = Job.Approve(new());
        await WaitUntilAsync(() => Effects.Length > 0);

        Assert.Equal(WorkflowPhase.Terminated, (await Operations.TerminateAsync("job", Key, null, default)).Phase);
        await signal;
    }

    [Fact]
    public async Task Terminate_WhileTheDisposalOfADependencyHangs_Succeeds()
    {
        var release = new TaskCompletionSource();
        await StartAsync(
            async run =>
            {
                run.Scoped.OnDisposal = release.Task.Wait;
                return $"{await run.Context.ReceiveAsync<Approval>("approval")}";
            },
            hocon: "mesh.workflows.always-replay = off");

        Assert.Equal(WorkflowPhase.Terminated, (await Operations.TerminateAsync("job", Key, null, default)).Phase);
        release.SetResult();
    }

    [Fact]
    public async Task RetryLoop_ThatIgnoresItsCancellation_Blocks()
    {
        await StartAsync(async run =>
        {
            for (var round = 0; ; round++)
            {
                await run.Context.SleepAsync($"pause {round}", Day, run.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
        });

        await Job.CancelAsync();

        AssertBlocked(await Job.GetStatusAsync(), "limit-exceeded", "without waiting", "OperationCanceledException");
    }

    [Fact]
    public async Task TurnRunner_OfAProductionNode_AbandonsOnlyATurnWithoutProgress()
    {
        var runner = new TurnRunner(TimeSpan.FromSeconds(1), holdsThread: false);
        var (result, release) = (new TurnResult(Instance.None), new TaskCompletionSource<TurnResult>());

        Assert.Same(result, await runner.RunAsync("id", () => result));
        var fault = await Assert.ThrowsAsync<WorkflowFaultException>(() => runner.RunAsync("id", () => release.Task.Result).AsTask());
        Assert.True(fault.IsLasting);
        release.SetResult(result);
    }

    [Fact]
    public async Task Constructor_ThatBlocksDuringAnOutage_TakesOneThreadAndIsTriedAgain()
    {
        var broker = new Broker();
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(),
            mesh => mesh.AddWorkflow<IExport, Export>(),
            new() { Hocon = ShortMethodTimeout, Services = services => services.AddSingleton(broker) });
        var export = cluster.Get<IExport>("1");
        await export.StartAsync("rows");

        var status = await cluster.RunFor(export, TimeSpan.FromMinutes(2));
        Assert.Equal((WorkflowPhase.Blocked, "workflow-hangs", 1), (status.Phase, status.Error?.Code, broker.Connections));
        Assert.Contains("constructor", status.Error!.Message, StringComparison.Ordinal);

        broker.IsUp.SetResult();
        await Eventually.Async(
            async () => (await cluster.RunFor(export, TimeSpan.FromMinutes(1))).Phase == WorkflowPhase.Completed,
            () => "the instance is still blocked",
            TimeSpan.FromSeconds(30));
    }

    internal sealed class Broker
    {
        private int _connections;

        public TaskCompletionSource IsUp { get; } = new();

        public int Connections => Volatile.Read(ref _connections);

        public void Connect()
        {
            Interlocked.Increment(ref _connections);
            IsUp.Task.Wait();
        }
    }

    internal sealed class Export : IWorkflowDefinition<string, string>
    {
        public Export(Broker broker) => broker.Connect();

        public Task<string> RunAsync(IWorkflowContext context, string input, CancellationToken cancellationToken) => Task.FromResult(input);
    }
}
