using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>Cancels a polling job whose next round is enqueued by a service that the job calls.</summary>
public sealed class JobChainCallTests(ITestOutputHelper output) : ClusterTest(output), IAsyncLifetime
{
    private const string Id = "feed/7";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly ITestOutputHelper _output = output;
    private readonly Stage _stage = new();
    private MeshTestCluster _cluster = null!;

    [MeshService("polls")]
    public interface IPolls
    {
        /// <summary>Runs the words of its script. "call:a,b" makes the planner run the words a and b.</summary>
        Task Poll(string script);
    }

    [MeshService("planner")]
    public interface IPlanner
    {
        Task Plan(string[] words, string callersNode);
    }

    /// <summary>Whether the callee is stateful, and whether it is on another node.</summary>
    public static TheoryData<bool, bool> Callees => new() { { false, false }, { false, true }, { true, false }, { true, true } };

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _stage.Release.TrySetResult();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [MemberData(nameof(Callees))]
    public async Task Cancel_CalleeEnqueuesTheNextRound_CoversThatRound(bool isStateful, bool isRemote)
    {
        await StartAndHoldAsync(isStateful, isRemote, "hold call:replace");

        await _cluster.SendAsync(messages => messages.Job<IPolls>(Id).Cancel());
        await ReleaseAsync();

        Assert.Equal([isRemote], _stage.RemoteCalls);
        await AssertEndedAsync(MeshJobState.Canceled, rounds: 1);
    }

    [Theory]
    [MemberData(nameof(Callees))]
    public async Task CancelJobAsync_BeforeTheCall_CoversTheNextRound(bool isStateful, bool isRemote)
    {
        await StartAndHoldAsync(isStateful, isRemote, "hold call:enqueue");

        Assert.True(await _cluster.CancelJobAsync<IPolls>(Id));
        await ReleaseAsync();

        Assert.Equal([isRemote], _stage.RemoteCalls.Distinct());
        await AssertEndedAsync(MeshJobState.Canceled, rounds: 1);
    }

    [Theory]
    [MemberData(nameof(Callees))]
    public async Task CancelJobAsync_DuringTheCall_CoversTheNextRound(bool isStateful, bool isRemote)
    {
        await StartAndHoldAsync(isStateful, isRemote, "call:hold,replace");

        Assert.True(await _cluster.CancelJobAsync<IPolls>(Id));
        await ReleaseAsync();

        Assert.Equal([isRemote], _stage.RemoteCalls.Distinct());
        await AssertEndedAsync(MeshJobState.Canceled, rounds: 1);
    }

    [Theory]
    [MemberData(nameof(Callees))]
    public async Task Cancel_SecondCalleeEnqueuesTheNextRound_CoversThatRound(bool isStateful, bool isRemote)
    {
        await StartAndHoldAsync(isStateful, isRemote, "hold call:forward");

        await _cluster.SendAsync(messages => messages.Job<IPolls>(Id).Cancel());
        await ReleaseAsync();

        Assert.Equal([isRemote, isRemote], _stage.RemoteCalls);
        await AssertEndedAsync(MeshJobState.Canceled, rounds: 1);
    }

    [Theory]
    [InlineData(false, true, "hold call:replace")]
    [InlineData(true, false, "hold call:replace")]
    [InlineData(true, true, "hold call:replace fail")]
    [InlineData(false, false, "hold call:cancel call:enqueue")]
    [InlineData(false, true, "hold call:replace call:replace fail")]
    [InlineData(false, true, "hold cancel call:enqueue")]
    [InlineData(true, true, "hold call:replace replace")]
    public async Task Chain_NobodyElseCancels_RunsOneNextRound(bool isStateful, bool isRemote, string script)
    {
        await StartAndHoldAsync(isStateful, isRemote, script);

        await ReleaseAsync();

        await AssertEndedAsync(MeshJobState.Succeeded, rounds: 2);
    }

