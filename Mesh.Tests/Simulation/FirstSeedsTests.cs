using Mesh.Tests.Membership;
using Mesh.Tests.Simulation.Bank;
using Mesh.Tests.Simulation.Replicas;
using Mesh.Tests.Simulation.Takeover;
using Mesh.Tests.Simulation.Topics;
using Mesh.Tests.Simulation.Workflows;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.Tests.Simulation;

/// <summary>Runs the first seeds of each simulation, as a quick check. The simulation's own test class runs the later seeds.</summary>
public sealed class FirstSeedsTests(ITestOutputHelper output)
{
    [Fact]
    [Fast]
    public void Cluster_FirstSeeds_KeepsItsGuarantees() => SeedRange.First.Check(seed => SimulatedRun.Run(seed), output);

    [Fact]
    [Fast]
    public void Bank_FirstSeeds_LosesNoMoneyOrRequest() => SeedRange.First.Check(seed => BankRun.Run(seed), output);

    [Fact]
    public void Topics_FirstSeeds_DeliverEachEventOnceAndInOrder() => SeedRange.First.Check(seed => NewsRun.Run(seed, TopicTests.Few), output);

    [Fact]
    public void Workflows_FirstSeeds_CompleteAndCallOnce() => SeedRange.First.Check(seed => ShipmentRun.Run(seed, ShipmentTests.Few), output);

    [Fact]
    public void WorkflowFeatures_FirstSeeds_AnswerOnce() => SeedRange.First.Check(seed => TabRun.Run(seed, instances: 6), output);

    [Fact]
    public void Takeover_FirstSeeds_GivesNoStaleAnswer() => SeedRange.First.Check(seed => TakeoverRun.Run(seed), output);

    [Fact]
    public void PausedMachines_FirstSeeds_GiveNoStaleAnswer() =>
        SeedRange.First.Check(seed => TakeoverRun.RunWithPauses(seed, Safeguards.All), output);

    [Fact]
    public void Replicas_FirstSeeds_FormOneCluster() => SeedRange.First.Check(ReplicaRun.Run, output);

    [Fact]
    public void VoterChanges_FirstSeeds_NeverHaveTwoQuorums() =>
        Assert.All(SeedRange.First.All, seed => Assert.Null(new VoterChangeSimulation((int)seed).Run()));

    [Fact]
    public void Handover_FirstSeeds_NeverHasTwoActiveNodes() => Assert.All(SeedRange.First.All, seed =>
    {
        var model = new HandoverModel((int)seed);
        model.Run(HandoverModelTests.Steps);
        Assert.Null(model.Violation);
    });
}
