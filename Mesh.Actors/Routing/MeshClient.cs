using Mesh.Contracts;
using Mesh.Routing;

namespace Mesh;

/// <summary>
/// Sends byte-level requests from inside a node. The client uses the same routes as the routing actor, but does not send a message to that
/// actor. This class is thread-safe.
/// </summary>
public sealed class MeshClient
{
    private readonly RequestRouter _router;

    internal MeshClient(RequestRouter router) => _router = router;

    /// <summary>Sends one request. A failed request does not throw an exception, so check <see cref="RequestResult.Outcome"/>.</summary>
    /// <remarks>
    /// <para>
    /// Await the returned task exactly once. The task uses a pooled object, which is held until you await the task and is then reused.
    /// </para>
    /// <para>
    /// A request that this node serves itself starts on the calling thread, so this method returns only after the handler has returned its
    /// task. If a handler can block, call this method from a thread pool thread, or send the request to the routing actor, which handlers
    /// never delay.
    /// </para>
    /// <para>
    /// While the node starts, requests wait until their deadline. After the node has exited, requests fail immediately with the reason for
    /// the exit.
    /// </para>
    /// </remarks>
    /// <param name="service">The service's name.</param>
    /// <param name="key">
    /// The key, which must have 1 to 1,024 bytes in UTF-8. With null, the service's keyless policy chooses the node.
    /// </param>
    /// <param name="payload">The bytes to send. Do not modify the bytes until the request has completed.</param>
    /// <param name="options">Optional settings of the request.</param>
    /// <param name="cancellationToken">
    /// Cancels the request. The outcome is <see cref="Outcome.Unknown"/> if the request may have run, and <see cref="Outcome.Rejected"/>
    /// otherwise.
    /// </param>
    public ValueTask<RequestResult> SendAsync(
        string service,
        string? key,
        ReadOnlyMemory<byte> payload,
        RequestOptions options = default,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(service);
        if (_router.Start.ExitDescription is { } exit)
        {
            return _router.RefuseAfterExit(service, options, exit);
        }

        return RunningCall.SeesUncommittedState
            ? new(SendAfterCommitAsync(service, key, payload, options, cancellationToken))
            : SendOrWaitForStartAsync(service, key, payload, options, cancellationToken);
    }

    /// <summary>Like <see cref="SendAsync"/>, but fails at once while the node starts: external callers can ask another node.</summary>
    internal ValueTask<RequestResult> SendAtOnceAsync(
        string service, string? key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken) =>
        _router.SendAsync(service, key, payload, options, cancellationToken, chain: RunningCall.CurrentChain);

    private ValueTask<RequestResult> SendOrWaitForStartAsync(
        string service, string? key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken) =>
        _router.Start.IsOpen
            ? SendAtOnceAsync(service, key, payload, options, cancellationToken)
            : new(SendWhenStartedAsync(service, key, payload, options, cancellationToken));

    /// <summary>The sender has seen changes that are not committed, and its request may be based on them.</summary>
    private async Task<RequestResult> SendAfterCommitAsync(
        string service, string? key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken)
    {
        await RunningCall.BeforeLeavingAsync().ConfigureAwait(false);
        return await SendOrWaitForStartAsync(service, key, payload, options, cancellationToken).ConfigureAwait(false);
    }

    private async Task<RequestResult> SendWhenStartedAsync(
        string service, string? key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken)
    {
        (var end, options) = await _router.Start.WaitAsync(options, cancellationToken).ConfigureAwait(false);
        if (_router.Start.ExitDescription is { } exit)
        {
            return await _router.RefuseAfterExit(service, options, exit).ConfigureAwait(false);
        }

        return end ?? await SendAtOnceAsync(service, key, payload, options, cancellationToken).ConfigureAwait(false);
    }
}
