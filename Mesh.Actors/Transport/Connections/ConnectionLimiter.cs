using Microsoft.AspNetCore.Connections;

namespace Mesh.Transport;

/// <summary>
/// Limits the connections of one port, and among them those of peers that have not identified themselves yet. When there is no
/// room for another, the one that has been silent for longest is closed. Thread-safe.
/// </summary>
/// <remarks>
/// A peer identifies itself within milliseconds, so a flood of silent connections displaces itself and not peers; Linux treats a
/// flood of SYNs similarly. An admitted peer is never displaced.
/// </remarks>
/// <param name="limit">Maximum number of connections.</param>
/// <param name="unidentifiedLimit">Maximum number of unidentified connections among them; at most as many.</param>
internal sealed class ConnectionLimiter(int limit, int unidentifiedLimit)
{
    /// <summary>Number of unidentified connections that a port accepts.</summary>
    public const int MaxUnidentified = 256;

    private readonly Lock _gate = new();
    private readonly LinkedList<ConnectionContext> _unidentified = new();
    private int _open;

    /// <summary>Number of open connections.</summary>
    public int Open
    {
        get
        {
            lock (_gate)
            {
                return _open;
            }
        }
    }

    /// <summary>Registers a connection; null if the limit is reached and no unidentified connection can make room.</summary>
    public Pass? Enter(ConnectionContext connection)
    {
        ConnectionContext? displaced = null;
        Pass pass;
        lock (_gate)
        {
            if (_open >= limit && _unidentified.Count == 0)
            {
                return null;
            }

            if (_open >= limit || _unidentified.Count >= unidentifiedLimit)
            {
                displaced = _unidentified.First!.Value;
                _unidentified.RemoveFirst();
            }

            _open++;
            pass = new Pass(this, _unidentified.AddLast(connection));
        }

        displaced?.Abort(new ConnectionAbortedException(
            "too many connections are waiting for their handshake, and this connection was the oldest"));
        return pass;
    }

    /// <summary>The slot of one connection, until it is disposed.</summary>
    internal sealed class Pass(ConnectionLimiter limiter, LinkedListNode<ConnectionContext> waiting) : IDisposable
    {
        private bool _left;

        /// <summary>Called when the peer has identified itself: it may stay.</summary>
        public void Admit()
        {
            lock (limiter._gate)
            {
                waiting.List?.Remove(waiting);
            }
        }

        public void Dispose()
        {
            lock (limiter._gate)
            {
                waiting.List?.Remove(waiting);
                if (!_left)
                {
                    (_left, limiter._open) = (true, limiter._open - 1);
                }
            }
        }
    }
}
