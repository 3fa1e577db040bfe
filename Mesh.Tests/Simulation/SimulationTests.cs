using Xunit.Abstractions;

namespace Mesh.Tests.Simulation;

/// <summary>Simulates whole clusters in virtual time, each with the faults that its seed draws.</summary>
public sealed class SimulationTests(ITestOutputHelper output)
{
    [Fact]
    public void NoSeedBreaksAPromise() => SeedRange.Later(lastSeed: 30).Check(seed => SimulatedRun.Run(seed), output);

    [Fact]
    public void OneSeedIsReplayedWithItsLog() => SeedRange.Replay(seed => SimulatedRun.Run(seed, traced: true), output);

    /// <summary>One hour by default; <c>MESH_SIMULATION_IDLE_HOURS=24</c> for a day.</summary>
    [Fact]
    public void AnIdleClusterRaisesNoFalseAlarm() =>
        Assert.Empty(SimulatedRun.FalseAlarms(seed: 1, TimeSpan.FromHours(SeedRange.IdleHours())));

    [Fact]
    public void Simulation_SameSeed_GivesTheSameRun() =>
        Assert.Equal(SimulatedRun.Run(7, traced: true).Log, SimulatedRun.Run(7, traced: true).Log);
}
