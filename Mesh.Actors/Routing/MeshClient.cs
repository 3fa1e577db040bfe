using Mesh.Contracts;
using Mesh.Routing;

namespace Mesh;

/// <summary>
/// Sends requests from inside a node, by the same routes as the routing actor but without a message to it. Thread-safe.
/// </summary>
public sealed class MeshClient
{
    private readonly RequestRouter _router;

    internal MeshClient(RequestRouter router) => _router = router;

    /// <summary>Sends one request. Never throws when it fails: see <see cref="RequestResult.Outcome"/>.</summary>
    /// <remarks>
    /// Await the result exactly once: the object behind it is reused afterwards, and held until then. A request that is answered
    /// on this node starts on the calling thread, so this method returns when the handler has returned its task. If a handler may
    /// block, call this from a thread-pool thread, or ask the routing actor, which no handler delays.
    /// <para>While the node starts, requests wait for it until their deadline. After the node has exited, they fail at once with the
    /// reason for the exit.</para>
    /// </remarks>
    /// <param name="service">The service's name.</param>
    /// <param name="key">1 to 1,024 bytes of UTF-8; null lets the service's keyless policy choose the node.</param>
    /// <param name="payload">The bytes to send; they must not change until the request has ended.</param>
    /// <param name="options">Optional settings of the request.</param>
    /// <param name="cancellation">Ends the request: as <see cref="Outcome.Unknown"/> when it may have run, otherwise as
    /// <see cref="Outcome.Rejected"/>.</param>
    public ValueTask<RequestResult> SendAsync(
        string service,
        string? key,
        ReadOnlyMemory<byte> payload,
        RequestOptions options = default,
        CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(service);
        if (_router.Start.ExitDescription is { } exit)
        {
            return _router.RefuseAfterExit(service, options, exit);
        }

        return _router.Start.IsOpen
            ? SendAtOnceAsync(service, key, payload, options, cancellation)
            : new(SendWhenStartedAsync(service, key, payload, options, cancellation));
    }

    /// <summary>Like <see cref="SendAsync"/>, but fails at once while the node starts: external callers can ask another node.</summary>
    internal ValueTask<RequestResult> SendAtOnceAsync(
        string service, string? key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellation) =>
        _router.SendAsync(service, key, payload, options, cancellation, chain: CallChain.Current);

    private async Task<RequestResult> SendWhenStartedAsync(
        string service, string? key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellation)
    {
        (var end, options) = await _router.Start.WaitAsync(options, cancellation).ConfigureAwait(false);
        if (_router.Start.ExitDescription is { } exit)
        {
            return await _router.RefuseAfterExit(service, options, exit).ConfigureAwait(false);
        }

        return end ?? await SendAtOnceAsync(service, key, payload, options, cancellation).ConfigureAwait(false);
    }
}
