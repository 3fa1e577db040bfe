using Mesh.FailureDetection;

namespace Mesh.Tests.FailureDetection;

public sealed class AbsenceFactsTests
{
    private static readonly AbsenceFacts Refused = new(TimeSpan.Zero, TimeSpan.FromSeconds(1.5)) { IsReplica = true, HasRefused = true };

    [Fact]
    public void IsAbsent_ReplicaRefusesConnections_IsTrueAtOnce() => Assert.True(Refused.IsAbsent);

    [Theory]
    [InlineData(true, 4.9, false)]
    [InlineData(true, 5, true)]
    [InlineData(false, 1.5, true)]
    public void IsAbsent_FirstConnectionIsSlow_GivesAReplicaFiveSeconds(bool isReplica, double seconds, bool isAbsent)
    {
        var facts = Refused with { IsReplica = isReplica, HasRefused = false, IsConnecting = true, SilentFor = TimeSpan.FromSeconds(seconds) };

        Assert.Equal(isAbsent, facts.IsAbsent);
    }

    [Fact]
    public void IsAbsent_PeerMayStillServe_WaitsForTheReadLease()
    {
        AbsenceFacts[] cases =
        [
            Refused with { IsReplica = false },
            Refused with { HasRefused = false },
            Refused with { HasConnection = true },
            Refused with { IsStopping = true },
        ];

        Assert.All(cases, facts => Assert.False(facts.IsAbsent));
        Assert.All(cases, facts => Assert.True((facts with { SilentFor = TimeSpan.FromSeconds(1.5) }).IsAbsent));
    }
}
