using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Shop.Drills.Support;

public sealed class RabbitMqServer : BrokerServer
{
    // The folder with rabbitmq-server. Debian's script in /usr/sbin would switch to another user.
    private static readonly string Binaries = Environment.GetEnvironmentVariable("RABBITMQ_BIN") ?? "/usr/lib/rabbitmq/bin";

    private readonly int _portMapperPort = Ports.Next();
    private readonly int _distributionPort = Ports.Next();
    private readonly List<(string Id, byte[] Body)> _events = [];
    private ChildProcess? _portMapper;

    /// <summary>The size of the frame, and the class and method of <c>basic.ack</c>.</summary>
    public override byte[] Acknowledgment => [0, 0, 0, 13, 0, 60, 0, 80];

    public override string GetUrl(int port) => $"amqp://127.0.0.1:{port}";

    public override Task<IReadOnlyList<(string Id, byte[] Body)>> ReadEventMessagesAsync() =>
        UseQueueAsync<IReadOnlyList<(string, byte[])>>("events", async (channel, _) =>
        {
            while (await channel.BasicGetAsync("events", autoAck: true) is { } message)
            {
                _events.Add((message.BasicProperties.MessageId!, message.Body.ToArray()));
            }

            return _events;
        });

    public override Task PublishPaymentAsync(string? messageId, byte[] body) => UseQueueAsync("payments", async (channel, _) =>
    {
        var properties = new BasicProperties { MessageId = messageId, Persistent = true };
        await channel.BasicPublishAsync("", "payments", mandatory: true, properties, body);
        return true;
    });

    public override Task<long> CountPendingPaymentsAsync() => CountAsync("payments");

    public Task<long> CountAsync(string queue) => UseQueueAsync(queue, (_, count) => Task.FromResult(count));

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await (_portMapper?.DisposeAsync() ?? default);
    }

    protected override ChildProcess Launch(string directory)
    {
        var config = Path.Combine(directory, "rabbitmq.conf");
        File.WriteAllLines(config, [$"listeners.tcp.1 = 127.0.0.1:{Port}", "distribution.listener.interface = 127.0.0.1"]);
        var environment = new Dictionary<string, string>
        {
            ["HOME"] = directory,
            ["ERL_EPMD_ADDRESS"] = "127.0.0.1",
            ["ERL_EPMD_PORT"] = $"{_portMapperPort}",
            ["RABBITMQ_NODENAME"] = "rabbit@localhost",
            ["RABBITMQ_DIST_PORT"] = $"{_distributionPort}",
            ["RABBITMQ_CONFIG_FILE"] = config,
            ["RABBITMQ_MNESIA_BASE"] = Path.Combine(directory, "rabbitmq"),
            ["RABBITMQ_LOG_BASE"] = directory,
            ["RABBITMQ_ENABLED_PLUGINS_FILE"] = Path.Combine(directory, "rabbitmq-plugins"),
            ["RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"] = "+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none", // idle schedulers must not spin
            ["RUNNING_UNDER_SYSTEMD"] = "true", // the script replaces itself with the server, so that a kill reaches the server
        };

        // Otherwise Erlang starts its port mapper as a daemon that outlives the test.
        _portMapper ??= new(Path.Combine(directory, "epmd.log"), ["epmd"], environment);
        return new(Path.Combine(directory, "rabbitmq.log"), [Path.Combine(Binaries, "rabbitmq-server")], environment);
    }

    /// <summary>Waits until the shop has declared the queue, and passes a channel and the number of ready messages to the action.</summary>
    private async Task<T> UseQueueAsync<T>(string queue, Func<IChannel, long, Task<T>> action)
    {
        await using var connection = await new ConnectionFactory { Uri = new(GetUrl(Port)) }.CreateConnectionAsync();
        T result = default!;
        await Wait.UntilAsync($"the queue {queue} exists", async () =>
        {
            await using var channel = await connection.CreateChannelAsync(new(true, true));
            try
            {
                result = await action(channel, await channel.MessageCountAsync(queue));
                return true;
            }
            catch (OperationInterruptedException exception) when (exception.ShutdownReason?.ReplyCode == Constants.NotFound)
            {
                return false;
            }
        });
        return result;
    }
}
