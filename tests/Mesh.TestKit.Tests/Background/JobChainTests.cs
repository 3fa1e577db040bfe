using System.Transactions;
using Mesh.Keys;
using Mesh.Storage;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>Cancels a job while it runs and enqueues its own ID.</summary>
public sealed class JobChainTests(ITestOutputHelper output) : ClusterTest(output), IAsyncLifetime
{
    private const string Id = "feed/7";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private MeshTestCluster _cluster = null!;

    [MeshService("feeds")]
    public interface IFeeds
    {
        /// <summary>Runs the words of its script. The successor's script is "next".</summary>
        Task Poll(string script);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _release.TrySetResult();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(false, "hold cancel enqueue")]
    [InlineData(false, "cancel hold enqueue")]
    [InlineData(false, "cancel enqueue hold")]
    [InlineData(false, "hold cancel enqueue fail")]
    [InlineData(true, "hold cancel enqueue")]
    public async Task Cancel_WhileTheJobRuns_CoversItsSuccessor(bool isStateful, string script)
    {
        await StartAndHoldAsync(isStateful, script);

        await _cluster.SendAsync(messages => messages.Job<IFeeds>(Id).Cancel());
        await ReleaseAsync();

        await AssertCanceledAsync(script);
        Assert.True(IsLogged("Job canceled", Id));
    }

