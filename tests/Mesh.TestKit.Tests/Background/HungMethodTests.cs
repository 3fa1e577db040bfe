using Mesh.Administration;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.TestKit.Time;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>Methods that ignore their tokens. The first run of a job whose name begins with "hang" lasts until the test releases it.</summary>
public sealed class HungMethodTests(ITestOutputHelper output) : ClusterTest(output), IDisposable
{
    private static readonly TimeSpan PastAbandonment = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PastRetry = TimeSpan.FromSeconds(5);

    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HashSet<string> _hung = [];

    public void Dispose() => _release.TrySetResult();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Call_NeverReturns_KeyIsActivatedAgain_AndTheMethodStoresNothing(bool blocksThread)
    {
        await using var cluster = await StartHangingAsync(blocksThread, mesh => mesh.AddService<IJobs, JobsService>());
        var jobs = cluster.Get<IJobs>("a");
        var hung = jobs.Run("hang").AsTask();
        await WaitForHangsAsync(1);

        Clock.Advance(PastAbandonment);
        await Assert.ThrowsAsync<MeshException>(() => hung);
        await WaitUntilAsync(() => IsLogged("Method abandoned", "'run'", "'a'", "'jobs'"));
        await jobs.Run("next");
        Assert.Contains("the method 'run' for 'a'", Assert.Single(GetAlarms(cluster)).Text, StringComparison.Ordinal);

        await ReleaseAsync(cluster);
        Assert.Equal(["next"], await jobs.GetFinished());
        await WaitUntilAsync(() => GetRuntime(cluster).Services.All.Sum(host => host.Pending) == 0);
    }

    [Theory]
    [InlineData(false, MessageOrder.Relaxed, "before after hang")]
    [InlineData(true, MessageOrder.Strict, "before hang after")]
    public async Task Message_NeverReturns_FailsOnce_AndMakesNoSuspects(bool blocksThread, MessageOrder order, string finished)
    {
        await using var cluster = await StartHangingAsync(
            blocksThread, mesh => mesh.AddService<IJobs, JobsService>(service => (service.MessageOrder, service.BackgroundLimit) = (order, 1)));
        await cluster.Get<IJobs>("sender").Send("a", ["before", "hang", "after"]);
        await WaitForHangsAsync(1);
        await cluster.Get<IJobs>("sender").Send("b", ["other"]);

        Clock.Advance(PastAbandonment);
        await cluster.WaitUntilIdleAsync();
        Assert.Equal(["other"], await cluster.Get<IJobs>("b").GetFinished());
        Clock.Advance(PastRetry);
        await cluster.WaitUntilIdleAsync();
        await ReleaseAsync(cluster);
        await PassHoldAsync(cluster);

        Assert.Equal(finished.Split(' '), await cluster.Get<IJobs>("a").GetFinished());
        Assert.True(IsLogged("Method abandoned", "the message 'run'") && IsLogged("the method was abandoned"));
        Assert.Equal(0, cluster.Nodes[0].Services.GetRequiredService<Suspects>().TotalRuns);
    }

    [Fact]
    public async Task StrictMessage_IsAbandoned_ItsRetryAndLaterMessagesWaitUntilItReturns()
    {
        await using var cluster = await StartStrictErrandsAsync();
        await SendErrandsAsync(cluster, "tea", "hang", "later");
        await WaitForHangsAsync(1);
        await SendErrandsAsync(cluster, "coffee", "other");

        Clock.Advance(PastAbandonment);
        await cluster.WaitUntilIdleAsync();
        await PassHoldAsync(cluster);

        Assert.Equal(["other"], Work.Started);
        Assert.True(IsLogged("Mailbox waits for an abandoned method", "'tea'", "'errands'"));
        Mentions.All(Assert.Single(GetAlarms(cluster)).Text, "messages for 'tea' wait", "message-order");

        await ReleaseAsync(cluster);
        await PassHoldAsync(cluster);
        Assert.Equal(["other", "hang", "hang", "later"], Work.Started);
    }

