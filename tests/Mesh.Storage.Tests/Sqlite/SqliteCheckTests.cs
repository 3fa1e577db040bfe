using Mesh.Storage.Sqlite;
using Mesh.Storage.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Storage.Tests.Sqlite;

/// <summary>The check whether requests can store something, and the files that make it fail.</summary>
public sealed class SqliteCheckTests : StoreTest
{
    private readonly string _directory;

    public SqliteCheckTests()
        : this(new SqliteTestDatabase())
    {
    }

    private SqliteCheckTests(SqliteTestDatabase database)
        : base(database) => _directory = database.Directory;

    private string File => Path.Combine(_directory, "state.db");

    [Fact]
    public async Task Ping_Succeeds_LeavesNoVisibleData()
    {
        await Store.Archive.PingAsync(default);

        Assert.Equal("0 0 1", await Beside.QueryAsync("""
            select (select count(*) from mesh_state) || ' ' || (select count(*) from mesh_message) || ' ' || (select count(*)
              from (select id from mesh_reply_3 union all select id from mesh_reply_4 union all select id from mesh_reply_5))
            """));
    }

    [LinuxFact(Requires.OpenFileDeletion)]
    public async Task WhatADeletedFileWouldLoseIsNotAcknowledged()
    {
        var clock = new FakeTimeProvider(); // an answer is never late
        await ReopenAsync(new StoreOptions { Clock = clock });
        var anna = await ClaimAsync("anna");
        System.IO.File.Move(File, File + ".old");

        var fault = await Assert.ThrowsAsync<DatabaseException>(() => Store.Archive.PingAsync(default));
        using var deadline = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));
        Assert.Equal(CommitOutcome.Unavailable, await CommitAsync(anna, "1", deadline.Token));

        Mentions.All(fault.Message, File, "deleted, moved or replaced");
        System.IO.File.Move(File + ".old", File);
        await Store.Archive.PingAsync(default);
        var again = CommitAsync(anna, "1");
        while (!again.IsCompleted)
        {
            clock.Advance(TimeSpan.FromMilliseconds(100)); // the store pauses after a failure
            await Task.Yield();
        }

        Assert.Equal(CommitOutcome.Committed, await again);
    }

    [Fact]
    public async Task ACheckBehindAWriteThatDoesNotEndFailsInTime()
    {
        var (writer, reader, queries) = await SqliteFile.OpenAsync(File, mustExist: false, default);
        queries.Dispose();
        using var isFree = new ManualResetEventSlim();
        var write = writer.WriteAsync(isDurable: false, _ => isFree.Wait(TimeSpan.FromMinutes(1)));
        using var giveUp = new CancellationTokenSource(TimeSpan.FromMilliseconds(50));

        var fault = await Assert.ThrowsAsync<DatabaseException>(() => new SqliteArchive(File, writer, reader).PingAsync(giveUp.Token));

        Mentions.All(fault.Message, File, "did not complete in time");
        isFree.Set();
        await write;
        writer.Dispose();
        reader.Dispose();
    }

    [Fact]
    public async Task TheCheckAndOperatorsOutwaitATransactionThatMakesOtherWritesGiveUp()
    {
        var anna = await ClaimAsync("anna");
        await CommitAsync(anna, "1");
        var other = await Beside.BlockAsync();
        var (check, clear) = (Store.Archive.PingAsync(default), Store.Archive.ClearAsync(Key("anna")));

        await Assert.ThrowsAsync<DatabaseException>(() => Database.ReleaseAsync([new(Key("bob"), 1, 0)]));
        var fault = await Assert.ThrowsAsync<DatabaseException>(() => Store.Archive.PingAsync(new CancellationToken(canceled: true)));
        Mentions.All(fault.Message, "another process");
        await other.DisposeAsync();

        await check;
        Assert.True(await clear);
    }

    [Fact]
    public void AFileOfSomebodyElseIsNamedWithTheCommandThatMendsIt()
    {
        Mentions.All(
            FileRights.Explain(["/s/state.db", "/s/state.db-wal"], "root", "mesh"),
            "/s/state.db",
            "belongs to root",
            "runs as mesh",
            "sudo chown mesh '/s/state.db' '/s/state.db-wal'");
        Assert.Equal("/s/state.db is write-protected. Run: chmod u+w '/s/state.db'", FileRights.Explain(["/s/state.db"], "mesh", "mesh"));
        if (OperatingSystem.IsLinux())
        {
            Assert.Equal("root", FileRights.OwnerOf("/etc/passwd"));
            Assert.Equal(Environment.UserName, FileRights.OwnerOf("/proc/self"));
        }
    }
}
