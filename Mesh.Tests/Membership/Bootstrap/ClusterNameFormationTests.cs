using Mesh.Membership;
using Mesh.Storage;

namespace Mesh.Tests.Membership;

/// <summary>A replica that reaches no member compares its cluster's name with the names in the node table.</summary>
public sealed class ClusterNameFormationTests
{
    [Theory]
    [InlineData("staging", "production", 1, true)]
    [InlineData("staging", "production", 30, false)]
    [InlineData("staging", "staging", 1, false)]
    [InlineData("staging", null, 1, false)]
    [InlineData(null, "production", 1, false)]
    public void Decide_NoMemberAnswers_IsRefusedOnlyBesideARunningNodeWithAnotherName(string? own, string? other, int ageSeconds, bool isRefused)
    {
        var decision = Decide("b:4053", own, other, ageSeconds, ReplicaFormation.WaitForRunningNodes);

        Assert.IsType(isRefused ? typeof(BootstrapDecision.IsRefused) : typeof(BootstrapDecision.Forms), decision);
    }

    [Theory]
    [InlineData("production", 1, 20, typeof(BootstrapDecision.IsRefused))] // two machines that both use a loopback address
    [InlineData("production", 1, 0, typeof(BootstrapDecision.Waits))]
    [InlineData("production", 9, 0, typeof(BootstrapDecision.Waits))]
    [InlineData("production", 16, 15, typeof(BootstrapDecision.Forms))] // the node was killed, and was then renamed
    [InlineData("staging", 1, 0, typeof(BootstrapDecision.Forms))]
    public void Decide_RowHasTheOwnAddress_IsRefusedOnlyIfAnotherNameStaysLive(string other, int ageSeconds, int waitedSeconds, Type expected) =>
        Assert.IsType(expected, Decide("a:4053", "staging", other, ageSeconds, TimeSpan.FromSeconds(waitedSeconds)));

    [Theory]
    [InlineData("Restaurant order:2", 1, typeof(BootstrapDecision.IsRefused))]
    [InlineData("Restaurant order:2", 30, typeof(BootstrapDecision.Forms))]
    [InlineData("Shop order:2", 1, typeof(BootstrapDecision.Forms))]
    public void Decide_NoMemberAnswers_IsRefusedOnlyBesideARunningApplicationThatConflicts(string application, int ageSeconds, Type expected) =>
        Assert.IsType(expected, Decide("b:4053", own: null, other: null, ageSeconds, ReplicaFormation.WaitForRunningNodes, application));

    private static BootstrapDecision Decide(string address, string? own, string? other, int ageSeconds, TimeSpan waited, string? application = null)
    {
        var self = new NodeRow("b#1", address, Cluster: null, []) { CertificateHash = "b", ClusterName = own, Application = application };
        var member = new NodeRow("a#1", "a:4053", "one", [])
        {
            CertificateHash = "a",
            Leader = "a:4053",
            ClusterName = other,
            Application = "Shop order:1",
            Age = TimeSpan.FromSeconds(ageSeconds),
        };
        var listing = new NodeListing(self, [member, self]) { ReadableFor = TimeSpan.FromMinutes(1) };
        var formation = new ReplicaFormation(Safeguards.All).Observe(listing, tableError: null, TimeSpan.Zero);
        return formation.Decide(listing, tableError: null, waited);
    }
}
