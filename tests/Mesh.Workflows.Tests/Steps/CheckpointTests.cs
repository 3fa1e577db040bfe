using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class CheckpointTests(ITestOutputHelper output) : CaseTest(output)
{
    private static readonly TimeSpan Part = TimeSpan.FromSeconds(10);

    [Fact]
    public async Task StepOfTenMinutes_WhileItsNodeIsReplacedEachMinute_Finishes()
    {
        await StartCaseAsync(run => ImportAsync(run, parts: 60), hocon: "mesh.workflows.stop-grace = 0s");

        var replacements = 0;
        while ((await RunAsync(seconds: 60)).Phase == WorkflowPhase.Running && replacements++ < 15)
        {
            var old = Assert.Single(Cluster.Nodes);
            await Cluster.StartNode();
            await Cluster.StopNode(old.Name);
        }

        Assert.Matches(@"^attempt 1, run \d\d$", (await Case.GetStatusAsync()).Result);
        Assert.InRange(replacements, 9, 14);
        Assert.Equal(Enumerable.Range(0, 60).Select(part => $"{part}"), Effects);
    }

    [Fact]
    public async Task Step_ThatProgressesBetweenCrashes_IsNotBlocked()
    {
        await StartCaseAsync(run => ImportAsync(run, parts: 12), nodes: 5);

        for (var kills = 1; kills <= 4; kills++)
        {
            for (var before = Effects.Length; Effects.Length < before + 2 && ReadStored().Phase == WorkflowPhase.Running;)
            {
                await RunAsync(seconds: 10);
            }

            await Cluster.KillOwnerOf<ICase>(Key);
        }

        Assert.Equal("attempt 1, run 5", (await Cluster.RunToEnd(Case)).Result);
    }

    [Fact]
    public async Task Checkpoints_ThatAreNotAwaitedOneByOne_ShareRequestsAndKeepTheLatest()
    {
        const int Count = 5_000;
        await StartCaseAsync(run => run.Context.StepAsync("import", async step =>
        {
            await Task.WhenAll(Enumerable.Range(1, Count).Select(step.CheckpointAsync));
            Record("stored");
            await Task.Delay(Day, run.Clock, step.CancellationToken);
            return "";
        }));

        await WaitUntilAsync(() => Effects.Length > 0);

        var stored = ReadStored().Open[0];
        Assert.Equal($"{Count}", stored.Checkpoint?.Text);
        Assert.InRange(stored.CheckpointNumber, 1, Count - 1);
    }

    [Fact]
    public async Task Checkpoint_OfAnotherAttemptOrOutOfOrder_IsNotStored()
    {
        await StartCaseAsync(run => ImportAsync(run, parts: 60));
        Assert.Equal("2", Assert.Single((await RunAsync(seconds: 25)).Open).Checkpoint?.GetRawText());
        var attempt = ReadStored().Open[0].Attempt!;

        Assert.Equal(
            "\"Stop\"", await CallSystemAsync("case", Key, "$checkpoint", "checkpoint", new StepCheckpoint("other", 9, new("50"))));
        await CallSystemAsync("case", Key, "$checkpoint", "checkpoint", new StepCheckpoint(attempt, 1, new("1")));

        Assert.Equal(("2", 2), (ReadStored().Open[0].Checkpoint?.Text, ReadStored().Format));
    }

    [Fact]
    public async Task CheckpointTimeout_WithoutProgress_FailsTheAttemptAndTheNextContinues()
    {
        // The timeout also passes in real time, so each part leaves a wide margin. Two parts together exceed the timeout.
        var (part, timeout) = (TimeSpan.FromSeconds(70), TimeSpan.FromSeconds(130));
        await StartCaseAsync(run => run.Context.StepAsync(
            "import",
            async step =>
            {
                for (var number = step.GetCheckpoint<int>(); number < 3; number++)
                {
                    await Task.Delay(number == 2 && step.Attempt == 1 ? Day : part, run.Clock, step.CancellationToken);
                    Record($"part {number} in attempt {step.Attempt}");
                    await step.CheckpointAsync(number + 1);
                }

                return "imported";
            },
            new() { Timeout = Day, CheckpointTimeout = timeout }));

        Assert.Equal("imported", (await RunAsync(seconds: 600)).Result);

        Assert.Equal(["part 0 in attempt 1", "part 1 in attempt 1", "part 2 in attempt 2"], Effects);
        Assert.True(IsLogged("stored no checkpoint"));
    }

    [Fact]
    public async Task Checkpoint_OfACancelledStepThatIgnoresItsToken_EndsTheStep()
    {
        await StartCaseAsync(run => run.Context.StepAsync<string>(
            "import",
            async step =>
            {
                while (true)
                {
                    await Task.Delay(Part, run.Clock, CancellationToken.None);
                    await step.CheckpointAsync("working");
                }
            },
            run.Token));
        await RunAsync(seconds: 15);

        await Case.CancelAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await RunAsync(seconds: 10)).Phase);
    }

    [Theory]
    [InlineData(1, 20_000, "value-too-large")]
    [InlineData(10, 15_000, "limit-exceeded")]
    public async Task Checkpoints_ThatAreTooLarge_Block(int steps, int bytes, string code)
    {
        await StartCaseAsync(async run =>
        {
            await Task.WhenAll(Enumerable.Range(0, steps).Select(number => run.Context.StepAsync($"import {number}", async step =>
            {
                await step.CheckpointAsync(new string('x', bytes));
                await Task.Delay(Day, run.Clock, step.CancellationToken);
            })));
            return "";
        });

        await WaitUntilAsync(() => ReadStored().Phase == WorkflowPhase.Blocked);

        AssertBlocked(await WaitUntilNotRunningAsync(), code, "The checkpoint of 'import");
    }

    [Fact]
    public async Task StepContext_ThatATestCreates_KeepsItsCheckpointInMemory()
    {
        var step = new StepContext("id", 1, default);
        Assert.Null(step.GetCheckpoint<string>());

        await step.CheckpointAsync("page 2");

        Assert.Equal("page 2", step.GetCheckpoint<string>());
    }

    private Task<string> ImportAsync(Run run, int parts) => run.Context.StepAsync(
        "import",
        async step =>
        {
            for (var part = step.GetCheckpoint<int>(); part < parts; part++)
            {
                await Task.Delay(Part, run.Clock, step.CancellationToken);
                Record($"{part}");
                await step.CheckpointAsync(part + 1);
            }

            return $"attempt {step.Attempt}, run {step.Run}";
        },
        new() { MaxAttempts = 1, Timeout = Day });
}
