using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class OldestWaitTests(ITestOutputHelper output) : BackgroundWorkTest(output)
{
    private const string OneWorker = "mesh.services.post { background-limit = 1, background-timeout = 1h }";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task OldestWait_OlderWorkIsRunning_IsTheWaitOfTheQueuedJob(bool isReminder)
    {
        await StartClusterAsync(_ => Task.FromResult(""), hocon: OneWorker);
        if (isReminder)
        {
            await Cluster.Get<IPost>("a").Remind("slow");
            await Background.ChangeAsync(BackgroundAction.RunNow, Select("post", BackgroundState.Scheduled));
            Clock.Advance(TimeSpan.FromSeconds(1));
        }
        else
        {
            await Cluster.SendAsync(messages => messages.Enqueue<IPost>(post => post.Deliver("slow")));
        }

        await WaitUntilAsync(() => !Office.Begun.IsEmpty);
        Clock.Advance(TimeSpan.FromSeconds(20));
        await Cluster.SendAsync(messages => messages.Enqueue<IPost>(post => post.Deliver("next")));
        Clock.Advance(TimeSpan.FromSeconds(3));

        Assert.Equal(TimeSpan.FromSeconds(3), await GetOldestWaitAsync());
    }

    [Fact]
    public async Task OldestWait_MessageWasTakenWithTheRunningMessage_IncludesIt()
    {
        await StartClusterAsync(_ => Task.FromResult(""), hocon: OneWorker);
        await Cluster.SendAsync(messages =>
        {
            messages.To<IPost>("a").Send(post => post.Deliver("slow"));
            messages.To<IPost>("a").Send(post => post.Deliver("next"));
        });
        await WaitUntilAsync(() => !Office.Begun.IsEmpty);

        Clock.Advance(TimeSpan.FromSeconds(20));

        Assert.Equal(TimeSpan.FromSeconds(20), await GetOldestWaitAsync());
    }

    private async Task<TimeSpan> GetOldestWaitAsync() =>
        (await Background.GetOverviewAsync()).Summaries.Single(summary => summary.Name == "post").OldestWait;
}
