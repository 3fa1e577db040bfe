using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Mesh.Faults.Databases;

/// <summary>A proxy between one node and the database, which can hold up what passes, and cut connections. Thread-safe.</summary>
internal sealed class DatabaseRelay : IAsyncDisposable
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(10);

    private readonly ConcurrentDictionary<RelayedConnection, Task> _connections = new();
    private readonly Valve _requests = new();
    private readonly Valve _answers = new();
    private readonly Tripwire _cut;
    private readonly UnixDomainSocketEndPoint _database;
    private readonly TcpListener _listener;
    private readonly Task _accepting;

    /// <param name="host">The address on which to listen.</param>
    /// <param name="socket">The socket of the database.</param>
    internal DatabaseRelay(string host, string socket)
    {
        _database = new UnixDomainSocketEndPoint(socket);
        _cut = new Tripwire(CutAtNextAnswer);
        _listener = new TcpListener(IPAddress.Parse(host), 0);
        _listener.Start();
        ConnectionString = ScenarioDatabase.ConnectionTo(host, ((IPEndPoint)_listener.LocalEndpoint).Port);
        _accepting = AcceptAsync();
    }

    /// <summary>How the node reaches the database.</summary>
    internal string ConnectionString { get; }

    /// <summary>Whether something that the node has sent is held up.</summary>
    internal bool IsHolding => _connections.Keys.Any(connection => connection.IsHolding);

    /// <summary>Whether an answer of the database is held up.</summary>
    internal bool IsHoldingAnswer => _connections.Keys.Any(connection => connection.IsHoldingAnswer);

    /// <summary>
    /// Lets nothing arrive on either side until <see cref="Release"/>. Then everything does, also what was sent by a process that has ended
    /// since.
    /// </summary>
    internal void Hold()
    {
        _requests.Close();
        _answers.Close();
    }

    /// <summary>Holds up what the node sends on each connection from the first statement on that has this text in it.</summary>
    internal void HoldRequestsWith(string text) => _requests.Close(text);

    /// <summary>Lets the database do what the node asks for, but the node hears nothing of it until <see cref="Release"/>.</summary>
    internal void HoldAnswers() => _answers.Close();

    /// <summary>Holds up the answers on each connection, beginning with the first answer that contains a text.</summary>
    internal void HoldAnswersWith(string text) => _answers.Close(text);

    /// <summary>Delays each answer, as a distant database does.</summary>
    internal void DelayAnswers(int milliseconds) => _answers.DelayMilliseconds = milliseconds;

    internal void Release()
    {
        _requests.Release();
        _answers.Release();
    }

    /// <summary>
    /// Waits for a statement that has this text in it, and cuts its connection when the database has done it, before the node hears of it. The
    /// other connections are cut at their next answer.
    /// </summary>
    internal Task CutAfterAsync(string text) => _cut.SetAsync(text);

    /// <summary>Cuts all connections now. What is held up on them never arrives.</summary>
    internal void CutAll()
    {
        foreach (var connection in _connections.Keys)
        {
            connection.Dispose();
        }
    }

    /// <summary>Waits until the database has done everything that the node asked for on connections that the node has closed.</summary>
    internal async Task WaitUntilClosedAsync(CancellationToken patience)
    {
        while (!_connections.IsEmpty)
        {
            await Task.Delay(Look, patience).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Release();
        _listener.Dispose();
        await _accepting.ConfigureAwait(false);
        foreach (var (connection, running) in _connections)
        {
            connection.Dispose();
            await running.ConfigureAwait(false);
        }
    }

    private void CutAtNextAnswer()
    {
        foreach (var connection in _connections.Keys)
        {
            connection.CutAtNextAnswer();
        }
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                _ = RelayAsync(await _listener.AcceptSocketAsync().ConfigureAwait(false));
            }
        }
        catch (Exception end) when (end is SocketException or ObjectDisposedException)
        {
            // the scenario is over
        }
    }

    private async Task RelayAsync(Socket node)
    {
        node.NoDelay = true;
        var database = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        using var connection = new RelayedConnection(node, database, _requests, _answers, _cut);
        try
        {
            await database.ConnectAsync(_database).ConfigureAwait(false);
        }
        catch (SocketException)
        {
            return; // there is no server: the node loses its connection
        }

        var running = connection.RunAsync();
        _connections[connection] = running;
        await running.ConfigureAwait(false);
        _connections.TryRemove(connection, out _);
    }
}
