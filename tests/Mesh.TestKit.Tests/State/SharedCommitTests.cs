using System.Diagnostics;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>Calls that queue for one key of a test cluster, behind a call that waits for the test's clock.</summary>
public sealed class SharedCommitTests(ITestOutputHelper output)
{
    private readonly FakeTimeProvider _clock = new();

    [MeshService("likes")]
    public interface ILikes
    {
        /// <summary>Waits until the test's clock is that many seconds past its start.</summary>
        ValueTask<int> AddAfter(int seconds);

        ValueTask<int> Add();

        /// <summary>Also publishes a transient event of that size.</summary>
        ValueTask<int> AddAndAnnounce(int bytes);

        /// <summary>Returns the count that a read-only call through <see cref="IMesh"/> sees.</summary>
        ValueTask<int> AskCommitted();

        [ReadOnly]
        ValueTask<int> Count();
    }

    [Fact]
    public async Task NestedCall_EarlierCallsOfTheBatch_AreCommittedFirst()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<ILikes, Likes>());
        var likes = cluster.Get<ILikes>("post");

        var calls = Queue(cluster, () => likes.AddAfter(1), likes.Add, likes.Add, likes.AskCommitted, likes.Add);
        _clock.Advance(TimeSpan.FromSeconds(1));

        var counts = await Task.WhenAll(calls);
        Assert.Equal([1, 2, 3, 3, 4], counts);
    }

    [Fact]
    public async Task Auto_ServiceWithAFilter_SharesCommitsAndCountsThem()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<ILikes, Likes>().AddFilter<PassingFilter>());
        var likes = cluster.Get<ILikes>("post");
        await likes.Add();

        // A batch has a time limit, so a busy machine may need several commits.
        var calls = Queue(cluster, [() => likes.AddAfter(1), .. Enumerable.Repeat(likes.Add, 20)]);
        _clock.Advance(TimeSpan.FromSeconds(1));
        await Task.WhenAll(calls);

        var health = cluster.OwnerOf<ILikes>("post").Services.GetRequiredService<StoreHealth>();
        Assert.InRange(Assert.Single(health.Commits.SharingCalls).Value, 2, 21);
    }

    [Fact]
    public async Task Answer_LaterCallWaitsForTheTestsClock_ArrivesWithoutAdvancingIt()
    {
        await using var cluster = await StartAsync(
            mesh => mesh.AddService<ILikes, Likes>(settings => settings.SharedCommits = SharedCommits.On));
        var likes = cluster.Get<ILikes>("post");

        var calls = Queue(cluster, () => likes.AddAfter(1), likes.Add, () => likes.AddAfter(3));
        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal((1, 2, 2), (await calls[0], await calls[1], await likes.Count()));
        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(3, await calls[2]);
    }

    [Fact]
    public async Task ConcurrentCallers_OwnerIsKilled_EachCallTakesEffectOnce()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<ILikes, Likes>());
        var likes = cluster.Get<ILikes>("post", new() { Deadline = TimeSpan.FromSeconds(30) }); // the failover takes real time

        var calls = Enumerable.Range(0, 200).Select(_ => likes.Add().AsTask()).ToArray();
        await cluster.KillOwnerOf<ILikes>("post");

        Assert.Equal(Enumerable.Range(1, 200), (await Task.WhenAll(calls)).Order());
    }

    /// <summary>The deadline of a later call could leave the commit in doubt, and the first call would not be retried.</summary>
    [Fact]
    public async Task Call_NotIdempotent_CommitsAlone()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<ILikes, Likes>());
        var once = cluster.Get<ILikes>("post", new() { Idempotent = false });

        Assert.Equal(0, await CountSharingCallsAsync(cluster, () => once.AddAfter(1), cluster.Get<ILikes>("post").Add));
    }

    [Fact]
    public async Task Call_LargeTransientEvents_EndsItsBatch()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<ILikes, Likes>().AddTransientTopic<Announcement>());
        var likes = cluster.Get<ILikes>("post");

        var sharingCalls = await CountSharingCallsAsync(
            cluster, [() => likes.AddAfter(1), .. Enumerable.Repeat(() => likes.AddAndAnnounce(40_000), 8)]);

        Assert.InRange(sharingCalls, 0, 2);
    }

    [Theory]
    [InlineData(typeof(Likes), true)]
    [InlineData(typeof(TracedLikes), true)]
    [InlineData(typeof(ReportedLikes), false)]
    [InlineData(typeof(LazilyReportedLikes), false)]
    public void Auto_FieldOfTheService_AllowsSharingUnlessItHoldsAClient(Type service, bool expected) =>
        Assert.Equal(expected, ServiceClass.Read(BuiltInFeatures.All, typeof(ILikes), service).Class!.ActsOnlyThroughMesh);

    private static List<Task<int>> Queue(MeshTestCluster cluster, params Func<ValueTask<int>>[] calls)
    {
        var queue = new KeyQueue(cluster, "likes", "post");
        return [queue.Hold(() => calls[0]().AsTask()), .. calls[1..].Select(call => queue.Add(() => call().AsTask()))];
    }

    private async Task<long> CountSharingCallsAsync(MeshTestCluster cluster, params Func<ValueTask<int>>[] calls)
    {
        await cluster.Get<ILikes>("post").Add();
        var started = Queue(cluster, calls);
        _clock.Advance(TimeSpan.FromSeconds(1));
        await Task.WhenAll(started);
        var health = cluster.OwnerOf<ILikes>("post").Services.GetRequiredService<StoreHealth>();
        return health.Commits.SharingCalls.Sum(service => service.Value);
    }

    private Task<MeshTestCluster> StartAsync(Action<MeshBuilder> configure) =>
        MeshTestCluster.StartAsync(3, _clock, configure, new() { Log = output.WriteLine, Hocon = "mesh.service-defaults.max-queue-wait = off" });

    internal sealed class PassingFilter : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);
    }

    internal sealed record LikeCount
    {
        public int Count { get; init; }
    }

    public sealed record Announcement(string Text);

    internal sealed class TracedLikes(IState<LikeCount> state, MeshKey key, IMesh mesh, IEvents events, TimeProvider clock)
        : Likes(state, key, mesh, events, clock)
    {
        public static ActivitySource Source { get; } = new("likes");
    }

    internal sealed class ReportedLikes(IState<LikeCount> state, MeshKey key, IMesh mesh, IEvents events, TimeProvider clock)
        : Likes(state, key, mesh, events, clock)
    {
        public static HttpClient Http { get; } = new();
    }

    internal sealed class LazilyReportedLikes(IState<LikeCount> state, MeshKey key, IMesh mesh, IEvents events, TimeProvider clock)
        : Likes(state, key, mesh, events, clock)
    {
        public Lazy<HttpClient> Http { get; } = new();
    }

    internal class Likes(IState<LikeCount> state, MeshKey key, IMesh mesh, IEvents events, TimeProvider clock) : ILikes
    {
        public async ValueTask<int> AddAfter(int seconds)
        {
            await KeyQueue.DelayUntil(clock, new FakeTimeProvider().Start.AddSeconds(seconds));
            return await Add();
        }

        public ValueTask<int> Add()
        {
            state.Value = state.Value with { Count = state.Value.Count + 1 };
            return Count();
        }

        public ValueTask<int> AddAndAnnounce(int bytes)
        {
            events.Publish(new Announcement(new('x', bytes)));
            return Add();
        }

        public ValueTask<int> AskCommitted() => mesh.Get<ILikes>(key.Value).Count();

        public ValueTask<int> Count() => new(state.Value.Count);
    }
}
