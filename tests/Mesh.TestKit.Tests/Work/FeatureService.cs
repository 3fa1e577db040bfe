using System.Collections.Concurrent;

namespace Mesh.TestKit.Tests.Work;

/// <summary>What a method can change. The name of a feature is also the key that uses the feature.</summary>
public enum Feature
{
    State,
    Collection,
    Message,
    Event,
    Subscription,
    Reminder,
    Timer,
    LiveObject,
    KeepActive,
}

/// <summary>What a method does after it has used a feature.</summary>
public enum Ending
{
    Return,
    Throw,
    Refuse,
    Clear,
    DeleteKey,
    FailCommit,
}

[MeshService("features")]
public interface IFeatures
{
    ValueTask Use(Feature feature, Ending ending);

    ValueTask Finish(Ending ending);

    /// <summary>Returns the message of the exception.</summary>
    [ReadOnly]
    ValueTask<string?> UseWhileReading(Feature feature);

    /// <summary>Returns when the test lets it.</summary>
    [ReadOnly]
    ValueTask<bool> ReadSlowly();

    ValueTask UseLater(Feature feature);

    ValueTask<bool> HasEffect(Feature feature);

    ValueTask Record(Feature feature);

    ValueTask SubscribeToEvents();

    ValueTask PublishToSubscription();

    [On<FeatureUsed>(ByRequest = true)]
    ValueTask OnUsed(FeatureUsed used);
}

public sealed record FeatureUsed(Feature Feature);

public sealed record FeatureState
{
    public string? Text { get; init; }
}

/// <summary>What the services report to the test.</summary>
public sealed class FeatureProbe
{
    public ConcurrentQueue<Feature> Recorded { get; } = new();

    public Action? Later { get; set; }

    public TaskCompletionSource ReadStarted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource<bool> ReadResult { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>Uses the features that need no store.</summary>
public class MemoryFeatureService(
    IState<FeatureState> state, IEvents events, ITimers<IFeatures> timers, ILocal<List<int>> local, FeatureProbe probe) : IFeatures
{
    public static readonly TimeSpan Delay = TimeSpan.FromSeconds(10);

    public ValueTask Use(Feature feature, Ending ending)
    {
        Change(feature);
        return Finish(ending);
    }

    public ValueTask Finish(Ending ending)
    {
        switch (ending)
        {
            case Ending.Throw:
                throw new TimeoutException("The test has asked for this exception.");
            case Ending.Refuse:
                throw MeshException.Refused("refused", "The test has asked for this refusal.");
            case Ending.Clear:
                state.Clear();
                break;
            case Ending.DeleteKey:
                state.DeleteKey();
                break;
            case Ending.FailCommit:
                state.Value = new() { Text = new('x', 5_000_000) };
                break;
        }

        return default;
    }

    public ValueTask<string?> UseWhileReading(Feature feature) => new(Xunit.Record.Exception(() => Change(feature))?.Message);

    public ValueTask<bool> ReadSlowly()
    {
        probe.ReadStarted.SetResult();
        return new(probe.ReadResult.Task);
    }

    public ValueTask UseLater(Feature feature)
    {
        probe.Later = () => Change(feature);
        return default;
    }

    public virtual ValueTask<bool> HasEffect(Feature feature) => new(feature switch
    {
        Feature.State => state.Value.Text is not null,
        Feature.LiveObject => local.IsCreated,
        _ => probe.Recorded.Contains(feature),
    });

    public ValueTask Record(Feature feature)
    {
        probe.Recorded.Enqueue(feature);
        return default;
    }

    public ValueTask SubscribeToEvents()
    {
        events.Subscribe<FeatureUsed>("events");
        return default;
    }

    public ValueTask PublishToSubscription()
    {
        events.Publish("subscription", new FeatureUsed(Feature.Subscription));
        return default;
    }

    public ValueTask OnUsed(FeatureUsed used) => Record(used.Feature);

    protected virtual void Change(Feature feature)
    {
        switch (feature)
        {
            case Feature.State:
                state.Value = new() { Text = "changed" };
                break;
            case Feature.Event:
                events.Publish("events", new FeatureUsed(feature));
                break;
            case Feature.Subscription:
                events.Subscribe<FeatureUsed>("subscription");
                break;
            case Feature.Timer:
                timers.Once("timer", Delay, self => self.Record(feature));
                break;
            case Feature.LiveObject:
                local.GetOrCreate(() => []);
                break;
        }
    }
}

/// <summary>Uses all features.</summary>
public sealed class StoredFeatureService(
    IState<FeatureState> state,
    IEvents events,
    ITimers<IFeatures> timers,
    ILocal<List<int>> local,
    IStateMap<int, string> entries,
    IMessages messages,
    IReminders<IFeatures> reminders,
    IKeyActivation activation,
    FeatureProbe probe) : MemoryFeatureService(state, events, timers, local, probe)
{
    public override async ValueTask<bool> HasEffect(Feature feature) => feature switch
    {
        Feature.Collection => await entries.CountAsync() > 0,
        Feature.KeepActive => activation.KeepActive,
        _ => await base.HasEffect(feature),
    };

    protected override void Change(Feature feature)
    {
        switch (feature)
        {
            case Feature.Collection:
                entries.Set(1, "entry");
                break;
            case Feature.Message:
                messages.To<IFeatures>("receiver").Send(receiver => receiver.Record(feature));
                break;
            case Feature.Reminder:
                reminders.Set("reminder", Delay, self => self.Record(feature));
                break;
            case Feature.KeepActive:
                activation.KeepActive = true;
                break;
            default:
                base.Change(feature);
                break;
        }
    }
}
