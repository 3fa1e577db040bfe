using System.Net;
using System.Net.Sockets;

namespace Mesh.Browser.Samples;

/// <summary>Forwards connections between two loopback addresses, and can fall silent as a firewall that drops packets does.</summary>
internal sealed class TcpRelay : IAsyncDisposable
{
    private readonly TcpListener _listener;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _accepting;
    private volatile bool _isSilent;

    public TcpRelay(IPEndPoint from, IPEndPoint to)
    {
        _listener = new(from);
        _listener.Start();
        _accepting = AcceptAsync(to);
    }

    /// <summary>Whether all data is held up, in both directions.</summary>
    public bool IsSilent { get => _isSilent; set => _isSilent = value; }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync(IPEndPoint to)
    {
        while (true)
        {
            _ = RelayAsync(await _listener.AcceptTcpClientAsync(_stopping.Token), to, _stopping.Token);
        }
    }

    private async Task RelayAsync(TcpClient accepted, IPEndPoint to, CancellationToken cancellationToken)
    {
        using var client = accepted;
        using var server = new TcpClient { NoDelay = true };
        client.NoDelay = true;
        try
        {
            await server.ConnectAsync(to, cancellationToken);
            await await Task.WhenAny(CopyAsync(client.GetStream(), server.GetStream()), CopyAsync(server.GetStream(), client.GetStream()));
        }
        catch (Exception exception) when (exception is SocketException or IOException or OperationCanceledException)
        {
            // closing one side closes the other
        }

        async Task CopyAsync(Stream source, Stream target)
        {
            var buffer = new byte[16 * 1024];
            while (await source.ReadAsync(buffer, cancellationToken) is > 0 and var length)
            {
                while (IsSilent)
                {
                    await Task.Delay(50, cancellationToken);
                }

                await target.WriteAsync(buffer.AsMemory(0, length), cancellationToken);
            }
        }
    }
}
