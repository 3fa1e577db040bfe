namespace Mesh.Samples.AccessLog;

/// <summary>A way to send requests to the cluster. Implementations are thread-safe.</summary>
internal interface ITransport : IAsyncDisposable
{
    /// <summary>Sends one request to the service <c>sessions</c>. A failure is returned as a result, and is not thrown.</summary>
    /// <param name="client">The client's address, which is the key.</param>
    /// <param name="line">One line of the log, or an empty payload to read the client's totals.</param>
    /// <param name="cancellation">Cancels the wait. Only cancellation causes an exception.</param>
    ValueTask<Answer> SendAsync(string client, ReadOnlyMemory<byte> line, CancellationToken cancellation);
}
