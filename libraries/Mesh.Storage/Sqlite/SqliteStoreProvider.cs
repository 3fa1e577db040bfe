namespace Mesh.Storage.Sqlite;

/// <summary>A store in an SQLite file.</summary>
/// <param name="directory">The directory of the file.</param>
/// <param name="syncs">Whether each commit waits for the disk: see <see cref="SyncRule"/>.</param>
internal sealed class SqliteStoreProvider(string directory, bool syncs = true) : IStoreProvider
{
    public string Directory => directory;

    /// <inheritdoc/>
    public string DisplayName => directory;

    /// <inheritdoc/>
    public object SharingKey => (Path.GetFullPath(directory), syncs);

    /// <inheritdoc/>
    public bool IsLocal => true;

    /// <inheritdoc/>
    public bool IsInUse => DirectoryLock.IsUsed(directory);

    /// <summary>A new file is written and synced several times, which is slow on a busy disk.</summary>
    public TimeSpan FirstOpenTimeout => TimeSpan.FromSeconds(10);

    /// <summary>SQLite writes whole pages, 8 KiB for each check.</summary>
    public TimeSpan? HealthCheckInterval => TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public StoreIdentity Identify()
    {
        var directoryLock = DirectoryLock.Take(directory);
        return new(directoryLock.Id, directoryLock);
    }

    /// <inheritdoc/>
    public IStateDatabase CreateDatabase(bool mustExist)
    {
        var fullPath = Path.GetFullPath(directory);
        if (mustExist && !File.Exists(Path.Combine(fullPath, SqliteDatabase.FileName)))
        {
            throw new StoreRefusedException(
                $"the directory {directory} does not contain {SqliteDatabase.FileName}. Check mesh.state.directory.");
        }

        return new SqliteDatabase(fullPath, syncs) { MustExist = mustExist };
    }
}
