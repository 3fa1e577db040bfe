using Hangfire;
using Hangfire.PostgreSql;
using Hangfire.PostgreSql.Factories;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Postgres;

namespace Mesh.Benchmarks.Jobs;

/// <summary>Hangfire with its PostgreSQL storage. The client and the server are in one process.</summary>
internal sealed class HangfireContender : IContender
{
    /// <summary>The storage's minimum. Its long polling is slower under load, because each fetch opens a listening connection.</summary>
    private const int PollMilliseconds = 50;

    internal static HangfireContender Jobs { get; } = new();

    /// <inheritdoc/>
    public string Name => "hangfire";

    /// <inheritdoc/>
    public string Description =>
        $"Hangfire {Versions.Of<BackgroundJobServer>()} with Hangfire.PostgreSql {Versions.Of<PostgreSqlStorage>()}, "
        + $"{IJobNode.Workers} workers, QueuePollInterval {PollMilliseconds} ms, prepared statements";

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
        var connectionString = $"{ClusterDatabase.ConnectionTo(place)};Max Auto Prepare=50;Auto Prepare Min Usages=2;No Reset On Close=true";
        var options = new PostgreSqlStorageOptions { QueuePollInterval = TimeSpan.FromMilliseconds(PollMilliseconds) };
        return Task.FromResult<IContenderNode>(new Node(new(new NpgsqlConnectionFactory(connectionString, options), options)));
    }

    private sealed class Node(PostgreSqlStorage storage) : IJobNode
    {
        private readonly BackgroundJobClient _client = new(storage);
        private readonly BackgroundJobServer _server = new(new() { WorkerCount = IJobNode.Workers }, storage);

        public Task ReadyAsync(CancellationToken cancellation) => Task.CompletedTask;

        public ValueTask<bool> EchoAsync(string key, byte[] payload) => throw new NotSupportedException("Hangfire answers no requests.");

        /// <summary>Uses a thread of its own, because Hangfire's client is synchronous.</summary>
        public Task EnqueueAsync(IEnumerable<int> numbers) =>
            Task.Factory.StartNew(() => Enqueue(numbers), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        public ValueTask DisposeAsync()
        {
            _server.Dispose();
            return default;
        }

        private void Enqueue(IEnumerable<int> numbers)
        {
            foreach (var number in numbers)
            {
                _client.Enqueue(() => JobCounter.Run(number));
            }
        }
    }
}
