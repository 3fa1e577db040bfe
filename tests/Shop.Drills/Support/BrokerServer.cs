using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Shop.Brokers;

namespace Shop.Drills.Support;

/// <summary>A real broker on loopback, and the other systems that use it: a payment provider and a reader of events.</summary>
public abstract class BrokerServer : IAsyncDisposable
{
    private ChildProcess? _process;

    public int Port { get; } = Ports.Next();

    /// <summary>The bytes by which a proxy recognizes a consumer's acknowledgment.</summary>
    public abstract byte[] Acknowledgment { get; }

    public abstract string GetUrl(int port);

    public async Task StartAsync(string directory)
    {
        _process = Launch(directory);
        await Wait.UntilAsync("the broker accepts connections", async () =>
        {
            Assert.True(_process.ExitCode is null, $"The broker has exited. Its log is in {directory}.");
            try
            {
                using var client = new TcpClient();
                await client.ConnectAsync(IPAddress.Loopback, Port);
                return true;
            }
            catch (SocketException)
            {
                return false;
            }
        });
    }

    public async Task KillAsync()
    {
        if (Interlocked.Exchange(ref _process, null) is { } process)
        {
            await process.DisposeAsync();
        }
    }

    public Task PayAsync(string messageId, string orderId, decimal amount) =>
        PublishPaymentAsync(messageId, JsonSerializer.SerializeToUtf8Bytes(new Payment(orderId, amount), JsonSerializerOptions.Web));

    /// <summary>Returns all events so far, as a consumer that skips known message IDs sees them.</summary>
    public async Task<List<ShopEvent>> ReadEventsAsync() =>
    [
        .. (await ReadEventMessagesAsync())
            .DistinctBy(message => message.Id)
            .Select(message => JsonSerializer.Deserialize<ShopEvent>(message.Body, JsonSerializerOptions.Web)!),
    ];

    public abstract Task<IReadOnlyList<(string Id, byte[] Body)>> ReadEventMessagesAsync();

    public abstract Task PublishPaymentAsync(string? messageId, byte[] body);

    /// <summary>Counts the payments that the broker has yet to deliver, or to deliver again.</summary>
    public abstract Task<long> CountPendingPaymentsAsync();

    public virtual async ValueTask DisposeAsync()
    {
        await KillAsync();
        GC.SuppressFinalize(this);
    }

    protected abstract ChildProcess Launch(string directory);
}
