namespace Mesh.Background;

/// <summary>Sends an internal request to a key.</summary>
internal delegate ValueTask<RequestResult> SendRequest(
    string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken);
