namespace Mesh.Client;

/// <summary>Decides whether and when a client tries again. Pure.</summary>
internal static class RetryRules
{
    /// <summary>A cluster keeps replies for five minutes. A later retry could run a second time.</summary>
    public static readonly TimeSpan MaxRetryTime = TimeSpan.FromMinutes(4);

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    /// <summary>Returns whether a call is sent again.</summary>
    /// <param name="attempt">The last attempt.</param>
    /// <param name="idempotent">What the caller has said about repeating the call; null lets the gateway decide.</param>
    public static bool ShouldRetry(in Attempt attempt, bool? idempotent) =>
        attempt.IsGatewayFailure && (attempt.Result.Outcome != Outcome.Unknown || idempotent != false);

    /// <summary>Returns the pause after a failure. There is none until each gateway has been tried.</summary>
    /// <param name="failures">The number of failed attempts, from 1.</param>
    /// <param name="gateways">The number of gateways.</param>
    public static TimeSpan GetPause(int failures, int gateways)
    {
        if (failures % gateways != 0)
        {
            return TimeSpan.Zero;
        }

        var pause = FirstPause * (1 << Math.Min((failures / gateways) - 1, 10));
        return pause < MaxPause ? pause : MaxPause;
    }
}
