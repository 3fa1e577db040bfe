using System.Runtime.Versioning;
using Mesh.Identity;
using Mesh.Tests.Support;

namespace Mesh.Tests.Identity;

public sealed class PeerCheckTests : IDisposable
{
    private readonly Certificates _ours = new();
    private readonly Certificates _theirs = new();

    public void Dispose()
    {
        _ours.Dispose();
        _theirs.Dispose();
    }

    [Fact]
    public void AGoodCertificateIsGood() => Assert.Null(FaultOf(_ours.Issue("node1", Roles.Node)));

    [Fact]
    public void NoneIsToldSo() => Assert.Equal("the peer presented no certificate", PeerCheck.FaultOf(null, _ours.Authorities, [Roles.Node], Certificates.Now));

    [Fact]
    public void AnotherAuthorityIsTold() =>
        Mentions.All(FaultOf(_theirs.Issue("node1", Roles.Node)), "node1 (node)", "not issued by this cluster's certificate authority");

    [Fact]
    public void AnotherRoleIsTold()
    {
        var fault = FaultOf(_ours.Issue("anna", Roles.Viewer));

        Mentions.All(fault, "anna (viewer)", "does not have the role node");
        Assert.DoesNotContain("operator", fault, StringComparison.Ordinal);
    }

    [Fact]
    public void WhatIsOverIsTold() => Assert.StartsWith(
        "the certificate of node1 (node) expired on ",
        PeerCheck.FaultOf(_ours.Issue("node1", Roles.Node).Own, _ours.Authorities, [Roles.Node], Certificates.Now.AddDays(2)),
        StringComparison.Ordinal);

    [Fact]
    public void WhatHasNotBegunIsTold() => Assert.StartsWith(
        "the certificate of node1 (node) is not valid before ",
        PeerCheck.FaultOf(_ours.Issue("node1", Roles.Node).Own, _ours.Authorities, [Roles.Node], Certificates.Now.AddDays(-1)),
        StringComparison.Ordinal);

    [Theory]
    [InlineData(-59)] // a new certificate is good where clocks are behind
    [InlineData(-70, "10 minutes ahead", "clock", "behind")]
    [InlineData(-60 * 5, "4 hours ahead", "clock")]
    public void AClockThatIsBehindIsNamed(int minutes, params string[] why)
    {
        using var authority = CertificateMaker.Authority("a", Certificates.Now.AddDays(-3), TimeSpan.FromDays(9));
        var made = Certificates.Now;
        using var certificate = CertificateMaker.Issue(authority, new("node1", [Roles.Node]), [], made, TimeSpan.FromDays(1));

        var fault = PeerCheck.FaultOf(certificate, [authority], [Roles.Node], made.AddMinutes(minutes).AddSeconds(-1));

        Assert.Equal(why is [], fault is null);
        if (fault is not null)
        {
            Mentions.All(fault, why);
        }
    }

    [Theory]
    [InlineData("node1", "node1", true)]
    [InlineData("node1", "node11", false)]
    [InlineData("worker-*", "worker-7", true)]
    [InlineData("worker-*", "node1", false)]
    [InlineData("*", "node1", true)]
    public void ANameIsItselfOrABeginning(string given, string name, bool allows)
    {
        var subject = CertificateSubject.Of(_ours.Issue(given, Roles.Node).Own)!;
        Assert.Equal((given, allows), (subject.Name, subject.Allows(name)));
    }

    [Theory]
    [InlineData("node1\n1970-01-01 info forged")]
    [InlineData("\u001b[2J")]
    [InlineData("a b")]
    public void ANameThatIsNoneIsNobodys(string name)
    {
        using var authority = CertificateMaker.Authority("strangers", Certificates.Now, TimeSpan.FromDays(1));
        using var stranger = CertificateMaker.Issue(authority, new(name, [Roles.Node]), [], Certificates.Now, TimeSpan.FromHours(1));

        var fault = PeerCheck.FaultOf(stranger, _ours.Authorities, [Roles.Node], Certificates.Now);

        Assert.Null(CertificateSubject.Of(stranger));
        Assert.EndsWith("contains no Mesh node name", fault, StringComparison.Ordinal);
        Assert.DoesNotContain(fault!, char.IsControl);
    }

    [Fact]
    public void TwoAuthoritiesOverlapUntilTheFormerIsDone()
    {
        var before = _ours.Issue("node1", Roles.Node);
        _ours.Folder.Rotate(Certificates.Now, TimeSpan.FromDays(1));
        Assert.Null(FaultOf(before));
        Assert.Contains("not valid under the newest authority: node1.pem.", Assert.Throws<InvalidOperationException>(() => _ours.Folder.Finish(Certificates.Now)).Message, StringComparison.Ordinal);

        var after = _ours.Issue("node1", Roles.Node);
        Assert.Null(FaultOf(after));
        _ours.Folder.Finish(Certificates.Now);
        Assert.Null(FaultOf(after));
        Assert.NotNull(FaultOf(before));
    }

    [LinuxFact(Requires.FileModes)]
    [UnsupportedOSPlatform("windows")]
    public void OnlyTheOwnerReadsKeys() => Assert.All(
        Directory.GetFiles(_ours.Directory, "*.key"),
        key => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(key)));

    private string? FaultOf(TlsMaterial material) => PeerCheck.FaultOf(material.Own, _ours.Authorities, [Roles.Node], Certificates.Now);
}
