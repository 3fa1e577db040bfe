using System.Diagnostics;
using Mesh.Storage.Sqlite;

namespace Mesh.Storage.Tests.Sqlite;

/// <summary>Who may use a directory at the same time. Other processes are those of <c>flock</c>, which locks files as .NET does.</summary>
public sealed class DirectoryLockTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-lock-").FullName;

    private string File => Path.Combine(_directory, "state.lock");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void AllWhoHaveItAtOneTimeKnowOneIdAndNobodyElseDoes()
    {
        string first;
        using (var one = DirectoryLock.Take(_directory))
        using (var other = DirectoryLock.Take(_directory))
        {
            first = one.Id;
            Assert.Equal(first, other.Id);
            Assert.True(DirectoryLock.IsUsed(_directory));
        }

        Assert.False(DirectoryLock.IsUsed(_directory));
        using var next = DirectoryLock.Take(_directory);
        Assert.NotEqual(first, next.Id);
    }

    [Fact]
    public void ACopyHasAnotherId()
    {
        using var one = DirectoryLock.Take(_directory);
        var copy = Path.Combine(_directory, "copy");
        Directory.CreateDirectory(copy);
        System.IO.File.Copy(File, Path.Combine(copy, "state.lock"));

        using var other = DirectoryLock.Take(copy);

        Assert.NotEqual(one.Id, other.Id);
    }

    [LinuxFact(Requires.Programs)]
    public async Task Take_AnotherProcessHasAnExclusiveLock_IsRefused()
    {
        await using (await LockAsync("--exclusive"))
        {
            Mentions.All(RefusalOf(_directory), File, "locked exclusively by another process", "Stop that process");
        }

        DirectoryLock.Take(_directory).Dispose();
    }

    [LinuxFact(Requires.Programs)]
    public async Task AnotherMachineThatSeesTheSameFilesIsRefused()
    {
        await System.IO.File.WriteAllTextAsync(File, "its-boot-id\nbox2\nsome-id");
        await using (var other = await LockAsync("--shared"))
        {
            Assert.StartsWith($"{File} is in use on the machine box2.", RefusalOf(_directory), StringComparison.Ordinal);
        }

        DirectoryLock.Take(_directory).Dispose();
    }

    private static string RefusalOf(string directory) => Assert.Throws<StoreRefusedException>(() => DirectoryLock.Take(directory)).Message;

    private async Task<OtherProcess> LockAsync(string how)
    {
        var process = Process.Start(new ProcessStartInfo("flock", [how, File, "sh", "-c", "echo locked; cat"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        Assert.Equal("locked", await process.StandardOutput.ReadLineAsync());
        return new OtherProcess(process);
    }

    private sealed class OtherProcess(Process process) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            process.StandardInput.Close();
            await process.WaitForExitAsync();
            process.Dispose();
        }
    }
}