    [Theory]
    [InlineData(false, "hold cancel enqueue")]
    [InlineData(false, "cancel enqueue hold")]
    [InlineData(false, "record hold store")]
    [InlineData(true, "hold cancel enqueue")]
    public async Task CancelJobAsync_JobHasNoToken_CoversItsSuccessor(bool isStateful, string script)
    {
        await StartAndHoldAsync(isStateful, script);

        Assert.True(await _cluster.CancelJobAsync<IFeeds>(Id));
        await ReleaseAsync();

        await AssertCanceledAsync(script);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Replacement_WhileTheJobRuns_BeatsItsSuccessor(bool isStateful)
    {
        await StartAndHoldAsync(isStateful, "hold cancel enqueue");

        await _cluster.SendAsync(messages =>
        {
            messages.Job<IFeeds>(Id).Cancel();
            messages.Job<IFeeds>(Id).Enqueue(feeds => feeds.Poll("replacement"));
        });
        await ReleaseAsync();

        Assert.Equal(["hold cancel enqueue", "replacement"], Work.Started);
    }

    [Theory]
    [InlineData(false, "hold cancel enqueue")]
    [InlineData(false, "hold cancel enqueue fail")]
    [InlineData(false, "hold cancel cancel enqueue fail")]
    [InlineData(false, "hold cancel enqueue cancel enqueue")]
    [InlineData(true, "hold cancel enqueue")]
    [InlineData(true, "hold delete cancel enqueue")]
    public async Task Chain_OnlyAnEarlierJobWasCanceled_Continues(bool isStateful, string script)
    {
        await StartAndHoldAsync(isStateful, script);

        await ReleaseAsync();

        Assert.Equal([script, "next"], Work.Started);
        Assert.Empty(_cluster.Database.Tables.AllMail);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Enqueue_ByAnotherSenderWhileTheJobRuns_BeatsItsSuccessor(bool isStateful)
    {
        await StartAndHoldAsync(isStateful, "hold enqueue");

        await _cluster.SendAsync(messages => messages.Job<IFeeds>(Id).Enqueue(feeds => feeds.Poll("newer")));
        await ReleaseAsync();

        Assert.Equal(["hold enqueue", "newer"], Work.Started);
    }

    [Fact]
    public async Task Chain_AttemptFailsWithoutItsOwnCancellation_IsRetriedInPlaceOfItsSuccessor()
    {
        await StartAndHoldAsync(isStateful: false, "hold enqueue fail");

        await ReleaseAsync();

        Assert.InRange(Work.Started.Count, 2, int.MaxValue);
        Assert.DoesNotContain("next", Work.Started);
    }

    [Fact]
    public async Task Chain_OnlyTheFailedAttemptEnqueues_RunsTheSuccessorAfterTheRetry()
    {
        await StartAndHoldAsync(isStateful: false, "hold once");

        await ReleaseAsync();

        Assert.Equal(["hold once", "hold once", "next"], Work.Started);
        Assert.Empty(_cluster.Database.Tables.AllMail);
    }

    [Fact]
    public async Task Chain_JobWithASuccessorIsParked_ShowsOnlyThatJobUntilItIsCanceled()
    {
        await StartAndHoldAsync(isStateful: false, "hold enqueue fail");
        await ReleaseAsync();
        await _cluster.AdvanceAsync(120 * Minute);

        Assert.Equal(MeshJobState.Failed, (await _cluster.FindJobAsync<IFeeds>(Id))?.State);
        Assert.Empty((await _cluster.Background.ListAsync(new() { Name = "feeds", State = BackgroundState.Running })).Items);
        Assert.True(await _cluster.CancelJobAsync<IFeeds>(Id));
        await _cluster.WaitUntilIdleAsync();
        Assert.Empty(_cluster.Database.Tables.AllMail);
        Assert.DoesNotContain("next", Work.Started);
    }

    [Fact]
    public async Task Delete_QueuedWorkWhileACanceledJobRuns_KeepsTheCancellation()
    {
        await StartAndHoldAsync(isStateful: false, "hold fail");
        await _cluster.SendAsync(messages => messages.Job<IFeeds>(Id).Cancel());

        await _cluster.Background.ChangeAsync(BackgroundAction.Delete, new() { Name = "feeds", State = BackgroundState.Queued });
        await ReleaseAsync();

        await AssertCanceledAsync("hold fail");
    }

    [Fact]
    public async Task Successor_ArrivesAfterItsCanceledAttemptHasEnded_IsDropped()
    {
        await StartAndHoldAsync(isStateful: false, "hold fail");
        var (key, job) = Assert.Single(_cluster.Database.Tables.AllMail);
        await _cluster.SendAsync(messages => messages.Job<IFeeds>(Id).Cancel());
        await ReleaseAsync();

        var late = new StoredCall(job.Method, job.Body) { Kind = WorkKind.Job, HasChosenId = true, Links = new() { Parent = new(job.Seq) } };
        await _cluster.Database.RunAsync(tables => (tables.Send(late.ToMessage(key)), true));
        await _cluster.WaitUntilIdleAsync();

        await AssertCanceledAsync("hold fail");
    }

    [Fact]
    public async Task Chain_AttemptFailsAfterItHasEnqueuedItsSuccessor_Warns()
    {
        await StartAndHoldAsync(isStateful: false, "hold cancel enqueue fail");

        await ReleaseAsync();

        Assert.True(IsLogged("Warning", "The feed is down."));
    }

    private static async Task RunAsync(JobWork work, string script, Func<Action<IMessages>, ValueTask> send, Func<string, Task> other)
    {
        work.Started.Enqueue(script);
        foreach (var word in script.Split(' '))
        {
            await (word switch
            {
                "hold" => work.Run(word, default),
                "cancel" => send(messages => messages.Job<IFeeds>(Id).Cancel()).AsTask(),
                "enqueue" => send(EnqueueNext).AsTask(),
                "fail" => throw new IOException("The feed is down."),
                "once" when work.Started.Count == 1 => EnqueueAndFailAsync(),
                _ => other(word),
            });
        }

        async Task EnqueueAndFailAsync()
        {
            await send(EnqueueNext);
            throw new IOException("The feed is down.");
        }
    }

    private static void EnqueueNext(IMessages messages) => messages.Job<IFeeds>(Id).EnqueueAfter(Minute, feeds => feeds.Poll("next"));

    /// <summary>The job replaces a scheduled job, so its ID already has the record of a cancellation.</summary>
    private async Task StartAndHoldAsync(bool isStateful, string script)
    {
        var isHeld = false;
        Work.Run = (_, _) =>
        {
            Volatile.Write(ref isHeld, true);
            return _release.Task;
        };
        _cluster = await StartAsync(
            mesh => _ = isStateful ? mesh.AddService<IFeeds, StatefulFeeds>() : mesh.AddService<IFeeds, StatelessFeeds>());
        await _cluster.SendAsync(messages =>
        {
            EnqueueNext(messages);
            messages.Job<IFeeds>(Id).Cancel();
        });
        await _cluster.WaitUntilIdleAsync();
        await _cluster.SendAsync(messages => messages.Job<IFeeds>(Id).Enqueue(feeds => feeds.Poll(script)));
        await WaitUntilAsync(() => Volatile.Read(ref isHeld));
    }

    private async Task ReleaseAsync()
    {
        _release.SetResult();
        await _cluster.WaitUntilIdleAsync();
        await _cluster.AdvanceAsync(10 * Minute);
    }

    private async Task AssertCanceledAsync(string script)
    {
        Assert.Equal([script], Work.Started);
        Assert.Equal(MeshJobState.Canceled, (await _cluster.FindJobAsync<IFeeds>(Id))?.State);
        Assert.Empty(_cluster.Database.Tables.AllMail);
    }

    private sealed class StatelessFeeds(JobWork work, IMesh mesh) : IFeeds
    {
        public async Task Poll(string script)
        {
            if (script != "record hold store")
            {
                await RunAsync(work, script, write => mesh.SendAsync(write), _ => Task.CompletedTask);
                return;
            }

            // The scope delays the insert, as a DbContext does, so the send cannot notice the cancellation.
            work.Started.Enqueue(script);
            using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
            await mesh.SendAsync(messages =>
            {
                messages.Job<IFeeds>(Id).Cancel();
                EnqueueNext(messages);
            });
            await work.Run(script, default);
            scope.Complete();
        }
    }

    private sealed class StatefulFeeds(JobWork work, IState<FinishedJobs> state, IMessages messages) : IFeeds
    {
        public Task Poll(string script) => RunAsync(
            work,
            script,
            write =>
            {
                write(messages);
                return default;
            },
            word =>
            {
                if (word == "delete")
                {
                    state.DeleteKey();
                }

                return Task.CompletedTask;
            });
    }
}
