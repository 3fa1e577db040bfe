using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Routing;

/// <summary>
/// The <see cref="IMesh"/> of a route, which repeats a call that was rejected as overloaded. The key's next message waits meanwhile, so the
/// order holds.
/// </summary>
/// <remarks>Only the rejected call is repeated, because the route's delegate may make other calls too.</remarks>
/// <param name="inner">Sends the calls.</param>
/// <param name="clock">The clock of the pauses.</param>
internal sealed class RouteMesh(ProxyMesh inner, TimeProvider clock) : DelegatingMesh(inner)
{
    /// <summary>After this time, the sender gets the rejection, and the route continues with the key's next message.</summary>
    public static readonly TimeSpan MaxRetryTime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan DefaultPause = TimeSpan.FromSeconds(1);

    public override async ValueTask<RequestResult> SendAsync(
        string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken)
    {
        var startedAt = clock.GetTimestamp();
        while (true)
        {
            var result = await Inner.SendAsync(service, key, payload, options, cancellationToken).ConfigureAwait(false);
            if (!IsOverload(result) || clock.GetElapsedTime(startedAt) >= MaxRetryTime)
            {
                return result;
            }

            await Task.Delay(result.RetryAfter ?? DefaultPause, clock, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary><see cref="MeshException.RetryLater"/> has the same reason, but is the method's own answer to the sender.</summary>
    private static bool IsOverload(in RequestResult result) =>
        result is { Outcome: Outcome.Rejected, Reason: Reason.Overloaded }
        && RetryLaterRules.FindReason(result.Outcome, result.Reason, result.Detail) is null;
}
