using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Mesh.Inspection;
using Mesh.Tests.Support;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Workflows;

/// <summary>The commands of <c>pbm workflows</c> with <c>--all</c>.</summary>
public sealed class BulkInstanceCommandTests(WorkflowNode node) : IClassFixture<WorkflowNode>
{
    private readonly FakeTimeProvider _clock = new();

    private WorkflowOperations Operations => node.Host.Services.GetRequiredService<WorkflowOperations>();

    [Theory]
    [InlineData("cancel", WorkflowPhase.Cancelled)]
    [InlineData("terminate", WorkflowPhase.Terminated)]
    public async Task EndAndDelete_WithAFilter_CountFirstAndChangeOnlyMatches(string verb, WorkflowPhase ended)
    {
        await StartAsync("tea", $"{verb}-1", $"{verb}-2", verb);
        await StartAsync(SampleWorkflow.Buggy, $"{verb}-3");
        string[] filter = ["delivery", "--all", "--prefix", $"{verb}-"];

        (await node.Host.RunPbmAsync(["workflows", verb, .. filter])).AssertFailed(1, $"would {verb} 3 instances", "--yes");
        Assert.Equal(WorkflowPhase.Running, await GetPhaseAsync($"{verb}-1"));
        Mentions.All(await node.GetOutputAsync([verb, .. filter, "--phase", "running", "--yes"]), "Found 2", "2 instances of delivery.");
        Assert.Equal(ended, await GetPhaseAsync($"{verb}-1"));
        Mentions.All(await node.GetOutputAsync([verb, .. filter, "--phase", "running", "--yes"]), "No instance");

        (await node.Host.RunPbmAsync(["workflows", "delete", .. filter])).AssertFailed(1, "would delete 2 instances");
        Assert.Equal(2, (int)(await node.GetJsonAsync(["delete", .. filter, "--yes"]))["changed"]!);
        Assert.Equal(WorkflowPhase.NotStarted, await GetPhaseAsync($"{verb}-2"));
        Assert.Equal((WorkflowPhase.Blocked, WorkflowPhase.Running), (await GetPhaseAsync($"{verb}-3"), await GetPhaseAsync(verb)));
    }

    [Fact]
    public async Task Terminate_Retrying_LeavesOtherRunningInstances()
    {
        await StartAsync(SampleWorkflow.Troubled, "retrying-1");
        await StartAsync("tea", "retrying-2");

        await node.GetOutputAsync("terminate", "delivery", "--all", "--prefix", "retrying-", "--retrying", "--reason", "outage", "-y");

        Mentions.All(await node.GetOutputAsync("show", "delivery", "retrying-1"), "Terminated", "outage");
        Assert.Equal(WorkflowPhase.Running, await GetPhaseAsync("retrying-2"));
    }

    [Fact]
    public async Task Retry_Retrying_EndsThePauseBeforeTheNextAttempt()
    {
        var troubled = (await StartAsync(SampleWorkflow.Troubled, "now-1"))[0];
        await StartAsync("tea", "now-2");

        Mentions.All(await node.GetOutputAsync("retry", "delivery", "--all", "--retrying", "--prefix", "now-"), "Retried 1 instance");

        await Eventually.Async(
            async () => (await troubled.GetStatusAsync()).Open.Any(step => step.FailedAttempts == 2), () => "no second attempt", Patience);
    }

    [Fact]
    public async Task Resume_InstancesBlockAgainAndOthersStart_VisitsEachOriginalOnce()
    {
        await StartAsync(SampleWorkflow.Buggy, "again-1", "again-2", "again-3");
        var visited = new ConcurrentBag<string>();

        var output = await ResumeAsync("again-", async (service, key, token) =>
        {
            visited.Add(key);
            _clock.Advance(TimeSpan.FromSeconds(2));
            await StartAsync(SampleWorkflow.Buggy, $"{key}-later");
            return await Operations.ResumeAsync(service, key, token);
        }).ToListAsync();

        Assert.Equal(["again-1", "again-2", "again-3"], visited.Order(StringComparer.Ordinal));
        Assert.Contains(output, line => line.Parts[0].Line!.Value[0].Text == "Processed 2 of 3 instances.");
        Assert.Equal(
            """{"matched":3,"changed":3,"blocked":3,"skipped":0,"failed":0}""",
            output.Select(line => line.Document).OfType<JsonNode>().Single().ToJsonString());
    }

