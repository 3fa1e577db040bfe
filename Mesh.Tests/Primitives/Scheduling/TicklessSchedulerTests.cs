using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Mesh.Primitives;

namespace Mesh.Tests.Primitives;

public sealed class TicklessSchedulerTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Never = TimeSpan.FromDays(1);

    private readonly TicklessScheduler _scheduler = Create("10ms");

    private IActionScheduler Actions => _scheduler;

    public void Dispose() => _scheduler.Dispose();

    [Fact]
    public async Task WorkThatIsDueSoonerWakesIt()
    {
        var (ran, began) = (new TaskCompletionSource(), _scheduler.MonotonicClock);
        Actions.ScheduleOnce(Never, static () => { });
        Actions.ScheduleOnce(TimeSpan.FromMilliseconds(50), ran.SetResult);
        await ran.Task.WaitAsync(Patience);

        Assert.True(_scheduler.MonotonicClock - began >= TimeSpan.FromMilliseconds(50));
    }

    [Fact]
    public async Task ActorsGetTheirMessagesUntilTheyCancelThem()
    {
        using var system = ActorSystem.Create("timers", ConfigurationFactory.ParseString(
            $"akka.scheduler.implementation = \"{typeof(TicklessScheduler).AssemblyQualifiedName}\""));
        using var inbox = Inbox.Create(system);
        Assert.IsType<TicklessScheduler>(system.Scheduler);

        var beat = system.Scheduler.ScheduleTellRepeatedlyCancelable(1, 1, inbox.Receiver, "beat", ActorRefs.NoSender);
        Assert.Equal("beat", await inbox.ReceiveAsync(Patience));
        Assert.Equal("beat", await inbox.ReceiveAsync(Patience));
        beat.Cancel();
        system.Scheduler.ScheduleTellOnce(20, inbox.Receiver, "end", ActorRefs.NoSender);
        while (Assert.IsType<string>(await inbox.ReceiveAsync(Patience)) != "end")
        {
        }

        await system.Terminate();
    }

    [Fact]
    public async Task WorkThatFailsIsNotRepeatedAndDelaysNoOther()
    {
        var (runs, ran) = (0, new TaskCompletionSource());
        Actions.ScheduleRepeatedly(TimeSpan.Zero, TimeSpan.FromMilliseconds(1), () =>
        {
            runs++;
            throw new InvalidOperationException("it fails");
        });
        Actions.ScheduleOnce(TimeSpan.FromMilliseconds(50), ran.SetResult);
        await ran.Task.WaitAsync(Patience);

        Assert.Equal(1, runs);
    }

    [Fact]
    public void WhatIsLeftRunsWhenItStopsAndNothingAfterwards()
    {
        var ran = new List<string>();
        using var cancelled = new Cancelable(Actions);
        Actions.ScheduleOnce(Never, () => ran.Add("later"));
        Actions.ScheduleRepeatedly(Never / 2, Never, () => ran.Add("sooner"));
        Actions.ScheduleOnce(Never, () => ran.Add("cancelled"), cancelled);
        Actions.ScheduleOnce(Never, () => Actions.ScheduleOnce(Never, () => ran.Add("too late")));
        cancelled.Cancel();

        _scheduler.Dispose();

        Assert.Equal(["sooner", "later"], ran);
        Assert.Throws<SchedulerException>(() => Actions.ScheduleOnce(Never, () => ran.Add("too late")));
    }

    [Fact]
    public void ATickBelowAMillisecondIsRefused() => Assert.Equal(
        "akka.scheduler.tick-duration is 0 ms; it must be 1 ms or more.",
        Assert.Throws<ConfigurationException>(() => Create("0ms")).Message);

    private static TicklessScheduler Create(string tick) => new(
        ConfigurationFactory.ParseString($"akka.scheduler {{ tick-duration = {tick}, shutdown-timeout = 5s }}"), NoLogger.Instance);
}
