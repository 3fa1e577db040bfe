using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>Steps that name their next try, and calls that a failure handler ends.</summary>
public sealed class RetryLaterTests(ITestOutputHelper output) : BackgroundWorkTest(output)
{
    private static readonly StepOptions OneAttempt = new() { MaxAttempts = 1, Limit = "carrier" };

    [MeshService("customs")]
    internal interface ICustoms
    {
        ValueTask<int> Clear();
    }

    [Fact]
    public async Task Step_AsksForALaterTry_UsesNoAttemptAndFreesItsSlot()
    {
        await StartAsync(run => run.Context.StepAsync(
            "ship",
            step => run.Input == "input" && step.Run < 3 ? throw MeshException.RetryLater(Day / 4, "The carrier is busy.") : $"{step.Attempt}",
            OneAttempt));
        await SettleAsync();
        var (other, start) = (Cluster.Get<IJob>("other"), Clock.GetUtcNow());

        await other.StartAsync("other");

        Assert.Equal(WorkflowPhase.Completed, (await Cluster.RunFor(other, TimeSpan.FromMinutes(1))).Phase);
        var item = Assert.Single(await ListAsync("job", BackgroundState.Retrying));
        Assert.Equal((0, "Retry later: The carrier is busy."), (item.FailedAttempts, item.Error?.Summary));
        Assert.Equal("1", await CompleteAsync());
        Assert.True(Clock.GetUtcNow() - start > 0.49 * Day);
    }

    [Fact]
    public async Task Step_OlderThanADay_UsesAnAttempt()
    {
        await StartAsync(async run =>
        {
            await run.Context.StepAsync(
                "ship",
                _ =>
                {
                    Record("try");
                    return Task.FromException(MeshException.RetryLater(0.6 * Day, "The carrier is busy."));
                },
                OneAttempt);
            return "shipped";
        });

        var status = await Cluster.RunToEnd(Job);

        Assert.Equal(("step-failed", 3), (status.Error?.Code, Effects.Length));
    }

    [Fact]
    public async Task Call_EndedByAFailureHandler_IsRefusedWithOnlyTheTypeOfTheError()
    {
        Configure = mesh => mesh.AddService<ICustoms, Customs>();
        await StartAsync(async run =>
        {
            try
            {
                return $"{await run.Context.To<ICustoms>("eu").CallAsync("clear", customs => customs.Clear())}";
            }
            catch (MeshException refusal)
            {
                return $"{refusal.Code}: {refusal.Message}";
            }
        });

        Assert.Equal("message-failed: The call of customs/clear has failed in attempt 2 with IOException.", await CompleteAsync());
    }

    internal sealed class Customs : ICustoms, IFailedMessageHandler
    {
        [MessageOptions(MaxAttempts = 2)]
        public ValueTask<int> Clear() => throw new IOException("secret cause");

        public ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken) => new(true);
    }
}
