using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Work;

/// <summary>Each feature of a key against each way in which a method can end, with a store and in memory.</summary>
public sealed class FeatureTableTests(ITestOutputHelper output)
{
    private static readonly Feature[] MemoryFeatures =
        [Feature.State, Feature.Event, Feature.Subscription, Feature.Timer, Feature.LiveObject];

    private readonly FakeTimeProvider _clock = new();
    private readonly FeatureProbe _probe = new();

    [Theory]
    [InlineData(true, Ending.Return, "State Collection Message Event Subscription Reminder Timer LiveObject KeepActive")]
    [InlineData(true, Ending.Clear, "Message Event Subscription Reminder Timer LiveObject KeepActive")]
    [InlineData(true, Ending.DeleteKey, "Message Event")]
    [InlineData(true, Ending.Throw, "")]
    [InlineData(true, Ending.Refuse, "")]
    [InlineData(true, Ending.FailCommit, "")]
    [InlineData(false, Ending.Return, "State Event Subscription Timer LiveObject")]
    [InlineData(false, Ending.Clear, "Event Subscription Timer LiveObject")]
    [InlineData(false, Ending.DeleteKey, "Event")]
    [InlineData(false, Ending.Throw, "")]
    [InlineData(false, Ending.Refuse, "")]
    public async Task Change_SameCallEnds_LeavesTheseEffects(bool isStored, Ending ending, string expected)
    {
        await using var cluster = await StartAsync(isStored);

        foreach (var feature in ListFeatures(isStored))
        {
            AssertOutcome(ending, await Record.ExceptionAsync(async () => await GetKey(cluster, feature).Use(feature, ending)));
        }

        Assert.Equal(expected, await FindEffectsAsync(cluster, isStored));
    }

    [Theory]
    [InlineData(true, Ending.Clear, "Message Event Subscription Reminder Timer LiveObject KeepActive")]
    [InlineData(true, Ending.DeleteKey, "Message Event")]
    [InlineData(true, Ending.Throw, "State Collection Message Event Subscription Reminder Timer LiveObject KeepActive")]
    [InlineData(true, Ending.FailCommit, "State Collection Message Event Subscription Reminder Timer LiveObject KeepActive")]
    [InlineData(false, Ending.DeleteKey, "Event")]
    public async Task Change_LaterCallEnds_LeavesTheseEffects(bool isStored, Ending ending, string expected)
    {
        await using var cluster = await StartAsync(isStored);

        foreach (var feature in ListFeatures(isStored))
        {
            await GetKey(cluster, feature).Use(feature, Ending.Return);
            AssertOutcome(ending, await Record.ExceptionAsync(async () => await GetKey(cluster, feature).Finish(ending)));
        }

        Assert.Equal(expected, await FindEffectsAsync(cluster, isStored));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Change_ReadOnlyMethod_Throws(bool isStored)
    {
        await using var cluster = await StartAsync(isStored);

        foreach (var feature in ListFeatures(isStored))
        {
            Assert.Contains("by a [ReadOnly] method", await GetKey(cluster, feature).UseWhileReading(feature), StringComparison.Ordinal);
        }

        Assert.Equal("", await FindEffectsAsync(cluster, isStored));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Change_CallHasEnded_Throws(bool isStored)
    {
        await using var cluster = await StartAsync(isStored);

        foreach (var feature in ListFeatures(isStored))
        {
            await GetKey(cluster, feature).UseLater(feature);
            Assert.Contains("request has ended", Assert.Throws<InvalidOperationException>(_probe.Later!).Message, StringComparison.Ordinal);
        }

        Assert.Equal("", await FindEffectsAsync(cluster, isStored));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task DeleteKey_ReadHasOverlappedTheSubscription_EndsTheSubscription(bool isStored)
    {
        await using var cluster = await StartAsync(isStored);
        var key = GetKey(cluster, Feature.Subscription);
        await key.Use(Feature.State, Ending.Return); // activates the key, so that the read needs no turn
        var read = key.ReadSlowly().AsTask();
        await _probe.ReadStarted.Task;
        await key.Use(Feature.Subscription, Ending.Return);
        _probe.ReadResult.SetResult(true);
        await read;

        await key.Finish(Ending.DeleteKey);

        Assert.Equal("", await FindEffectsAsync(cluster, isStored));
    }

    private static Feature[] ListFeatures(bool isStored) => isStored ? Enum.GetValues<Feature>() : MemoryFeatures;

    private static IFeatures GetKey(MeshTestCluster cluster, Feature feature) => cluster.Get<IFeatures>($"{feature}");

    private static void AssertOutcome(Ending ending, Exception? exception) =>
        Assert.Equal(ending is Ending.Throw or Ending.Refuse or Ending.FailCommit ? typeof(MeshException) : null, exception?.GetType());

    private async Task<string> FindEffectsAsync(MeshTestCluster cluster, bool isStored)
    {
        await cluster.Settle();
        await cluster.Get<IFeatures>("publisher").PublishToSubscription();

        // A jump of the clock would expire a notification that is in flight. The event would then wait for a later round of the sweep.
        await cluster.Settle();
        _clock.Advance(MemoryFeatureService.Delay * 2);
        await cluster.Settle();
        var effects = new List<Feature>();
        foreach (var feature in ListFeatures(isStored))
        {
            if (await GetKey(cluster, feature).HasEffect(feature))
            {
                effects.Add(feature);
            }
        }

        return string.Join(' ', effects);
    }

    private async Task<MeshTestCluster> StartAsync(bool isStored)
    {
        var cluster = await MeshTestCluster.StartAsync(
            nodes: 1,
            _clock,
            mesh => _ = isStored ? mesh.AddService<IFeatures, StoredFeatureService>() : mesh.AddService<IFeatures, MemoryFeatureService>(),
            new()
            {
                Hocon = isStored ? "" : "mesh.state.store = memory",
                Services = services => services.AddSingleton(_probe),
                Log = output.WriteLine,
            });
        await cluster.Get<IFeatures>("receiver").SubscribeToEvents();
        await cluster.Settle();
        return cluster;
    }
}
