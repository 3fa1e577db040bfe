using Mesh.Configuration;
using Mesh.Tests.Support;

namespace Mesh.Tests.Hosting;

/// <summary>The default directories on Windows, where Git Bash sets HOME and PowerShell does not.</summary>
public sealed class WindowsStateDirectoryTests
{
    private static readonly string Profile = Path.Combine("Users", "anna");
    private static readonly string LocalAppData = Path.Combine(Profile, "AppData", "Local");
    private static readonly string Preferred = Path.Combine(LocalAppData, "mesh", "Shop");
    private static readonly string Former = Path.Combine(Profile, ".local", "state", "mesh", "Shop");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Read_NoFilesYet_UsesLocalAppData(bool isGitBash)
    {
        var options = Read(isGitBash);

        Assert.Equal(Path.Combine(Preferred, "127.0.0.1-4053"), options.State.GetLocation());
        Assert.Equal(Path.Combine(Preferred, "nodes", "127.0.0.1-4053"), options.Node.Directory);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Read_EarlierReleaseRanInGitBash_FindsItsFiles(bool isGitBash)
    {
        var (state, node) = (Path.Combine(Former, "127.0.0.1-4053"), Path.Combine(Former, "nodes", "127.0.0.1-4053"));

        var options = Read(isGitBash, Path.Combine(state, "state.db"), Path.Combine(node, "voters.json"));

        Assert.Equal((state, node, null), (options.State.GetLocation(), options.Node.Directory, options.State.IgnoredDirectory));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Read_EarlierReleaseRanInBothShells_ReportsTheIgnoredFile(bool isGitBash)
    {
        var (preferred, former) = (Path.Combine(Preferred, "127.0.0.1-4053"), Path.Combine(Former, "127.0.0.1-4053"));

        var state = Read(isGitBash, Path.Combine(preferred, "state.db"), Path.Combine(former, "state.db")).State;

        Assert.Equal((preferred, former), (state.GetLocation(), state.IgnoredDirectory));
    }

    [Fact]
    public void GetName_IPv6Address_HasNoColons() =>
        Assert.Equal("[__1]-4053", DefaultDirectories.GetName("[::1]", 4053, TestDeployment.Box with { IsWindows = true }));

    private static MeshOptions Read(bool isGitBash, params string[] files)
    {
        var machine = TestDeployment.Box with
        {
            IsWindows = true,
            Program = new RunningProgram("Shop", "/srv/shop", IsTest: false),
            Exists = files.Contains,
        };
        (string, string?)[] variables = [("HOME", isGitBash ? Profile : null), ("USERPROFILE", Profile), ("LOCALAPPDATA", LocalAppData)];
        var (options, errors) = TestDeployment.Read("", machine, variables);
        Assert.Empty(errors);
        return options!;
    }
}
