namespace Mesh.Broadcasting;

/// <summary>Sends a request of Mesh's own to a key.</summary>
internal delegate ValueTask<RequestResult> SendRequest(
    string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellation);
