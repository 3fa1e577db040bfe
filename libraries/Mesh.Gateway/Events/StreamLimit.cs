using Mesh.Gateway.Http;

namespace Mesh.Gateway.Events;

/// <summary>Limits the number of open streams of one kind. Thread-safe.</summary>
/// <param name="max">Maximum number of streams.</param>
/// <param name="setting">The key in <c>mesh.gateway.limits</c> that says so.</param>
/// <param name="ending">Cancelled when all streams must end.</param>
internal sealed class StreamLimit(int max, string setting, CancellationToken ending)
{
    private const string RetryAfterSeconds = "5";

    private int _open;

    /// <summary>Counts a new stream; false when the limit is reached, or when all streams have ended.</summary>
    internal bool TryEnter()
    {
        if (ending.IsCancellationRequested)
        {
            return false;
        }

        if (Interlocked.Increment(ref _open) <= max)
        {
            return true;
        }

        Leave();
        return false;
    }

    /// <summary>Removes an ended stream from the count.</summary>
    internal void Leave() => Interlocked.Decrement(ref _open);

    /// <summary>Answers a request that could not enter.</summary>
    internal Task RefuseAsync(HttpContext context)
    {
        context.Response.Headers.RetryAfter = RetryAfterSeconds;
        return ProblemResponse.WriteAsync(context, new GatewayFault(
            StatusCodes.Status503ServiceUnavailable, "too-many-streams",
            $"This node has reached its limit of {max} open event streams (mesh.gateway.limits.{setting}), or is stopping. "
            + "Retry later, or use another gateway."));
    }
}
