using Mesh.Node.Cli;
using Mesh.Tests.Support;
using Mesh.Upstreams;

namespace Mesh.Tests.Upstreams;

/// <summary>Faults of <c>mesh.http.store</c> that root meets as well: tests may run as root.</summary>
public sealed class StoreFolderTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("mesh-store").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void AMissingFolderThatCanBeMadeIsGoodAndNothingIsLeftBehind()
    {
        Assert.Null(StoreFolder.FaultOf(string.Empty));
        Assert.Null(StoreFolder.FaultOf(Path.Combine(_root, "a", "b")));
        Assert.Empty(Directory.EnumerateFileSystemEntries(_root));

        File.WriteAllText(Path.Combine(_root, "x.bucket"), "kept");
        Assert.Null(StoreFolder.FaultOf(_root));
        Assert.Equal(["x.bucket"], Directory.EnumerateFileSystemEntries(_root).Select(Path.GetFileName));
    }

    [Fact]
    public async Task ManyMayCheckAMissingFolderAtOnce()
    {
        var folder = Path.Combine(_root, "a", "b");

        var faults = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(() =>
            Enumerable.Range(0, 200).Select(_ => StoreFolder.FaultOf(folder)).FirstOrDefault(fault => fault is not null))));

        Assert.All(faults, Assert.Null);
    }

    [LinuxFact(Requires.Paths)]
    public void AFolderThatCannotBeMadeIsAFaultWithItsName()
    {
        using var file = new TemporaryFile("");
        foreach (var folder in new[] { file.Path, Path.Combine(file.Path, "store"), "/proc/mesh-store" })
        {
            Mentions.All(StoreFolder.FaultOf(folder), $"mesh.http.store is {folder};", "directory", "read and write");
        }
    }

    [LinuxFact(Requires.SymbolicLinks)]
    public void ABucketThatCannotBeReadIsAFault()
    {
        File.CreateSymbolicLink(Path.Combine(_root, "x.bucket"), Path.Combine(_root, "gone"));

        Assert.Contains("x.bucket", StoreFolder.FaultOf(_root), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--check-config")]
    [InlineData("--nodes=1")]
    public async Task ANodeDoesNotStartWithSuchAFolder(string argument)
    {
        using var file = new TemporaryFile("mesh.http.store = /proc/mesh-store");
        using var error = new StringWriter();

        var code = await NodeCommand.RunAsync(
            [argument, "--config", file.Path], new(error, error, TestDeployment.Variables()));

        Assert.Equal(ExitCode.BadConfiguration, code);
        Assert.Contains("mesh.http.store is /proc/mesh-store; it must be a directory", error.ToString(), StringComparison.Ordinal);
    }
}
