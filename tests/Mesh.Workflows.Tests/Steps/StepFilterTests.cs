using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class StepFilterTests(ITestOutputHelper output) : CaseTest(output)
{
    [Fact]
    public async Task Filters_AroundEachAttempt_RunInTheirOrderAndInItsScope()
    {
        ConfigureMore = mesh => mesh.AddStepFilter<RecordAttempts>().AddStepFilter<RefuseEverything>();
        await StartCaseAsync(run => run.Context.StepAsync("ship", step => $"{run.Scoped.OnDisposal is not null} {step.Attempt}"));

        Assert.Equal("True 1", (await Cluster.RunToEnd(Case)).Result);
        Assert.Equal(["case/42 ship 1", "ended"], Effects);
    }

    [Fact]
    public async Task Filter_ThatMapsAnException_FailsTheStepWithoutARetry()
    {
        ConfigureMore = mesh => mesh.AddStepFilter<RefuseEverything>();
        await StartCaseAsync(run => run.Context.StepAsync("ship", step => step.Attempt == 1 ? throw new IOException() : "retried"));

        Assert.Equal("mapped", (await Cluster.RunToEnd(Case)).Error?.Code);
    }

    [Fact]
    public async Task Filter_ThatMapsEveryException_DoesNotFailAStepWhoseNodeStops()
    {
        ConfigureMore = mesh => mesh.AddStepFilter<RefuseEverything>();
        await StartCaseAsync(
            run => run.Context.StepAsync("ship", async step =>
            {
                await Task.Delay(TimeSpan.FromMinutes(1), run.Clock, step.CancellationToken);
                return $"run {step.Run}";
            }),
            nodes: 2);
        await RunAsync();

        await Cluster.StopNode(Cluster.OwnerOf<ICase>(Key).Name);

        Assert.Equal("run 2", (await Cluster.RunToEnd(Case)).Result);
    }

    [Fact]
    public async Task Filter_ThatHidesAnExceptionOrSkipsTheStep_RecordsNoSuccess()
    {
        ConfigureMore = mesh => mesh.AddStepFilter<Misbehave>();
        await StartCaseAsync(async run =>
        {
            await run.Context.StepAsync("hidden", step => Record(step.Attempt == 1 ? throw new IOException() : "retried"));
            await Step(run.Context, "skipped");
            return "";
        });

        AssertBlocked(await RunAsync(seconds: 5), "invalid-operation", "has skipped 'skipped'");
        Assert.Equal(["retried"], Effects);
    }

    [Fact]
    public async Task Filter_ThatThrowsWhileTheStepRuns_CancelsTheStepAndWaitsForIt()
    {
        ConfigureMore = mesh => mesh.AddStepFilter<GiveUp>();
        await StartCaseAsync(run => run.Context.StepAsync("ship", async step =>
        {
            await Task.Delay(Day, run.Clock, step.CancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Record("cancelled");
            return "";
        }));

        Assert.Equal("gave-up", (await Cluster.RunToEnd(Case)).Error?.Code);
        Assert.Equal(["cancelled"], Effects);
    }

    [Fact]
    public async Task Filter_ThatTakesAScopedService_FailsTheStartOfItsNode()
    {
        ConfigureMore = mesh => mesh.AddStepFilter<KeepScoped>();

        var exception = await Assert.ThrowsAnyAsync<Exception>(() => StartClusterAsync(_ => Task.FromResult("")));

        Assert.Contains("resolve scoped services from StepCall.Step.Services", $"{exception}", StringComparison.Ordinal);
    }

    private sealed class GiveUp : IStepFilter
    {
        public Task InvokeAsync(StepCall call, Func<Task> next)
        {
            _ = next();
            throw MeshException.Refused("gave-up", "The step takes too long.");
        }
    }

    private sealed class KeepScoped(Scoped scoped) : IStepFilter
    {
        public Task InvokeAsync(StepCall call, Func<Task> next)
        {
            scoped.OnDisposal = () => { };
            return next();
        }
    }

    private sealed class RecordAttempts(Scripts scripts) : IStepFilter
    {
        public async Task InvokeAsync(StepCall call, Func<Task> next)
        {
            scripts.Effects.Enqueue($"{call.Workflow}/{call.Key} {call.Name} {call.Step.Attempt}");
            call.Step.Services.GetRequiredService<Scoped>().OnDisposal = () => { };
            await next();
            scripts.Effects.Enqueue("ended");
        }
    }

    private sealed class RefuseEverything : IStepFilter
    {
        public async Task InvokeAsync(StepCall call, Func<Task> next)
        {
            try
            {
                await next();
            }
            catch (Exception exception)
            {
                throw MeshException.Refused("mapped", $"The step threw {exception.GetType().Name}.");
            }
        }
    }

    private sealed class Misbehave : IStepFilter
    {
        public Task InvokeAsync(StepCall call, Func<Task> next) => call.Name == "skipped" ? Task.CompletedTask : Task.WhenAny(next());
    }
}
