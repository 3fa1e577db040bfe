using System.Diagnostics;
using Mesh.Storage.Sqlite;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Storage.Tests.Sqlite;

/// <summary>A small file system that fills up.</summary>
public sealed class FullDiskTests : IDisposable
{
    private readonly string _disk = Directory.CreateTempSubdirectory("mesh-disk-").FullName;

    public void Dispose()
    {
        Run("umount", _disk);
        Directory.Delete(_disk);
    }

    [RootFact]
    public async Task OnAFullDiskCommitsWaitForRoom()
    {
        Assert.Equal(0, Run("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", _disk));
        var clock = new FakeTimeProvider(); // an answer is never late
        await using var store = await StateStore.OpenAsync(new SqliteDatabase(_disk), new StoreOptions { Clock = clock }, default);
        var key = new DurableKey("account", "anna");
        var anna = new KeyVersion(key, (await store.ClaimAsync(key, default)).Claim, 0);
        var filler = Path.Combine(_disk, "filler");
        Fill(filler);
        var commit = new KeyCommit { Before = anna, State = [.. "\""u8, .. Enumerable.Repeat((byte)'x', 100_000), .. "\""u8] };

        using (var deadline = new CancellationTokenSource())
        {
            var late = store.CommitAsync(commit, deadline.Token);
            await deadline.CancelAsync();
            Assert.Equal(new CommitResult(CommitOutcome.Unavailable, "Failed to store account/anna: the disk is full."), await late);
        }

        var waiting = store.CommitAsync(commit, default);
        File.Delete(filler);
        while (!waiting.IsCompleted)
        {
            clock.Advance(TimeSpan.FromMilliseconds(100)); // it is tried again now and then
            await Task.Yield();
        }

        Assert.Equal(CommitOutcome.Committed, (await waiting).Outcome);
    }

    [RootFact]
    public async Task TheCheckFindsADiskThatIsFullOrReadOnly()
    {
        Assert.Equal(0, Run("mount", "-t", "tmpfs", "-o", "size=1m", "tmpfs", _disk));
        await using (var store = await StateStore.OpenAsync(new SqliteDatabase(_disk), new StoreOptions(), default))
        {
            await store.Archive.PingAsync(default);
            Fill(Path.Combine(_disk, "filler"));
            var full = await Assert.ThrowsAsync<DatabaseException>(async () =>
            {
                for (var checks = 0; checks < 10_000; checks++)
                {
                    await store.Archive.PingAsync(default); // until the room that SQLite has already is used up
                }
            });
            Assert.Equal("the disk is full", full.Message);
            File.Delete(Path.Combine(_disk, "filler"));
        }

        Assert.Equal(0, Run("mount", "-o", "remount,ro", _disk));
        var readOnly = await Assert.ThrowsAsync<StoreRefusedException>(() => StateStore.OpenAsync(new SqliteDatabase(_disk), new StoreOptions(), default));
        Assert.Contains("is on a read-only file system.", readOnly.Message, StringComparison.Ordinal);
    }

    [RootFact]
    public async Task AFileThatCanOnlyBeReadIsRefusedAtTheStart()
    {
        Assert.Equal(0, Run("mount", "-t", "tmpfs", "tmpfs", _disk));
        await (await StateStore.OpenAsync(new SqliteDatabase(_disk), new StoreOptions(), default)).DisposeAsync();
        var file = Path.Combine(_disk, "state.db");
        Assert.Equal(0, Run("mount", "--bind", file, file));
        try
        {
            Assert.Equal(0, Run("mount", "-o", "remount,bind,ro", file)); // rights don't keep root from writing

            var refused = await Assert.ThrowsAsync<StoreRefusedException>(() => StateStore.OpenAsync(new SqliteDatabase(_disk), new StoreOptions(), default));
            Assert.StartsWith($"{file} is on a read-only file system.", refused.Message, StringComparison.Ordinal);
        }
        finally
        {
            Run("umount", file);
        }
    }

    private static void Fill(string path)
    {
        using var file = new FileStream(path, FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0);
        try
        {
            while (true)
            {
                file.Write(new byte[4096]);
            }
        }
        catch (IOException)
        {
            // It is full.
        }
    }

    private static int Run(string program, params string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        process.WaitForExit();
        return process.ExitCode;
    }
}

/// <summary>A test that mounts a file system.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class RootFactAttribute : FactAttribute
{
    public RootFactAttribute() => Skip = Environment.IsPrivilegedProcess && OperatingSystem.IsLinux() ? null : "Only root can mount a file system.";
}