    [Fact]
    public async Task Resume_WithARate_WaitsBetweenInstances()
    {
        await StartAsync(SampleWorkflow.Buggy, "paced-1", "paced-2", "paced-3");
        var startedAt = TimeProvider.System.GetTimestamp();

        var result = await node.GetJsonAsync(["resume", "delivery", "--all", "--prefix", "paced-", "--rate", "4"]);

        Assert.Equal(3, (int)result["changed"]!);
        Assert.True(TimeProvider.System.GetElapsedTime(startedAt) >= TimeSpan.FromMilliseconds(450));
    }

    [Fact]
    public async Task Cancel_RepeatedForABlockedInstance_SkipsTheInstance()
    {
        await StartAsync(SampleWorkflow.Buggy, "twice");
        string[] command = ["cancel", "delivery", "--all", "--prefix", "twice", "--yes"];

        Mentions.All(await node.GetOutputAsync(command), "Canceled 1 instance", "Blocked afterward: 1");
        Mentions.All(await node.GetOutputAsync(command), "Canceled 0 instances", "Skipped 1");
    }

    [Theory]
    [InlineData(Outcome.Refused, "3 instances of delivery. The first errors")]
    [InlineData(Outcome.Rejected, "2 instances of delivery. The command stopped early")]
    public async Task Resume_CallsFail_StopsEarlyUnlessTheyAreRefused(Outcome outcome, string summary)
    {
        await StartAsync(SampleWorkflow.Buggy, "error-1", "error-2", "error-3");

        var run = ResumeAsync("error-", (_, key, _) => throw new MeshException("test", $"No luck with {key}.", outcome, default));

        var exception = await Assert.ThrowsAsync<CommandFailedException>(async () => await run.ToListAsync());
        Mentions.All(exception.Message, summary, "No luck with error-1.");
    }

    [Theory]
    [InlineData("terminate", "delivery", "--yes")]
    [InlineData("resume", "delivery", "--prefix", "a")]
    public async Task Command_WithoutKeyOrAll_IsAUsageError(params string[] words) =>
        (await node.Host.RunPbmAsync(["workflows", .. words])).AssertFailed(2, "KEY is missing");

    [Theory]
    [InlineData("cannot be combined", "terminate", "delivery", "a", "--all", "--yes")]
    [InlineData("cannot be combined", "terminate", "delivery", "a", "--phase", "blocked")]
    [InlineData("Unknown option \"--retrying\"", "resume", "delivery", "--all", "--retrying")]
    [InlineData("--rate is \"0\"", "retry", "delivery", "--all", "--rate", "0")]
    [InlineData("--prefix is empty", "terminate", "delivery", "--all", "--prefix", "", "--yes")]
    [InlineData("one of these: failed.", "retry", "delivery", "--all", "--phase", "running")]
    [InlineData("Its workflows: delivery", "retry", "nothing", "--all")]
    public async Task Command_InvalidArguments_Fails(string mention, params string[] words) =>
        (await node.Host.RunPbmAsync(["workflows", .. words])).AssertFailed(1, mention);

    private IAsyncEnumerable<Output> ResumeAsync(string prefix, InstanceChange change) =>
        new BulkInstanceCommand(Operations, InstanceAction.Resume, new("delivery", [WorkflowPhase.Blocked], prefix, false), change, _clock)
        {
            PageSize = 2,
            MaxUnansweredInARow = 2,
        }.RunAsync(isConfirmed: true, default);

    private Task<IDelivery[]> StartAsync(string item, params string[] keys) =>
        Task.WhenAll(keys.Select(key => SampleWorkflow.StartAsync(node.Host, key, item)));

    private async Task<WorkflowPhase> GetPhaseAsync(string key) => (await Operations.GetStatusAsync("delivery", key, default)).Phase;
}
