using System.Text.RegularExpressions;
using Mesh.Configuration;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed partial class JobCancellationTests(ITestOutputHelper output) : JobClusterTest(output)
{
    [Theory]
    [InlineData(false, MessageOrder.Relaxed)]
    [InlineData(false, MessageOrder.Strict)]
    [InlineData(true, MessageOrder.Relaxed)]
    [InlineData(true, MessageOrder.Strict)]
    public async Task CancelJob_JobsInEachState_NoFurtherAttemptBegins(bool isStateful, MessageOrder order)
    {
        await StartReportsAsync(isStateful, reports => (reports.MessageOrder, reports.BackgroundLimit) = (order, 2));
        var failed = await EnqueueAsync("fail");
        await PassAsync(Minute);
        (string Id, MeshJobState Before, MeshJobState After, int Attempts)[] jobs =
        [
            (failed, MeshJobState.Failed, MeshJobState.Canceled, 2),
            (await EnqueueAsync("fail"), MeshJobState.Retrying, MeshJobState.Canceled, 1),
            (await EnqueueAsync("scheduled", Hour), MeshJobState.Scheduled, MeshJobState.Canceled, 0),
            (await EnqueueAsync("ended"), MeshJobState.Succeeded, MeshJobState.Succeeded, 1),
            (await EnqueueAsync("hold"), MeshJobState.Running, MeshJobState.Succeeded, 1),
            (await EnqueueAsync("hold and fail"), MeshJobState.Running, MeshJobState.Canceled, 1),
            (await EnqueueAsync("queued"), MeshJobState.Queued, MeshJobState.Canceled, 0),
        ];
        await Assert.AllAsync(jobs, job => AssertJobAsync(job.Id, job.Before));

        await SendAsync(messages => Array.ForEach(jobs, job => messages.CancelJob<IReports>(job.Id)));
        await ReleaseAsync();

        await Assert.AllAsync(jobs, job => AssertJobAsync(job.Id, job.After, job.Attempts));
        Assert.Equal(["fail", "fail", "fail", "ended", "hold", "hold and fail"], Work.Started);
        Assert.Empty(Cluster.Database.Tables.AllMail);
    }

    [Theory]
    [InlineData(false, 2, false)]
    [InlineData(false, 1, false)]
    [InlineData(false, 2, true)]
    [InlineData(false, 1, true)]
    [InlineData(true, 2, false)]
    [InlineData(true, 1, true)]
    public async Task Cancel_AttemptThenFails_LogsTheCancellationAndNoNextStep(bool isStateful, int attempts, bool signals)
    {
        await StartReportsAsync(isStateful, reports => reports.MessageAttempts = attempts);
        var id = await EnqueueAsync("hold and fail");
        await WaitForStartsAsync(1);

        await (signals ? Cluster.CancelJobAsync<IReports>(id).AsTask() : CancelAsync(id));
        await ReleaseAsync();

        await AssertJobAsync(id, MeshJobState.Canceled);
        Assert.True(IsLogged("canceled", id));
        Assert.DoesNotContain(Log, line => NextStep().IsMatch(line));
    }

    [Fact]
    public async Task CancelJob_PauseLastsBeyondTheDueTime_Wins()
    {
        await StartReportsAsync();
        var id = await EnqueueAsync("canceled", Minute);
        await EnqueueAsync("kept", Minute);
        await Cluster.PauseAsync(PauseTarget.Service(Service));
        await PassAsync(Hour);
        Assert.Empty(Work.Started);

        await CancelAsync(id);
        await Cluster.ResumeAsync(PauseTarget.Service(Service));
        await Cluster.Settle();

        Assert.Equal(["kept"], Work.Started);
    }

    [Fact]
    public async Task CancelJob_FailedJobUnderStrictOrder_HasBlockedNoMessage()
    {
        await StartReportsAsync(isStateful: true, reports => (reports.MessageOrder, reports.MessageAttempts) = (MessageOrder.Strict, 1));
        var id = await EnqueueAsync("fail");
        await SendAsync(messages => messages.To<IReports>(id).Send(reports => reports.Run("message")));
        Assert.Equal(["fail", "message"], Work.Started);

        await CancelAsync(id);

        Assert.Equal(["fail", "message"], Work.Started);
        await AssertJobAsync(id, MeshJobState.Canceled);
        Assert.Contains(Log, line => NextStep().IsMatch(line));
        Assert.True(IsLogged("Job canceled", id));
    }

    [GeneratedRegex("Message delivery failed|Last message attempt failed|Message parked")]
    private static partial Regex NextStep();
}
