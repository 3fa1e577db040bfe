using Mesh.Storage.Sqlite;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Sqlite;

public sealed class SqliteFileTests : IAsyncLifetime, IAsyncDisposable
{
    private readonly SqliteTestDatabase _database = new();

    private string File => Path.Combine(_database.Directory, "state.db");

    public Task InitializeAsync() => Task.CompletedTask;

    public ValueTask DisposeAsync() => _database.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [LinuxFact(Requires.FileModes)]
    public async Task OnlyTheOwnerCanReadTheFiles()
    {
        var directory = Path.Combine(_database.Directory, "mesh", "node1");
        await using var store = await OpenAsync(directory);
        await store.ClaimAsync(new DurableKey("account", "anna"), default);

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, ModeOf(directory));
        var files = Directory.GetFiles(directory);
        Assert.Equal(["state.db", "state.db-shm", "state.db-wal", "state.lock"], files.Select(Path.GetFileName).Order());
        Assert.All(files, file => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, ModeOf(file)));
    }

    [Fact]
    public async Task ManyMayOpenANewDirectoryAtOnce()
    {
        var stores = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(() => OpenAsync(_database.Directory))));

        for (var i = 0; i < stores.Length; i++)
        {
            var claimed = await stores[i].ClaimAsync(new DurableKey("account", "anna"), default);
            Assert.Equal(i, claimed.Stored.Version);
            var commit = new KeyCommit { Before = new(new("account", "anna"), claimed.Claim, i), State = "1"u8.ToArray() };
            Assert.Equal(CommitOutcome.Committed, (await stores[i].CommitAsync(commit, default)).Outcome);
        }

        foreach (var store in stores)
        {
            await store.DisposeAsync();
        }
    }

    [Fact]
    public async Task WhatIsNoDatabaseStaysAsItIs()
    {
        var text = new string('x', 5_000);
        await System.IO.File.WriteAllTextAsync(File, text);

        await AssertRefusedAsync(_database.Directory, File, "not an SQLite database");

        Assert.Equal(text, await System.IO.File.ReadAllTextAsync(File));
    }

    [Fact]
    public async Task TheDatabaseOfAnotherProgramIsRefused()
    {
        await _database.QueryAsync("create table photos (name text)");

        await AssertRefusedAsync(_database.Directory, File, "another application");
    }

    [Fact]
    public async Task AFileOfALaterVersionIsRefusedOnlyIfItSaysSo()
    {
        var later = SqliteSchema.Version + 1;
        await (await OpenAsync(_database.Directory)).DisposeAsync();
        await _database.QueryAsync($"pragma user_version = {later}");
        await (await OpenAsync(_database.Directory)).DisposeAsync();
        Assert.Equal((long)later, await _database.QueryAsync("pragma user_version"));

        await _database.QueryAsync($"update mesh_schema set oldest = {later}");

        await AssertRefusedAsync(
            _database.Directory, File, $"version {later}", $"{later} or later", "This release", $"version {SqliteSchema.Version}");
    }

    [LinuxTheory(Requires.Paths)]
    [InlineData("/proc/mesh")]
    [InlineData("/dev/null/mesh")]
    public async Task ADirectoryThatCannotBeWrittenIsNamed(string directory) =>
        await AssertRefusedAsync(directory, "Cannot use the directory", directory);

    [Fact]
    public async Task OnlyCommitsAreSynced()
    {
        var (writer, reader, queries) = await SqliteFile.OpenAsync(File, mustExist: false, default);
        queries.Dispose();
        reader.Dispose();

        Assert.Equal("2 1 2", $"{await SyncAsync(true)} {await SyncAsync(false)} {await SyncAsync(true)}");

        writer.Dispose();

        // With another text each time, since SQLite reads the setting when it compiles the statement.
        Task<long> SyncAsync(bool isDurable) =>
            writer.WriteAsync(isDurable, session => session.First($"pragma synchronous -- {Guid.NewGuid()}", row => row.GetInt64(0)));
    }

    [LinuxTheory(Requires.Paths)]
    [InlineData("/var/state", "/home/anna", null, "/var/state/mesh")]
    [InlineData("state", "/home/anna", null, "/home/anna/.local/state/mesh")]
    [InlineData(null, "/home/anna", "/local", "/home/anna/.local/state/mesh")]
    [InlineData(null, null, "/local", "/local/mesh")]
    [InlineData(null, null, null, null)]
    public void TheDefaultDirectoryIsThatOfTheDesktopStandard(string? state, string? home, string? local, string? directory) =>
        Assert.Equal(directory, StateDirectory.FindAll(name => name == "HOME" ? home : name == "LOCALAPPDATA" ? local : state, isWindows: false).SingleOrDefault());

    private static UnixFileMode ModeOf(string path) =>
        OperatingSystem.IsWindows() ? throw new PlatformNotSupportedException() : System.IO.File.GetUnixFileMode(path);

    private static Task<StateStore> OpenAsync(string directory) => StateStore.OpenAsync(new SqliteDatabase(directory), new StoreOptions(), default);

    private static async Task AssertRefusedAsync(string directory, params string[] parts)
    {
        var refused = await Assert.ThrowsAsync<StoreRefusedException>(() => OpenAsync(directory));
        Mentions.All(refused.Message, parts);
    }
}
