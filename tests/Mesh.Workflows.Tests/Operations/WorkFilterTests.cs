using Xunit.Abstractions;
using static Mesh.BackgroundState;

namespace Mesh.Workflows.Tests;

public sealed class WorkFilterTests(ITestOutputHelper output) : BackgroundWorkTest(output)
{
    [MeshService("exports")]
    public interface IExports
    {
        [MeshMethod("csv")]
        Task ExportAsync();

        [MeshMethod("Archive")]
        Task Pack();

        [MeshMethod("store")]
        Task Archive();
    }

    [Fact]
    public async Task List_RunningJob_MatchesItsArgumentItsTimeAndItsCSharpName()
    {
        await StartClusterAsync(_ => Task.FromResult(""));
        var (running, sentAt) = (Select("post", Running), Clock.GetUtcNow());
        await Cluster.SendAsync(messages => messages.Enqueue<IPost>(post => post.Deliver("slow")));
        await WaitUntilAsync(() => !Office.Begun.IsEmpty);

        Assert.Single(await FindAsync(running with { ArgumentText = "slow" }));
        Assert.Single(await FindAsync(running with { Method = nameof(IPost.Deliver) }));
        Assert.Single(await FindAsync(running with { CreatedFrom = sentAt }));
        Assert.Empty(await FindAsync(running with { CreatedBefore = sentAt }));
        Assert.Empty(await FindAsync(running with { ArgumentText = "fast" }));
        Assert.Empty(await FindAsync(running with { ArgumentText = "slow", Method = nameof(IPost.Remind) }));
    }

    [Fact]
    public async Task List_RunningReminder_MatchesItsArgument()
    {
        await StartClusterAsync(_ => Task.FromResult(""));
        await Cluster.Get<IPost>("a").Remind("slow");
        await Background.ChangeAsync(BackgroundAction.RunNow, Select("post", Scheduled));
        Clock.Advance(TimeSpan.FromSeconds(1));
        await WaitUntilAsync(() => !Office.Begun.IsEmpty);

        Assert.Single(await FindAsync(Select("post", Running) with { ArgumentText = "slow" }));
        Assert.Empty(await FindAsync(Select("post", Running) with { ArgumentText = "fast" }));
    }

    [Fact]
    public async Task Delete_ByCSharpName_DeletesADelayedJobButNoReminderWithASimilarName()
    {
        await StartClusterAsync(_ => Task.FromResult(""));
        await Cluster.Get<IPost>("a").Remind("deliver");
        await Cluster.SendAsync(messages => messages.EnqueueAfter<IPost>(Day, post => post.Deliver("later")));
        await WaitForCountsAsync("post", "2 0 0 0 0 0");

        await Background.ChangeAsync(BackgroundAction.Delete, Select("post", Scheduled) with { Method = nameof(IPost.Deliver) });

        Assert.Equal("a", Assert.Single(await ListAsync("post", Scheduled)).Key);
    }

    [Fact]
    public async Task List_RenamedMethods_PrefersTheNameThatMessagesShow()
    {
        Configure = mesh => mesh.AddService<IExports, Exports>();
        await StartClusterAsync(_ => Task.FromResult(""));
        await Cluster.PauseAsync(PauseTarget.Service("exports"));
        await Cluster.SendAsync(messages =>
        {
            messages.Enqueue<IExports>(exports => exports.ExportAsync());
            messages.Enqueue<IExports>(exports => exports.Pack());
            messages.Enqueue<IExports>(exports => exports.Archive());
        });

        Assert.Equal("csv", Assert.Single(await FindAsync(Select("exports", Queued) with { Method = "ExportAsync" })).Method);
        Assert.Equal("Archive", Assert.Single(await FindAsync(Select("exports", Queued) with { Method = "Archive" })).Method);
    }

    private async Task<IReadOnlyList<BackgroundItem>> FindAsync(BackgroundFilter filter) => (await Background.ListAsync(filter)).Items;

    public sealed class Exports : IExports
    {
        public Task ExportAsync() => Task.CompletedTask;

        public Task Pack() => Task.CompletedTask;

        public Task Archive() => Task.CompletedTask;
    }
}
