using System.Net.Sockets;

namespace Mesh.Faults.Traffic;

/// <summary>Classifies the exceptions of HTTP requests to a node that goes away.</summary>
internal static class HttpFaults
{
    /// <summary>Whether there was no connection, so that nothing was sent.</summary>
    /// <remarks>
    /// When a peer is gone between the connect and the first use of the connection, <see cref="HttpClient"/> throws the bare
    /// <see cref="SocketException"/> (.NET 10).
    /// </remarks>
    internal static bool IsUnsent(Exception fault) =>
        fault is SocketException or HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };

    /// <summary>Whether there was no answer, whatever happened to the request.</summary>
    internal static bool IsUnanswered(Exception fault) =>
        fault is HttpRequestException or SocketException or OperationCanceledException;

    /// <summary>How a connection was lost, in a word: the socket's error, or that of HTTP.</summary>
    internal static string NameOf(Exception fault)
    {
        for (var inner = fault; inner is not null; inner = inner.InnerException)
        {
            if (inner is SocketException socket)
            {
                return $"{socket.SocketErrorCode}";
            }
        }

        return fault is HttpRequestException http ? $"{http.HttpRequestError}" : fault.GetType().Name;
    }
}
