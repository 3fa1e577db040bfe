using Mesh.Background;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Events;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Mesh.Benchmarks.Contenders.Typed;

/// <summary>Publishes events through keys of a service, and listens by <see cref="IMesh"/>.</summary>
/// <param name="host">The node.</param>
/// <param name="place">Its place in the cluster.</param>
/// <param name="isStored">Whether its events are in PostgreSQL.</param>
/// <param name="isTransient">Whether the topic is transient. The node then publishes through <see cref="IMesh"/>.</param>
internal sealed class MeshEventNode(IHost host, ContenderPlace place, bool isStored, bool isTransient = false)
    : MeshContenderNode(host, place, idempotent: null), IEventNode
{
    private static readonly string[] Publishers = [.. Enumerable.Range(0, PublishEvents.InFlight).Select(number => $"publisher-{number}")];

    private readonly IMesh _mesh = host.Services.GetRequiredService<IMesh>();
    private readonly MeshClient _client = host.Services.GetRequiredService<MeshClient>();
    private readonly NodeTopics _topics = host.Services.GetRequiredService<NodeTopics>();
    private readonly string? _database = isStored ? ClusterDatabase.ConnectionTo(place) : null;

    /// <inheritdoc/>
    public EventTally Tally => SubscriberService.Tally;

    /// <summary>Adds the services, and one that shows when the node is ready.</summary>
    internal static void AddServices(MeshBuilder mesh) =>
        mesh.AddService<EchoHandler>(Service).AddService<IPublisher, PublisherService>().AddService<ISubscriber, SubscriberService>();

    /// <inheritdoc/>
    public Task ListenAsync(string key)
    {
        _ = ReadAsync(key, Tally.NewCounter());
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public ValueTask PublishAsync(string key, int publisher) => isTransient
        ? _mesh.PublishAsync(key, Order.Sample)
        : _mesh.Get<IPublisher>(Publishers[publisher], Options).PublishAsync(key, Order.Sample);

    /// <summary>Calls each of the keys that subscribe to a topic's key.</summary>
    internal Task ForEachSubscriberAsync(string key, int count, Func<ISubscriber, ValueTask> call, CancellationToken cancellation) =>
        Parallel.ForAsync(
            0,
            count,
            new ParallelOptions { MaxDegreeOfParallelism = PublishEvents.InFlight, CancellationToken = cancellation },
            (number, _) => call(_mesh.Get<ISubscriber>($"{key}-{number}", Options)));

    /// <inheritdoc cref="AwaitEmptyMailboxes"/>
    internal async Task AwaitEmptyMailboxesAsync(CancellationToken cancellation)
    {
        if (_database is null)
        {
            while (!_topics.Mail!.IsEmpty)
            {
                await Task.Delay(Burst.Look, cancellation);
            }

            return;
        }

        await using var connection = new NpgsqlConnection(_database);
        await connection.OpenAsync(cancellation);
        await using var command = new NpgsqlCommand("select exists (select from mesh_message)", connection);
        while (await command.ExecuteScalarAsync(cancellation) is true)
        {
            await Task.Delay(Burst.Look, cancellation);
        }
    }

    /// <summary>Only for the probes.</summary>
    protected override ValueTask<RequestResult> SendAsync(string key, byte[] payload) => _client.SendAsync(Service, key, payload, Options);

    /// <summary>Begins with the first event, however soon that is published. One that is cut off listens again, from then on.</summary>
    private async Task ReadAsync(string key, Action<int> count)
    {
        for (var events = _mesh.ListenAfter<Order>(key, after: 0); ; events = _mesh.Listen<Order>(key))
        {
            try
            {
                await foreach (var _ in events)
                {
                    count(1);
                }
            }
            catch (MeshException fault) when (fault.Code == "listener-too-slow")
            {
                Tally.OnCutOff();
            }
        }
    }
}
