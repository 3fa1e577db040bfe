namespace Mesh;

/// <summary>A stateless byte-level service. Each node has one instance, which handles all requests to the service on that node.</summary>
public interface IServiceHandler
{
    /// <summary>Handles one request. Mesh calls this method concurrently, up to the service's <c>concurrency</c> setting.</summary>
    /// <remarks>
    /// Complete synchronously when you can, because that avoids an allocation. Do not block the thread. A request from a
    /// <see cref="MeshClient"/> on the same node starts on the caller's thread, so a blocking handler holds the caller past the deadline.
    /// An exception completes the request with <see cref="Outcome.HandlerFailed"/>, and does not affect other requests.
    /// </remarks>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">
    /// Canceled when the deadline passes, when the caller cancels, or when the node stops. The token can be canceled only after the handler
    /// has returned an incomplete task, and only until that task completes. If the handler is still running 250 ms after the cancellation,
    /// Mesh abandons the handler and discards its reply.
    /// </param>
    ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken);
}
