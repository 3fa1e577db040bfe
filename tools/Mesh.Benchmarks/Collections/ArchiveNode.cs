using System.Diagnostics;
using System.Globalization;
using System.Text;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Processes;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Mesh.Storage.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Benchmarks.Collections;

/// <summary>A node with its own store, which has a number of keys and one collection of a given size.</summary>
internal sealed class ArchiveNode(bool usesPostgres, int keys, int entries) : IAsyncDisposable
{
    private const int Batch = 10_000;
    private const int AppendsBeforeReset = 20;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("mesh-collections-");
    private readonly ClusterDatabase? _database = usesPostgres ? new($"collections_{keys}") : null;
    private readonly Random _random = new(1);
    private IHost? _host;

    /// <summary>How long it took until the index over the existing keys answered a query.</summary>
    public TimeSpan BuildTime { get; private set; }

    private IMesh Mesh => _host!.Services.GetRequiredService<IMesh>();

    private IArchive Chat => Mesh.Get<IArchive>("chat");

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await ImportKeysAsync(cancellationToken);
        var state = _database is null ? $"store = sqlite, directory = \"{_directory.FullName}\"" : $"postgres = \"{_database.ConnectionString}\"";
        _host = LocalNode.Create(state, mesh => mesh.AddService<IArchive, ArchiveService>());
        await _host.StartAsync(cancellationToken);

        var startedAt = Stopwatch.GetTimestamp();
        while (!await TryQueryAsync(cancellationToken))
        {
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
        }

        BuildTime = Stopwatch.GetElapsedTime(startedAt);
        for (var left = entries; left > 0; left -= Batch)
        {
            await Chat.AppendAsync(Math.Min(left, Batch));
        }

        _database?.Execute("vacuum analyze"); // otherwise autovacuum would do this during the measurement
        _database?.Execute("checkpoint");
    }

    /// <summary>Appends single lines, and returns the time of each in microseconds, and the bytes that each has allocated.</summary>
    public async Task<(double[] Microseconds, double Bytes)> MeasureAppendsAsync()
    {
        var allocated = GC.GetTotalAllocatedBytes(precise: true);
        var times = await MeasureAsync(AppendsBeforeReset, () => Chat.AppendAsync(1).AsTask());
        var bytes = (GC.GetTotalAllocatedBytes(precise: true) - allocated) / (double)times.Length;
        if (entries < Batch)
        {
            await Chat.ClearAsync();
            await Chat.AppendAsync(entries);
        }

        return (times, bytes);
    }

    /// <summary>Reads pages of 100 keys that start at random ranks, and returns the time of each in microseconds.</summary>
    public Task<double[]> MeasurePagesAsync() => MeasureAsync(AppendsBeforeReset, async () =>
    {
        var rank = _random.Next(keys - 100);
        if ((await Mesh.Query<IArchive, Archive>().Where(archive => archive.Rank >= rank).GetPageAsync(100)).Items.Count != 100)
        {
            throw new InvalidOperationException("A page is not full.");
        }
    });

    public async ValueTask DisposeAsync()
    {
        if (_host is not null)
        {
            await _host.StopAsync();
            _host.Dispose();
        }

        _database?.Dispose();
        _directory.Delete(recursive: true);
    }

    private static async Task<double[]> MeasureAsync(int count, Func<Task> operation)
    {
        var times = new double[count];
        for (var index = 0; index < count; index++)
        {
            var startedAt = Stopwatch.GetTimestamp();
            await operation();
            times[index] = Stopwatch.GetElapsedTime(startedAt).TotalMicroseconds;
        }

        return times;
    }

    /// <summary>The ranks are a permutation, so that the keys of a page are scattered over the table.</summary>
    private async Task ImportKeysAsync(CancellationToken cancellationToken)
    {
        IStateDatabase database = _database is null ? new SqliteDatabase(_directory.FullName) : new PostgresDatabase(_database.ConnectionString);
        await using var store = await StateStore.OpenAsync(database, new(), cancellationToken);
        var items = Enumerable.Range(0, keys).Shuffle().Select((rank, number) => new KeyItem(
            new("archive", string.Create(CultureInfo.InvariantCulture, $"key-{number:D7}")),
            new(1, 0, Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $$"""{"lines":0,"rank":{{rank}}}""")), null)));
        await store.Archive.ImportAsync(items, ImportMode.IntoEmpty);
    }

    private async Task<bool> TryQueryAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Mesh.Query<IArchive, Archive>().OrderBy(archive => archive.Rank).GetPageAsync(1, cancellationToken: cancellationToken);
            return true;
        }
        catch (MeshException refusal) when (refusal.Code == "index-not-ready")
        {
            return false;
        }
    }
}
