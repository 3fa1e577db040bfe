using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>Workflows that meet a version of the application whose types do not match.</summary>
public sealed class DeploymentFaultTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [MeshService("wallet")]
    public interface IWallet
    {
        ValueTask<string> Add(long cents);
    }

    [MeshService("wallet")]
    public interface ITextWallet
    {
        ValueTask<string> Add(string cents);
    }

    [MeshService("wallet")]
    public interface INextWallet
    {
        ValueTask<string> Add(long cents, bool dryRun = false);
    }

    [MeshService("job")]
    public interface IRenamedJob
    {
        ValueTask Pay(Original payment);
    }

    [Fact]
    public async Task Step_StateOfCalledKeyIsUnreadable_IsRetriedAndKeptUntilTheRollback()
    {
        Script script = run => run.Context.StepAsync(
            "charge", step => GetMesh(step).Get<IWallet>("anna").Add(1).AsTask(), new StepOptions { MaxAttempts = 2 });
        await RenameAndStartAsync(script);

        var error = (await Cluster.RunToEnd(Job)).Error!;
        Assert.Equal("step-failed", error.Code);
        Assert.Contains("Attempt 2 of 2", error.Message, StringComparison.Ordinal);
        Clock.Advance(6 * Day);
        await AdvanceUntilInactiveAsync();
        await Cluster.AdvanceAsync(2 * Day);

        await RollBackAndRetryAsync(script);
    }

    [Fact]
    public async Task Step_CalledNodeCannotReadTheArguments_IsRetried()
    {
        Configure = mesh => mesh.AddService<IWallet, OriginalWallet>();
        await StartAsync(run => run.Context.StepAsync(
            "charge", step => GetMesh(step).Get<ITextWallet>("anna").Add(step.Attempt == 1 ? "one" : "1").AsTask()));

        Assert.Equal("1", await CompleteAsync());
    }

    [Fact]
    public async Task Step_CalledNodeWouldDropAnArgument_DoesNotRunTheMethod()
    {
        Configure = mesh => mesh.AddService<IWallet, OriginalWallet>();
        await StartAsync(run => run.Context.StepAsync(
            "charge", step => GetMesh(step).Get<INextWallet>("anna").Add(step.Attempt, dryRun: step.Attempt == 1).AsTask()));

        Assert.Equal("2", await CompleteAsync());
    }

    [Fact]
    public async Task Call_CalledNodeWouldDropAnArgument_WaitsForTheNewVersion()
    {
        Script script = run => run.Context.To<INextWallet>("anna").CallAsync("charge", wallet => wallet.Add(1, dryRun: true));
        Configure = mesh => mesh.AddService<IWallet, OriginalWallet>();
        await StartAsync(script);
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.Equal("0", await Cluster.Get<IWallet>("anna").Add(0));

        Configure = mesh => mesh.AddService<INextWallet, NextWallet>();
        await DeployAsync<FirstBuild>(script);

        Assert.Equal("dry run", await CompleteAsync());
    }

    [Fact]
    public async Task Signal_MemberRenamed_IsRejected()
    {
        await StartAsync(async run => $"{(await run.Context.ReceiveAsync<Payment>("payment")).Cents}");

        var error = await Assert.ThrowsAsync<MeshException>(() => Cluster.Get<IRenamedJob>(Key).Pay(new() { Balance = 500 }).AsTask());

        Assert.Equal(Reason.UnknownMethod, error.Reason);
        Assert.Contains("'payment.balance'", error.Message, StringComparison.Ordinal);
    }

    private static IMesh GetMesh(StepContext step) => step.Services.GetRequiredService<IMesh>();

    private async Task RenameAndStartAsync(Script script)
    {
        Configure = mesh => mesh.AddService<IWallet, OriginalWallet>();
        await StartClusterAsync(script);
        await Cluster.Get<IWallet>("anna").Add(500);
        Configure = mesh => mesh.AddService<IWallet, RenamedWallet>();
        await DeployAsync<FirstBuild>(script);
        await Job.StartAsync("input");
    }

    private async Task RollBackAndRetryAsync(Script script)
    {
        Configure = mesh => mesh.AddService<IWallet, OriginalWallet>();
        await DeployAsync<FirstBuild>(script);
        await Operations.RetryAsync("job", Key, default);
        Assert.Equal("501", await CompleteAsync());
    }

    public sealed class Original
    {
        public long Balance { get; set; }
    }

    public sealed class Renamed
    {
        public long Cents { get; set; }
    }

    private sealed class OriginalWallet(IState<Original> state) : IWallet
    {
        public ValueTask<string> Add(long cents) => new($"{state.Value.Balance += cents}");
    }

    private sealed class NextWallet(IState<Original> state) : INextWallet
    {
        public ValueTask<string> Add(long cents, bool dryRun) => new(dryRun ? "dry run" : $"{state.Value.Balance += cents}");
    }

    private sealed class RenamedWallet(IState<Renamed> state) : IWallet
    {
        public ValueTask<string> Add(long cents) => new($"{state.Value.Cents += cents}");
    }
}
