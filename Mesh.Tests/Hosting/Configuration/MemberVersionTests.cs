using Akka.Util;
using Mesh.Membership;

namespace Mesh.Tests.Hosting;

public sealed class MemberVersionTests
{
    [Theory]
    [InlineData("1.2.3", "node1")]
    [InlineData("1.2.3", "node-1_a.example.com")]
    [InlineData("1.2", "a...b")]
    [InlineData("1.2.3-SNAPSHOT", "123")]
    [InlineData("1.2.3+10-1234abcd", "n")]
    [InlineData("1.2.3", "20240101123456-web")] // too long for a number, which Akka takes digits for
    [InlineData("1.2.3+20240101123456-1234abcd", "n")]
    [InlineData("1.2.3-20240101123456-1234abcd", "20240101123456-web")]
    [InlineData("1.2.3-rc.1+build.5", "1")]
    [InlineData("1.2.3.4", "n")]
    [InlineData("v1.2.3", "n")]
    [InlineData("20240101123456", "n")]
    [InlineData("main", "n")]
    public void NameAndVersionAreReadAsTheyWereWritten(string version, string name)
    {
        var written = MemberVersion.Write(version, name);

        Assert.Equal((version, name), MemberVersion.Read(written));
        Assert.Equal(written, AppVersion.Create(written).Version); // Akka accepts it
    }

    /// <summary>What nodes of the release before read; their rings need the same names.</summary>
    [Fact]
    public void TheNameIsStillBehindTheLastPlus() =>
        Assert.EndsWith("+20240101123456-web~a", MemberVersion.Write("1.2.3", "20240101123456-web.a"), StringComparison.Ordinal);

    [Fact]
    public void NamesAreTextToAkka() => Assert.True(
        AppVersion.Create(MemberVersion.Write("1.2.3", "10-a")).CompareTo(AppVersion.Create(MemberVersion.Write("1.2.3", "9-a"))) < 0);

    [Theory]
    [InlineData(null)]
    [InlineData("assembly-version")]
    public void WithoutAVersionOfItsOwnANodeShowsItsPrograms(string? configured) =>
        Assert.Matches("^[0-9]+[.][0-9]+[.][0-9]+$", MemberVersion.Read(MemberVersion.Write(configured, "n")).Version);
}
