using Microsoft.AspNetCore.Connections;

namespace Mesh.Gateway.Connections;

/// <summary>A connection to the gateway, and whether requests are running on it. Thread-safe.</summary>
internal sealed class GatewayConnection(ConnectionContext connection)
{
    private const int Displaced = int.MinValue;

    private int _activeRequests; // several with HTTP/2; far below zero once the connection is displaced
    private bool _isUsed;  // since it was last examined

    /// <summary>Counts a request until its response has been sent.</summary>
    internal static Task CountAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Features.Get<GatewayConnection>() is { } connection)
        {
            Interlocked.Increment(ref connection._activeRequests);
            context.Response.OnCompleted(static connection => ((GatewayConnection)connection).EndAsync(), connection);
        }

        return next(context);
    }

    /// <summary>
    /// Whether the connection is idle and was not used since it was last examined. If so, it is displaced, and the caller has to close it.
    /// </summary>
    internal bool TryDisplace()
    {
        if (!Volatile.Read(ref _isUsed))
        {
            return Interlocked.CompareExchange(ref _activeRequests, Displaced, 0) == 0;
        }

        Volatile.Write(ref _isUsed, false);
        return false;
    }

    internal void Close() => connection.Abort(new ConnectionAbortedException(
        "The connection limit was reached, and this connection was idle the longest."));

    private Task EndAsync()
    {
        Volatile.Write(ref _isUsed, true);
        Interlocked.Decrement(ref _activeRequests);
        return Task.CompletedTask;
    }
}