    [Theory]
    [MemberData(nameof(Callees))]
    public async Task Cancel_FromTheCallee_CoversTheJobsOwnSuccessor(bool isStateful, bool isRemote)
    {
        await StartAndHoldAsync(isStateful, isRemote, "hold call:cancel replace");

        await ReleaseAsync();

        await AssertEndedAsync(MeshJobState.Canceled, rounds: 1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Enqueue_FromWorkThatACalleeHasLeftRunning_IsNoSuccessor(bool isRemote)
    {
        await StartAndHoldAsync(isStateful: false, isRemote, "call:leave hold");

        Assert.True(await _cluster.CancelJobAsync<IPolls>(Id));
        _stage.Release.SetResult();
        await _stage.LeftRunning;
        await ReleaseAsync();

        await AssertEndedAsync(MeshJobState.Succeeded, rounds: 2);
    }

    private static void Write(IMessages messages, string word)
    {
        var job = messages.Job<IPolls>(Id);
        if (word is "cancel" or "replace")
        {
            job.Cancel();
        }

        if (word is "enqueue" or "replace")
        {
            job.EnqueueAfter(Minute, polls => polls.Poll(""));
        }
    }

    private async Task StartAndHoldAsync(bool isStateful, bool isRemote, string script)
    {
        _cluster = await MeshTestCluster.StartAsync(
            nodes: 2,
            Clock,
            mesh =>
            {
                mesh.AddService<IPolls, Polls>();
                _ = isStateful ? mesh.AddService<IPlanner, StatefulPlanner>() : mesh.AddService<IPlanner, StatelessPlanner>();
            },
            new() { Services = services => services.AddSingleton(Work).AddSingleton(_stage), Log = _output.WriteLine });
        var keys = 0;
        _stage.ChooseKey = node => Enumerable.Range(0, 1_000)
            .Select(_ => $"{Interlocked.Increment(ref keys)}")
            .First(key => _cluster.OwnerOf<IPlanner>(key).Name == node ? !isRemote : isRemote);
        await _cluster.SendAsync(messages => messages.Job<IPolls>(Id).Enqueue(polls => polls.Poll(script)));
        await WaitUntilAsync(() => _stage.IsHeld);
    }

    private async Task ReleaseAsync()
    {
        _stage.Release.TrySetResult();
        await _cluster.WaitUntilIdleAsync();
        await _cluster.AdvanceAsync(3 * Minute);
    }

    private async Task AssertEndedAsync(MeshJobState state, int rounds)
    {
        Assert.Equal(rounds, Work.Started.Count);
        Assert.Equal(state, (await _cluster.FindJobAsync<IPolls>(Id))?.State);
        Assert.Empty(_cluster.Database.Tables.AllMail);
    }

    private sealed class Stage
    {
        private volatile bool _isHeld;

        public TaskCompletionSource Release { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsHeld => _isHeld;

        /// <summary>For each call of the planner, whether it has come from another node.</summary>
        public ConcurrentQueue<bool> RemoteCalls { get; } = new();

        /// <summary>Returns a new key of the planner, for a caller on a node.</summary>
        public Func<string, string> ChooseKey { get; set; } = null!;

        public Task LeftRunning { get; set; } = Task.CompletedTask;

        public Task HoldAsync()
        {
            _isHeld = true;
            return Release.Task;
        }

        public Task CallAsync(IMesh mesh, IMeshState node, params string[] words) =>
            mesh.Get<IPlanner>(ChooseKey(node.NodeName)).Plan(words, node.NodeName);
    }

    private sealed class Polls(Stage stage, JobWork work, IMesh mesh, IMeshState node) : IPolls
    {
        public async Task Poll(string script)
        {
            work.Started.Enqueue(script);
            foreach (var word in script.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                await (word.Split(':') switch
                {
                    ["hold"] => stage.HoldAsync(),
                    ["fail"] => throw new IOException("The feed is down."),
                    ["call", var words] => stage.CallAsync(mesh, node, words.Split(',')),
                    _ => mesh.SendAsync(messages => Write(messages, word)).AsTask(),
                });
            }
        }
    }

    private sealed class StatelessPlanner(Stage stage, IMesh mesh, IMeshState node) : IPlanner
    {
        public async Task Plan(string[] words, string callersNode)
        {
            stage.RemoteCalls.Enqueue(callersNode != node.NodeName);
            foreach (var word in words)
            {
                if (word == "leave")
                {
                    stage.LeftRunning = ReplaceLaterAsync();
                    continue;
                }

                await (word switch
                {
                    "hold" => stage.HoldAsync(),
                    "forward" => stage.CallAsync(mesh, node, "replace"),
                    _ => mesh.SendAsync(messages => Write(messages, word)).AsTask(),
                });
            }
        }

        private async Task ReplaceLaterAsync()
        {
            await stage.Release.Task;
            await mesh.SendAsync(messages => Write(messages, "replace"));
        }
    }

    private sealed class StatefulPlanner(Stage stage, IMesh mesh, IMeshState node, IMessages messages, IState<FinishedJobs> state) : IPlanner
    {
        public async Task Plan(string[] words, string callersNode)
        {
            stage.RemoteCalls.Enqueue(callersNode != node.NodeName);
            state.Value = new() { Names = [.. words] };
            foreach (var word in words)
            {
                if (word is "hold" or "forward")
                {
                    await (word == "hold" ? stage.HoldAsync() : stage.CallAsync(mesh, node, "replace"));
                }
                else
                {
                    Write(messages, word);
                }
            }
        }
    }
}
