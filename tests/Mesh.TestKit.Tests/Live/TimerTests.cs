using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Live;

public sealed class TimerTests(ITestOutputHelper output) : EngineTest(output)
{
    [MeshService("metronome")]
    public interface IMetronome
    {
        ValueTask Start();

        ValueTask Tick();
    }

    [Fact]
    public async Task ATimerTicksOnceInEachPeriodWithoutCommitsUntilItIsCancelled()
    {
        await StartAsync();
        await Engine.Start(keepsActive: false);
        var version = GetVersion();

        Assert.Equal(10, await CountTicksAsync(periods: 10));
        Assert.Equal(version, GetVersion());
        await Engine.Halt();
        Assert.Equal(0, await CountTicksAsync(periods: 3));

        long GetVersion() => Cluster.Database.Tables.AllRows.Single().Value.Stored.Version;
    }

    [Fact]
    public async Task TicksDoNotOverlapOrPileUp()
    {
        await StartAsync();
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Observer.Gate = gate.Task;
        await Engine.Start(keepsActive: false);

        Assert.Equal(1, await CountTicksAsync(periods: 10));
        gate.SetResult();
        await AdvanceUntilAsync("tick", 2, TimeSpan.Zero);

        Assert.Equal((1, 3), (await CountTicksAsync(periods: 1), Observer.Count("tick")));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 3)]
    public async Task AfterTheStateIsLoadedAgainOnlyTheTimersOfTheHookTick(bool isStartedByHook, int ticks)
    {
        await StartAsync();
        await Engine.Start(keepsActive: isStartedByHook);
        await Cluster.Database.ClaimAsync([new(new("engine", "a"), 42)]); // as another node would

        await Engine.RemindInAMinute();

        Assert.Equal((ticks, 2), (await CountTicksAsync(periods: 3), Observer.Count("activated")));
    }

    [Fact]
    public async Task AKeyThatExpiresLosesItsTimersAndObjects()
    {
        await StartAsync(hocon: "mesh.services.engine.expire-after = 1h");
        await Engine.Start(keepsActive: false);
        await Engine.Turn();

        await AdvanceUntilAsync("disposed", 1, TimeSpan.FromMinutes(10));

        Assert.Equal((0, 1), (await CountTicksAsync(periods: 3), await Engine.Turn()));
        Assert.Equal("1 ", await Engine.History());
    }

    [Fact]
    public async Task ARequestThatFailsStartsNoTimer()
    {
        await StartAsync();

        await Assert.ThrowsAsync<MeshException>(() => Engine.Start(keepsActive: false, fails: true).AsTask());

        Assert.Equal(0, await CountTicksAsync(periods: 3));
    }

    [Fact]
    public async Task ATimerWithoutAStoreKeepsItsKeyActiveAndSurvivesAFailedTick()
    {
        await StartAsync(configure: mesh => mesh.AddService<IMetronome, MetronomeService>(), hocon: "mesh.state.store = memory");
        await Cluster.Get<IMetronome>("a").Start();

        await AdvanceUntilAsync("tick", 3, TimeSpan.FromMinutes(1)); // the key is idle for much longer than passivate-after

        Assert.Equal(["tick 1", "tick 1", "tick 2"], Observer.Events.Where(line => line.StartsWith("tick", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task AKeyThatIsKeptActiveTicksOnItsNextNodeAndRunsItsReminders()
    {
        await StartAsync(nodes: 2);
        await Engine.Start(keepsActive: true);
        await Engine.RemindInAMinute();

        await Cluster.KillOwnerOf<IEngine>("a");
        await AdvanceUntilAsync("tick", 1, EngineService.Period);
        Assert.Equal((5, 0), (await CountTicksAsync(periods: 5), Observer.Count("ring")));
        Clock.Advance(TimeSpan.FromMinutes(1));

        await AdvanceUntilAsync("ring", 1, TimeSpan.FromSeconds(1));
        Assert.Equal(2, Observer.Count("activated"));
    }

    [Fact]
    public async Task ADeletedKeyHasNoTimersOrObjectsAndIsNotActivatedAgain()
    {
        await StartAsync(nodes: 2);
        await Engine.Start(keepsActive: true);
        await Engine.Turn();

        await Engine.Delete();
        Assert.Equal((0, 1), (await CountTicksAsync(periods: 3), Observer.Count("disposed")));
        await Cluster.KillOwnerOf<IEngine>("a");

        Assert.Equal((0, 1), (await CountTicksAsync(periods: 30), Observer.Count("activated")));
    }

    [Fact]
    public async Task AVersionThatCannotKeepKeysActiveStillRunsTheirReminders()
    {
        var isOldVersion = false;
        await StartAsync(configure: mesh => _ = isOldVersion ? mesh.AddService<IPlainEngine, PlainEngine>() : mesh.AddService<IEngine, EngineService>());
        await Engine.Start(keepsActive: true);
        await Engine.RemindInAMinute();

        await Cluster.StopNode("node1");
        isOldVersion = true;
        await Cluster.StartNode("node1");

        await AdvanceUntilAsync("ring", 1, TimeSpan.FromSeconds(10));
        Assert.Null(Cluster.Database.Tables.AllRows.Single().Value.Stored.Wake);
    }

    [Fact]
    public async Task TheFakesLetAUnitTestDriveAService()
    {
        var (timers, activation) = (new FakeTimers<IEngine>(), new FakeKeyActivation());
        var wheel = new FakeLocal<Flywheel>(() => new(Observer, new("a")));
        var engine = new EngineService(new FakeState<Engine>(), wheel, timers, activation, new FakeReminders<IEngine>(Clock), Observer);

        await engine.Start(keepsActive: true, fails: false);
        await timers.Tick("tick", engine);
        await engine.Turn(fails: false);
        wheel.Reset();

        Assert.Equal((EngineService.Period, true), (timers.All["tick"], activation.KeepActive));
        Assert.Equal(["tick", "created a", "disposed a"], Observer.Events);
        Assert.Throws<ArgumentOutOfRangeException>(() => timers.Every("fast", TimeSpan.FromMilliseconds(1), self => self.Tick()));
        Assert.All(Enumerable.Range(1, 99), number => timers.Once($"{number}", TimeSpan.Zero, self => self.Tick()));
        Assert.Throws<InvalidOperationException>(() => timers.Once("one too many", TimeSpan.Zero, self => self.Tick()));
    }

    [MeshService("engine")]
    public interface IPlainEngine
    {
        ValueTask Ring();
    }

    private sealed class PlainEngine(IState<Engine> state, Observer observer) : IPlainEngine
    {
        public ValueTask Ring()
        {
            observer.Events.Enqueue($"ring {state.Value.IsRunning}");
            return default;
        }
    }

    private sealed class MetronomeService(ITimers<IMetronome> timers, ILocal<Flywheel> wheel, Observer observer) : IMetronome
    {
        public ValueTask Start()
        {
            timers.Every("tick", TimeSpan.FromMinutes(10), metronome => metronome.Tick());
            return default;
        }

        public ValueTask Tick()
        {
            observer.Events.Enqueue($"tick {++wheel.Value.Turns}");
            return observer.Count("tick") == 1 ? throw new TimeoutException("as requested") : default;
        }
    }
}
