using Hangfire;
using Hangfire.PostgreSql;
using Hangfire.PostgreSql.Factories;
using Hangfire.States;
using Hangfire.Storage;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Postgres;

namespace Mesh.Benchmarks.Jobs;

/// <summary>Hangfire with its PostgreSQL storage. The client and the server are in one process.</summary>
/// <param name="usesLongPolling">Whether workers wait for notifications of PostgreSQL.</param>
internal sealed class HangfireContender(bool usesLongPolling) : IContender
{
    /// <summary>The storage's minimum. Enqueuing a job also wakes a worker of the same process.</summary>
    private const int PollMilliseconds = 50;

    /// <summary>The pause that the expiration manager also makes between two batches.</summary>
    private static readonly TimeSpan ExpirationCheckInterval = TimeSpan.FromSeconds(1);

    internal static HangfireContender Polling { get; } = new(usesLongPolling: false);

    /// <summary>Slower under load, because each fetch sets up a listening connection, and each job sends a notification.</summary>
    internal static HangfireContender LongPolling { get; } = new(usesLongPolling: true);

    /// <inheritdoc/>
    public string Name => usesLongPolling ? "hangfire-long-polling" : "hangfire";

    /// <inheritdoc/>
    public string Description =>
        $"Hangfire {Versions.Of<BackgroundJobServer>()} with Hangfire.PostgreSql {Versions.Of<PostgreSqlStorage>()}, "
        + $"{IJobNode.Workers} workers, QueuePollInterval {PollMilliseconds} ms, prepared statements"
        + (usesLongPolling ? ", EnableLongPolling" : "");

    /// <inheritdoc/>
    public IDisposable Prepare(ContenderPlace place) => new ClusterDatabase(place);

    /// <inheritdoc/>
    public Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation)
    {
        GlobalConfiguration.Configuration
            .SetDataCompatibilityLevel(CompatibilityLevel.Version_180)
            .UseSimpleAssemblyNameTypeSerializer()
            .UseRecommendedSerializerSettings()
            .UseNoOpLogProvider();

        // With long polling, a connection that returns to the pool without a reset would keep listening.
        var connectionString =
            $"{ClusterDatabase.ConnectionTo(place)};Max Auto Prepare=50;Auto Prepare Min Usages=2;No Reset On Close={!usesLongPolling}";
        var options = new PostgreSqlStorageOptions
        {
            QueuePollInterval = TimeSpan.FromMilliseconds(PollMilliseconds),
            EnableLongPolling = usesLongPolling,
        };
        if (JobRetention.Current is { } retention)
        {
            GlobalJobFilters.Filters.Add(new ExpirationFilter(retention.KeepFor));
            options.JobExpirationCheckInterval = ExpirationCheckInterval;
        }

        var storage = new PostgreSqlStorage(new NpgsqlConnectionFactory(connectionString, options), options);
        return Task.FromResult<IContenderNode>(new Node(storage, StoredJobs.InHangfire(place)));
    }

    /// <summary>Sets the expiration of each job, because the storage's own setting has a minimum of one hour.</summary>
    private sealed class ExpirationFilter(TimeSpan keepFor) : IApplyStateFilter
    {
        public void OnStateApplied(ApplyStateContext context, IWriteOnlyTransaction transaction) => context.JobExpirationTimeout = keepFor;

        public void OnStateUnapplied(ApplyStateContext context, IWriteOnlyTransaction transaction)
        {
        }
    }

    private sealed class Node(PostgreSqlStorage storage, StoredJobs stored) : IJobNode
    {
        private static readonly TimeSpan ServerStartTime = TimeSpan.FromMilliseconds(300);

        private readonly BackgroundJobClient _client = new(storage);

        public Task ReadyAsync(CancellationToken cancellation) => Task.CompletedTask;

        public ValueTask<bool> EchoAsync(string key, byte[] payload) => throw new NotSupportedException("Hangfire answers no requests.");

        /// <summary>Idle workers poll the database, which would slow the other contenders down.</summary>
        public async Task<IDisposable?> StartWorkersAsync(CancellationToken cancellationToken)
        {
            var server = new BackgroundJobServer(new() { WorkerCount = IJobNode.Workers }, storage);
            await Task.Delay(ServerStartTime, cancellationToken);
            return server;
        }

        public Task<long> CountStoredAsync(CancellationToken cancellationToken) => stored.CountAsync(cancellationToken);

        /// <summary>Uses a thread of its own, because Hangfire's client is synchronous.</summary>
        public Task EnqueueAsync(IEnumerable<int> numbers, int milliseconds) => Task.Factory.StartNew(
            () => Enqueue(numbers, milliseconds), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        public ValueTask DisposeAsync() => default;

        private void Enqueue(IEnumerable<int> numbers, int milliseconds)
        {
            foreach (var number in numbers)
            {
                _client.Enqueue(() => JobCounter.RunAsync(number, milliseconds));
            }
        }
    }
}