    [Fact]
    public async Task StrictMessage_IsAbandoned_BlocksTheMailboxInTheStoreUntilItReturns()
    {
        await using var cluster = await StartStrictErrandsAsync();
        var store = cluster.Nodes[0].Services.GetRequiredService<StoreConnection>().Store;
        await SendErrandsAsync(cluster, "tea", "hang", "later");
        await WaitForHangsAsync(1);
        Clock.Advance(PastAbandonment);
        await cluster.WaitUntilIdleAsync();

        // A later owner of the key knows only what is in the store.
        Clock.Advance(TimeSpan.FromMinutes(10));
        await WaitUntilAsync(async () => await store.FindPostponedAsync(new("errands", "tea"), Clock.GetUtcNow(), default) is not null);

        await ReleaseAsync(cluster);
        var releasedAt = Clock.GetUtcNow(); // the clock stops before the hold would expire by itself
        await WaitUntilAsync(async () =>
        {
            Clock.Advance(Clock.GetUtcNow() - releasedAt < TimeSpan.FromSeconds(10) ? TimeSpan.FromMilliseconds(300) : TimeSpan.Zero);
            await cluster.WaitUntilIdleAsync();
            return Work.Started.Contains("later");
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Message_AbandonAfterIsOff_KeepsItsKeyUntilItReturns(bool isSetInCode)
    {
        await using var cluster = await StartHangingAsync(blocksThread: false, mesh => mesh
            .AddService<IErrands, ErrandsService>(errands => errands.AbandonAfter = isSetInCode ? Timeout.InfiniteTimeSpan : null)
            .Set("mesh.service-defaults.abandon-after", isSetInCode ? "auto" : "off"));
        var keys = GetRuntime(cluster).Services.Keyed.Single(host => host.Definition.Name == "errands");
        await SendErrandsAsync(cluster, "tea", "hang");
        await WaitForHangsAsync(1);

        await AdvanceUntilAsync(TimeSpan.FromDays(2), () => GetAlarms(cluster).Any());

        Assert.False(Assert.Single(keys.HangWatch.ListBusy()).IsAbandoned);
        await ReleaseAsync(cluster);
    }

    [Fact]
    public async Task Reminder_NeverReturns_IsRetriedAsAFailure()
    {
        await using var cluster = await StartHangingAsync(blocksThread: false, mesh => mesh.AddService<IJobs, JobsService>());
        await cluster.Get<IJobs>("a").Schedule("hang", TimeSpan.Zero);
        await WaitForHangsAsync(1);

        Clock.Advance(PastAbandonment);
        await cluster.WaitUntilIdleAsync();
        Clock.Advance(PastRetry);
        await cluster.WaitUntilIdleAsync();
        await ReleaseAsync(cluster);

        Assert.Equal(["hang"], await cluster.Get<IJobs>("a").GetFinished());
        Assert.True(IsLogged("Method abandoned", "the reminder 'hang'") && IsLogged("the method was abandoned"));
        Assert.Equal(0, cluster.Nodes[0].Services.GetRequiredService<Suspects>().TotalRuns);
    }

    [Fact]
    public async Task StatelessMessages_MoreHangThanMayBeAbandoned_KeepTheirSlots()
    {
        const int Count = 5;
        await using var cluster = await StartHangingAsync(
            blocksThread: false, mesh => mesh.AddService<IErrands, ErrandsService>(service => service.BackgroundLimit = Count));
        var keys = GetRuntime(cluster).Services.Keyed.Single(host => host.Definition.Name == "errands");
        keys.HangWatch.MaxAbandoned = Count - 2;
        await cluster.SendAsync(messages => Enumerable.Range(0, Count).Select(number => $"hang {number}").ToList()
            .ForEach(job => messages.To<IErrands>(job).Send(errands => errands.Run(job))));
        await WaitForHangsAsync(Count);

        Clock.Advance(TimeSpan.FromSeconds(30));

        await WaitUntilAsync(() => IsLogged("Too many abandoned methods") && keys.Background.Count.Running == 2);
        await WaitUntilAsync(() => keys.Hangs.List().Length >= Count); // the watch logs the limit before it records the last method
        Assert.Equal(Count - 2, keys.Hangs.Abandonments);
        Assert.Contains($"and {Count - 3} more", Assert.Single(GetAlarms(cluster)).Text, StringComparison.Ordinal);
        await ReleaseAsync(cluster);
    }

    [Fact]
    public async Task StatelessMessage_HangsInEveryAttempt_IsAbandonedEachTime_UnderAHigherLimitThanStoredKeys()
    {
        Work.Run = (job, _) =>
        {
            Work.Started.Enqueue(job);
            return _release.Task;
        };
        await using var cluster = await StartAsync(mesh => mesh.AddService<IErrands, ErrandsService>());
        var keys = GetRuntime(cluster).Services.Keyed.Single(host => host.Definition.Name == "errands");
        await cluster.SendAsync(messages => messages.To<IErrands>("a").Send(errands => errands.Run("hang")));

        // While a message hangs, the clock waits up to a second after each timer. The clock must therefore not move inside a timed wait.
        foreach (var attempt in Enumerable.Range(1, 2))
        {
            await WaitUntilAsync(() => Work.Started.Count >= attempt);
            Clock.Advance(PastAbandonment);
            await WaitUntilAsync(() => keys.Hangs.Abandonments >= attempt);
            await cluster.WaitUntilIdleAsync();
            Clock.Advance(PastRetry);
        }

        await WaitUntilAsync(() => Work.Started.Count >= 3);
        Assert.InRange(100 * keys.Definition.MessageAttempts!.Value, 1, keys.HangWatch.MaxAbandoned);
        Assert.False(IsLogged("Too many abandoned methods"));
        await ReleaseAsync(cluster);
    }

    [Fact]
    public async Task ActivationHook_ReturnsAfterItWasAbandoned_StartsNoMethod()
    {
        await using var cluster = await StartHangingAsync(blocksThread: false, mesh => mesh.AddService<ITraveler, LateTravelerService>());
        var hung = cluster.Get<ITraveler>("a").Run("first").AsTask();
        await WaitForHangsAsync(1);

        Clock.Advance(PastAbandonment);
        await Assert.ThrowsAsync<MeshException>(() => hung);
        await WaitUntilAsync(() => IsLogged("Method abandoned"));
        await ReleaseAsync(cluster);

        Assert.Empty(Work.Started);
    }

    [Fact]
    public async Task StatelessCall_NeverReturns_IsNamed()
    {
        await using var cluster = await StartHangingAsync(blocksThread: false, mesh => mesh.AddService<IErrands, ErrandsService>());
        var hung = cluster.Get<IErrands>("a").Run("hang").AsTask();
        await WaitForHangsAsync(1);
        await cluster.Settle();

        await AdvanceUntilAsync(PastAbandonment, () => IsLogged("Hung call", "'run'", "'errands'"));

        await Assert.ThrowsAsync<MeshException>(() => hung);
        Assert.Single(GetAlarms(cluster));
        await ReleaseAsync(cluster);
    }

    [Fact]
    public async Task KeyInMemory_MethodNeverReturns_IsNamedWithoutACaller_AndIsNotAbandoned()
    {
        await using var cluster = await StartHangingAsync(
            blocksThread: false, mesh => mesh.AddService<ITraveler, TravelerService>(service => service.State = "memory"));
        var hung = cluster.Get<ITraveler>("a").Run("hang").AsTask();
        await WaitForHangsAsync(1);

        Clock.Advance(PastAbandonment);
        await Assert.ThrowsAsync<MeshException>(() => hung);
        await WaitUntilAsync(() => IsLogged("Hung request", "'run'", "'a'"));

        Assert.Single(GetAlarms(cluster));
        Assert.All(GetRuntime(cluster).Services.Keyed, host => Assert.Equal(0, host.Hangs.Abandonments));
        await ReleaseAsync(cluster);
    }

    [Fact]
    public async Task LiveKey_IsAbandoned_RunsNoHook_AndDisposesOfItsObjectsWhenTheMethodReturns()
    {
        await using var cluster = await StartHangingAsync(blocksThread: false, mesh => mesh.AddService<ITraveler, TravelerService>());
        var hung = cluster.Get<ITraveler>("a").Run("hang").AsTask();
        await WaitForHangsAsync(1);

        Clock.Advance(PastAbandonment);
        await Assert.ThrowsAsync<MeshException>(() => hung);
        await cluster.WaitUntilIdleAsync();
        Assert.Empty(Work.Started);

        await ReleaseAsync(cluster);
        await WaitUntilAsync(() => !Work.Started.IsEmpty);
        Assert.Equal(["disposed"], Work.Started);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task DeactivationHook_NeverReturns_KeyIsActivatedAgain_AndTheHookStoresNothing(bool blocksThread)
    {
        await using var cluster = await StartHangingAsync(blocksThread, mesh => mesh.AddService<ITraveler, TravelerService>());
        var traveler = cluster.Get<ITraveler>("hang in the hook");
        await traveler.Run("first");

        await AdvanceUntilAsync(TimeSpan.FromMinutes(1), () => CountHangs() == 1);
        await AdvanceUntilAsync(PastRetry, () => GetAlarms(cluster).Any());
        Assert.Equal(["hook"], Work.Started);
        await ReleaseAsync(cluster);
        await WaitUntilAsync(() => Work.Started.Contains("disposed"));

        Assert.Equal(2, await traveler.Run("second"));
    }

    private static MeshRuntime GetRuntime(MeshTestCluster cluster) => cluster.Nodes[0].Services.GetRequiredService<MeshRuntime>();

    private static IEnumerable<Alarm> GetAlarms(MeshTestCluster cluster) => HungRequests.AlarmsOf("node1", GetRuntime(cluster).Services.All);

    private Task<MeshTestCluster> StartHangingAsync(bool blocksThread, Action<MeshBuilder> configure)
    {
        Work.Run = (job, _) =>
        {
            lock (_hung)
            {
                if (!job.StartsWith("hang", StringComparison.Ordinal) || !_hung.Add(job))
                {
                    return Task.CompletedTask;
                }
            }

            if (blocksThread)
            {
                PoolItem.RunExempt(() => _release.Task.Wait(Timeout.InfiniteTimeSpan)); // otherwise the clock would wait for this thread after each timer
            }

            return _release.Task;
        };
        return StartAsync(configure);
    }

    private static ValueTask SendErrandsAsync(MeshTestCluster cluster, string key, params string[] jobs) =>
        cluster.SendAsync(messages => Array.ForEach(jobs, job => messages.To<IErrands>(key).Send(errands => errands.Run(job))));

    /// <summary>Starts a service with one background slot, whose jobs are recorded when they end.</summary>
    private async Task<MeshTestCluster> StartStrictErrandsAsync()
    {
        var cluster = await StartHangingAsync(
            blocksThread: false,
            mesh => mesh.AddService<IErrands, ErrandsService>(errands => (errands.MessageOrder, errands.BackgroundLimit) = (MessageOrder.Strict, 1)));
        var run = Work.Run;
        Work.Run = async (job, cancellationToken) =>
        {
            await run(job, cancellationToken);
            Work.Started.Enqueue(job);
        };
        return cluster;
    }

    /// <summary>Moves the clock beyond the time for which one renewal blocks a mailbox in the store.</summary>
    private Task PassHoldAsync(MeshTestCluster cluster)
    {
        Clock.Advance(TimeSpan.FromMinutes(1));
        return cluster.WaitUntilIdleAsync();
    }

    private int CountHangs()
    {
        lock (_hung)
        {
            return _hung.Count;
        }
    }

    private Task WaitForHangsAsync(int count) => WaitUntilAsync(() => CountHangs() == count);

    /// <summary>Lets the hung methods return, which ends the alarm.</summary>
    private async Task ReleaseAsync(MeshTestCluster cluster)
    {
        _release.SetResult();
        await WaitUntilAsync(() => !GetAlarms(cluster).Any());
        await cluster.Settle();
    }
}

[MeshService("errands")]
public interface IErrands
{
    ValueTask Run(string job);
}

[MeshService("traveler")]
public interface ITraveler
{
    /// <summary>Returns the number of jobs that the key has stored.</summary>
    ValueTask<int> Run(string job);
}

public sealed class ErrandsService(JobWork work) : IErrands
{
    public ValueTask Run(string job) => new(work.Run(job, CancellationToken.None));
}

public sealed class Luggage(JobWork work) : IDisposable
{
    public void Dispose() => work.Started.Enqueue("disposed");
}

public sealed class LateTravelerService(IState<FinishedJobs> state, JobWork work) : ITraveler, IKeyLifecycle
{
    public ValueTask OnActivatedAsync(CancellationToken cancellationToken) => new(work.Run("hang", CancellationToken.None));

    public ValueTask<int> Run(string job)
    {
        work.Started.Enqueue(job);
        return new(state.Value.Names.Count);
    }
}

/// <summary>Its deactivation hook runs the job that has the name of the key.</summary>
public sealed class TravelerService(IState<FinishedJobs> state, ILocal<Luggage> luggage, MeshKey key, JobWork work) : ITraveler, IKeyLifecycle
{
    public async ValueTask<int> Run(string job)
    {
        _ = luggage.Value;
        await work.Run(job, CancellationToken.None);
        state.Value = new() { Names = state.Value.Names.Add(job) };
        return state.Value.Names.Count;
    }

    public async ValueTask OnDeactivatingAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        work.Started.Enqueue("hook");
        await Run(key.Value);
    }
}
