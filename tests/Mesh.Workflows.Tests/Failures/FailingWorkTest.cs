using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Failures;

[MeshService("courier")]
public interface ICourier
{
    Task Drive(CancellationToken cancellationToken = default);

    Task Plan(TimeSpan delay);

    Task Announce();

    [On<Loaded>]
    Task OnLoaded(Loaded loaded);
}

public sealed record Loaded;

/// <summary>What the courier's methods and its failure handler do, and what they have seen.</summary>
public sealed class Tour
{
    public Func<CancellationToken, Task> Drive { get; set; } = _ => throw new IOException("no road");

    public Func<bool> Handle { get; set; } = () => false;

    /// <summary>The due time of each attempt.</summary>
    public ConcurrentQueue<DateTimeOffset?> Attempts { get; } = new();

    public ConcurrentQueue<(FailedMessage Message, DateTimeOffset? DueTime)> Failures { get; } = new();
}

public sealed class Courier(Tour tour, IMeshOperation operation, IReminders<ICourier> reminders, IEvents events)
    : ICourier, IFailedMessageHandler
{
    [MessageOptions(MaxAttempts = 2, TimeoutSeconds = 600)]
    public async Task Drive(CancellationToken cancellationToken)
    {
        tour.Attempts.Enqueue(operation.DueTime);
        await tour.Drive(cancellationToken);
    }

    public Task Plan(TimeSpan delay)
    {
        reminders.Set("drive", delay, courier => new(courier.Drive(CancellationToken.None)));
        return Task.CompletedTask;
    }

    public Task Announce()
    {
        events.Publish(new Loaded());
        return Task.CompletedTask;
    }

    [MessageOptions(MaxAttempts = 2)]
    public Task OnLoaded(Loaded loaded) => Drive(CancellationToken.None);

    public ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken)
    {
        tour.Failures.Enqueue((failed, operation.DueTime));
        return new(tour.Handle());
    }
}

/// <summary>A cluster with the service <c>courier</c>, whose work has two attempts.</summary>
public abstract class FailingWorkTest : BackgroundWorkTest
{
    protected FailingWorkTest(ITestOutputHelper output)
        : base(output)
    {
        Configure += mesh => mesh.AddService<ICourier, Courier>();
        AddServices += services => services.AddSingleton(Tour);
    }

    protected Tour Tour { get; } = new();

    protected ICourier Receiver => Cluster.Get<ICourier>("a");

    protected Task StartCourierAsync(string hocon = "") => StartClusterAsync(_ => Task.FromResult(""), hocon: hocon);

    protected Task BeginAsync(string kind) => kind switch
    {
        "reminder" => Receiver.Plan(TimeSpan.Zero),
        "event" => Receiver.Announce(),
        "job" => Cluster.SendAsync(messages => messages.Enqueue<ICourier>(courier => courier.Drive(CancellationToken.None))).AsTask(),
        _ => Cluster.SendAsync(messages => messages.To<ICourier>("a").Send(courier => courier.Drive(CancellationToken.None))).AsTask(),
    };

    protected async Task PassHoursAsync(int hours)
    {
        await Cluster.WaitUntilIdleAsync();
        for (var hour = 0; hour < hours; hour++)
        {
            Clock.Advance(TimeSpan.FromHours(1));
            await Cluster.WaitUntilIdleAsync();
        }
    }
}
