using Xunit.Abstractions;

namespace Mesh.Tests.Simulation.Replicas;

/// <summary>Simulates replicas through random kills, stops, partitions, pauses, outages and restores of the database.</summary>
public sealed class ReplicaSimulationTests(ITestOutputHelper output)
{
    [Fact]
    public void Replicas_AfterAnyFaults_FormOneClusterAndStopRestarting() => SeedRange.Later(lastSeed: 100).Check(ReplicaRun.Run, output);

    [Fact]
    public void Replicas_AllFullMembersStopWhileSeveralJoin_RestartTheReplicaThatTheOthersDoNotKnow()
    {
        var verdict = ReplicaRun.Run(seed: 2828);

        Assert.Empty(verdict.Broken);
        Assert.Single(verdict.Log, line => line.Contains("has not learned of this node's join", StringComparison.Ordinal));
    }

    [Fact]
    public void OneSeed() => SeedRange.Replay(ReplicaRun.Run, output);
}
