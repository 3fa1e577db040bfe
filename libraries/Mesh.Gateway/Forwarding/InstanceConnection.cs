using System.Net.Sockets;
using Mesh.Primitives;

namespace Mesh.Gateway.Forwarding;

/// <summary>
/// A connection to an instance. A server may answer before it has read the whole request, and close: then the rest of the request is
/// dropped, and the answer is read.
/// </summary>
internal sealed class InstanceConnection : NetworkStream
{
    private static readonly HttpRequestOptionsKey<bool> IsFresh = new("mesh-fresh-connection");

    private volatile bool _isGivenUp;

    private InstanceConnection(Socket socket)
        : base(socket, ownsSocket: true)
    {
    }

    /// <summary>Connects. For <see cref="SocketsHttpHandler.ConnectCallback"/>.</summary>
    internal static async ValueTask<Stream> OpenAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        context.InitialRequestMessage.Options.Set(IsFresh, true);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            LoopbackConnections.DisableRetries(socket, context.DnsEndPoint.Host);
            await socket.ConnectAsync(context.DnsEndPoint, cancellation).ConfigureAwait(false);
            return new InstanceConnection(socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Forgets which connection a message had, before it is sent again.</summary>
    internal static void Forget(HttpRequestMessage message) => message.Options.Set(IsFresh, false);

    /// <summary>Whether a connection was opened for a message. Otherwise it used a pooled one, which the server may have closed.</summary>
    internal static bool WasOpenedFor(HttpRequestMessage message) => message.Options.TryGetValue(IsFresh, out var isFresh) && isFresh;

    /// <inheritdoc/>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_isGivenUp)
        {
            return ValueTask.CompletedTask;
        }

        var written = base.WriteAsync(buffer, cancellationToken);
        return written.IsCompletedSuccessfully ? ValueTask.CompletedTask : FinishAsync(written);
    }

    private async ValueTask FinishAsync(ValueTask written)
    {
        try
        {
            await written.ConfigureAwait(false);
        }
        catch (IOException) when (StreamedBody.TryStopCurrent())
        {
            // Reading shows whether there is a response. On a pooled connection, .NET's client may have started that read before the
            // request.
            _isGivenUp = true;
        }
    }
}
