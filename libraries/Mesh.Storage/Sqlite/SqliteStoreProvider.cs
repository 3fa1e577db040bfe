using Mesh.Storage.Queries;
using Microsoft.Data.Sqlite;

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
        if (mustExist)
        {
            ThrowIfMissing();
        }

        return new SqliteDatabase(Path.GetFullPath(directory), syncs) { MustExist = mustExist };
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<StoredItem> ScanAsync()
    {
        ThrowIfMissing();
        var settings = new SqliteConnectionStringBuilder { DataSource = FilePath, Mode = SqliteOpenMode.ReadOnly, Pooling = false };
        using var connection = new SqliteConnection(settings.ConnectionString);
        await connection.OpenAsync().ConfigureAwait(false);
        var scan = new StoreScan(connection, SqliteCollectionSchema.Exists, namesParameters: true);
        await foreach (var item in scan.ReadAsync().ConfigureAwait(false))
        {
            yield return item;
        }
    }

    private string FilePath => Path.Combine(Path.GetFullPath(directory), SqliteDatabase.FileName);

    private void ThrowIfMissing()
    {
        if (!File.Exists(FilePath))
        {
            throw new StoreRefusedException(
                $"the directory {directory} does not contain {SqliteDatabase.FileName}. Check mesh.state.directory.");
        }
    }
}
