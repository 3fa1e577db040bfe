using System.Collections.Concurrent;

namespace Mesh.TestKit.Tests.Work;

[MeshService("operations")]
public interface IOperations
{
    ValueTask Run(CancellationToken cancellationToken = default);

    ValueTask SendTo(string key);

    ValueTask Subscribe();

    ValueTask Publish();

    ValueTask Remind(TimeSpan period);

    ValueTask StartTimer(TimeSpan delay);

    [On<Pinged>(ByRequest = true)]
    ValueTask OnPinged(Pinged pinged, CancellationToken cancellationToken = default);
}

[MeshService("operation-echo")]
public interface IOperationEcho
{
    ValueTask<string?> GetId();
}

public sealed record Pinged;

public sealed record SeenOperation(string Key, string? Id, MeshCallKind Kind, DateTimeOffset? DueTime);

/// <summary>Records the attempts of all nodes, and lets the test disturb the first attempt.</summary>
public sealed class OperationProbe
{
    public ConcurrentQueue<SeenOperation> Attempts { get; } = new();

    public ConcurrentQueue<SeenOperation> Hooks { get; } = new();

    public Func<CancellationToken, Task> FirstAttempt { get; set; } = _ => Task.CompletedTask;
}

public sealed class OperationService(
    MeshKey key,
    IMeshOperation operation,
    IMessages messages,
    IEvents events,
    IReminders<IOperations> reminders,
    ITimers<IOperations> timers,
    OperationProbe probe) : IOperations, IKeyLifecycle
{
    private SeenOperation Seen => new(key.Value, operation.Id, operation.Kind, operation.DueTime);

    public async ValueTask Run(CancellationToken cancellationToken)
    {
        var running = probe.Attempts.IsEmpty ? probe.FirstAttempt(cancellationToken) : Task.CompletedTask;
        probe.Attempts.Enqueue(Seen);
        await running;
    }

    public ValueTask SendTo(string key)
    {
        messages.To<IOperations>(key).Send(receiver => receiver.Run(default));
        return default;
    }

    public ValueTask Subscribe()
    {
        events.Subscribe<Pinged>("pings");
        return default;
    }

    public ValueTask Publish()
    {
        events.Publish("pings", new Pinged());
        return default;
    }

    public ValueTask Remind(TimeSpan period)
    {
        reminders.Every("run", period, self => self.Run(default));
        return default;
    }

    public ValueTask StartTimer(TimeSpan delay)
    {
        timers.Once("run", delay, self => self.Run(default));
        return default;
    }

    public ValueTask OnPinged(Pinged pinged, CancellationToken cancellationToken) => Run(cancellationToken);

    public ValueTask OnActivatedAsync(CancellationToken cancellationToken)
    {
        probe.Hooks.Enqueue(Seen);
        return default;
    }
}

/// <summary>A service without state, whose dependency resolves the operation without declaring it in a constructor.</summary>
public sealed class OperationEchoService(Func<IMeshOperation> getOperation) : IOperationEcho
{
    public ValueTask<string?> GetId() => new(getOperation().Id);
}
