using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>Jobs that are enqueued while another job has their ID. They have two attempts.</summary>
public sealed class WaitingJobIdTests(ITestOutputHelper output) : ClusterTest(output), IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private MeshTestCluster _cluster = null!;

    [MeshService("search")]
    public interface ISearch
    {
        Task Sync(string name);

        Task Rebuild(string name);
    }

    public Task InitializeAsync()
    {
        Work.Run = (name, _) => name switch
        {
            "hold" => _release.Task,
            "fail" => throw new IOException("The index is down."),
            _ => Task.CompletedTask,
        };
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        _release.TrySetResult();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Enqueue_WhileTheJobRuns_RunsTheNewestJobAfterIt(bool isStateful)
    {
        await StartSearchAsync(isStateful);
        await EnqueueAsync("hold");
        await WaitUntilAsync(() => !Work.Started.IsEmpty);

        await EnqueueAsync("first", "second", "third");
        Assert.Equal(["hold"], Work.Started);
        _release.SetResult();
        await _cluster.WaitUntilIdleAsync();

        Assert.Equal(["hold", "third"], Work.Started);
        Assert.Empty(_cluster.Database.Tables.AllMail);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Enqueue_JobIsScheduledOrRetrying_ReplacesItNoLaterThanEitherWasDue(bool isStateful)
    {
        await StartSearchAsync(isStateful);
        await EnqueueAfterAsync(Hour, "replaced");
        await EnqueueAsync("at once");
        await EnqueueAfterAsync(Hour, "replaced");
        await EnqueueAfterAsync(9 * Hour, "in an hour");
        Assert.Equal(["at once"], Work.Started);
        await _cluster.AdvanceAsync(Hour);

        await EnqueueAsync("fail");
        await EnqueueAfterAsync(9 * Hour, "for the retry");
        await _cluster.AdvanceAsync(Hour);

        Assert.Equal(["at once", "in an hour", "fail", "for the retry"], Work.Started);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Enqueue_DuringAnAttemptThatFails_RunsInPlaceOfTheRetry(bool isStateful)
    {
        await StartSearchAsync(isStateful);
        await EnqueueAsync("hold");
        await WaitUntilAsync(() => !Work.Started.IsEmpty);
        await EnqueueAsync("newer");

        _release.SetException(new IOException("The index is down."));
        await _cluster.WaitUntilIdleAsync();
        await _cluster.AdvanceAsync(Hour);

        Assert.Equal(["hold", "newer"], Work.Started);
    }

    [Fact]
    public async Task Enqueue_MoreDuplicatesThanAMailboxHolds_FailsNoSendAndKeepsOne()
    {
        await StartSearchAsync(isStateful: false);
        await EnqueueAsync("hold");
        await WaitUntilAsync(() => !Work.Started.IsEmpty);

        for (var batch = 0; batch < 3; batch++)
        {
            await EnqueueAsync([.. Enumerable.Repeat($"batch {batch}", 4_000)]);
        }

        await WaitUntilAsync(() => _cluster.Database.Tables.AllMail.Count() == 2);
        _release.SetResult();
        await _cluster.WaitUntilIdleAsync();
        Assert.Equal(["hold", "batch 2"], Work.Started);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Enqueue_JobHasFailed_ReplacesItAndWarns(bool isStateful)
    {
        await StartSearchAsync(isStateful);
        await EnqueueAsync("fail");
        await _cluster.AdvanceAsync(Hour);

        await EnqueueAsync("first", "second");
        await _cluster.WaitUntilIdleAsync();

        Assert.Equal(["fail", "fail", "second"], Work.Started);
        Assert.Equal(MeshJobState.Succeeded, (await _cluster.FindJobAsync<ISearch>("tea"))?.State);
        Assert.Empty(_cluster.Database.Tables.AllMail);
        Assert.True(IsLogged("Failed job replaced", "The index is down."));
    }

    [Theory]
    [InlineData(false, "hold", "hold")]
    [InlineData(true, "hold", "hold")]
    [InlineData(false, "other", "hold other")]
    [InlineData(false, "hold other", "hold other")]
    [InlineData(false, "other hold", "hold hold")]
    public async Task Enqueue_OptionIsOff_DropsOnlyAnEqualCallDuringTheAttempt(bool isStateful, string enqueued, string started)
    {
        await StartSearchAsync(isStateful);
        await RebuildAsync("hold");
        await WaitUntilAsync(() => !Work.Started.IsEmpty);

        await RebuildAsync(enqueued.Split(' '));
        await _cluster.Settle();
        _release.SetResult();
        await _cluster.WaitUntilIdleAsync();

        Assert.Equal(started.Split(' '), Work.Started);

        ValueTask RebuildAsync(params string[] names) =>
            _cluster.SendAsync(messages => Array.ForEach(names, name => messages.Job<ISearch>("tea").Enqueue(search => search.Rebuild(name))));
    }

    [Fact]
    public async Task Startup_AttributeHasOnlyThisOption_DoesNotWarn()
    {
        await StartSearchAsync(isStateful: false);

        Assert.False(IsLogged("has no effect"));
    }

    private async Task StartSearchAsync(bool isStateful) => _cluster = await StartAsync(
        mesh => _ = isStateful ? mesh.AddService<ISearch, StatefulSearch>() : mesh.AddService<ISearch, Search>(),
        "mesh.service-defaults.message-attempts = 2");

    private async Task EnqueueAfterAsync(TimeSpan delay, string name)
    {
        await _cluster.SendAsync(messages => messages.Job<ISearch>("tea").EnqueueAfter(delay, search => search.Sync(name)));
        await _cluster.Settle();
    }

    private async Task EnqueueAsync(params string[] names)
    {
        await _cluster.SendAsync(messages => Array.ForEach(names, name => messages.Job<ISearch>("tea").Enqueue(search => search.Sync(name))));
        await _cluster.Settle();
    }

    private class Search(JobWork work) : ISearch
    {
        public Task Sync(string name) => RunAsync(name);

        [MessageOptions(UniqueOnlyWhileWaiting = false)]
        public Task Rebuild(string name) => RunAsync(name);

        protected virtual Task RunAsync(string name)
        {
            work.Started.Enqueue(name);
            return work.Run(name, default);
        }
    }

    private sealed class StatefulSearch(JobWork work, IState<FinishedJobs> state) : Search(work)
    {
        protected override async Task RunAsync(string name)
        {
            await base.RunAsync(name);
            state.Value = new() { Names = state.Value.Names.Add(name) };
        }
    }
}
