using System.Diagnostics;
using System.Net.Sockets;
using System.Threading.Channels;

namespace Mesh.Faults.Databases;

/// <summary>A node's connection to the database, by way of a <see cref="DatabaseRelay"/>.</summary>
/// <param name="node">The socket of the node.</param>
/// <param name="database">The socket of the database.</param>
/// <param name="requests">Holds up what the node sends.</param>
/// <param name="answers">Holds up what the database sends.</param>
/// <param name="cut">Sees what the node sends before the database does.</param>
internal sealed class RelayedConnection(Socket node, Socket database, Valve requests, Valve answers, Tripwire cut) : IDisposable
{
    private const int BufferBytes = 16 * 1_024;

    private volatile bool _isHolding;
    private volatile Task _answerPassing = Task.CompletedTask;
    private volatile bool _isCut;

    /// <summary>Whether something that the node has sent is held up.</summary>
    internal bool IsHolding => _isHolding;

    /// <summary>Whether an answer of the database is held up.</summary>
    internal bool IsHoldingAnswer => !_answerPassing.IsCompleted;

    /// <summary>Cuts the connection when the database answers next, before the node hears of it.</summary>
    internal void CutAtNextAnswer() => _isCut = true;

    /// <summary>Passes everything on until the database closes the connection, or it is cut.</summary>
    internal async Task RunAsync()
    {
        var asking = PassRequestsAsync();
        await PassAnswersAsync().ConfigureAwait(false);
        Dispose();
        await asking.ConfigureAwait(false);
    }

    public void Dispose()
    {
        node.Dispose();
        database.Dispose();
    }

    private async Task PassRequestsAsync()
    {
        var sent = Channel.CreateUnbounded<(byte[] Bytes, long ArrivedAt)>();
        var reading = ReadAsync(node, sent.Writer);
        try
        {
            await foreach (var (bytes, _) in sent.Reader.ReadAllAsync().ConfigureAwait(false))
            {
                var passing = requests.WaitAsync(bytes);
                _isHolding = !passing.IsCompleted;
                await passing.ConfigureAwait(false);
                _isHolding = false;
                cut.Look(bytes);
                await database.SendAsync(bytes).ConfigureAwait(false);
            }

            database.Shutdown(SocketShutdown.Send);
        }
        catch (Exception end) when (end is SocketException or ObjectDisposedException)
        {
            // the database is gone
        }

        await reading.ConfigureAwait(false);
    }

    private async Task PassAnswersAsync()
    {
        var sent = Channel.CreateUnbounded<(byte[] Bytes, long ArrivedAt)>();
        var reading = ReadAsync(database, sent.Writer);
        var hasNode = true;
        await foreach (var (bytes, arrivedAt) in sent.Reader.ReadAllAsync().ConfigureAwait(false))
        {
            await answers.DelayAsync(arrivedAt).ConfigureAwait(false);
            _answerPassing = answers.WaitAsync(bytes);
            await _answerPassing.ConfigureAwait(false);
            if (_isCut)
            {
                return;
            }

            hasNode = hasNode && await TrySendAsync(node, bytes).ConfigureAwait(false); // without it, the database still does what it was asked
        }

        await reading.ConfigureAwait(false);
    }

    private static async Task<bool> TrySendAsync(Socket to, byte[] bytes)
    {
        try
        {
            await to.SendAsync(bytes).ConfigureAwait(false);
            return true;
        }
        catch (Exception end) when (end is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Reads on while nothing may pass: the last that a process has sent before its end arrives all the same, as on a network.</summary>
    private static async Task ReadAsync(Socket from, ChannelWriter<(byte[] Bytes, long ArrivedAt)> to)
    {
        var buffer = new byte[BufferBytes];
        try
        {
            while (await from.ReceiveAsync(buffer).ConfigureAwait(false) is var read and > 0)
            {
                to.TryWrite((buffer[..read], Stopwatch.GetTimestamp()));
            }
        }
        catch (Exception end) when (end is SocketException or ObjectDisposedException)
        {
            // the connection was lost
        }
        finally
        {
            to.Complete();
        }
    }
}
