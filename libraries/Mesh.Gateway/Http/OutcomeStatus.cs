namespace Mesh.Gateway.Http;

/// <summary>Translates outcomes into HTTP: the status, and when to try again.</summary>
internal static class OutcomeStatus
{
    /// <summary>Returns the HTTP status of a request that ended this way.</summary>
    /// <remarks>
    /// A pair that the runtime does not produce gets the status of its outcome, so that a reason added later never looks like a success.
    /// </remarks>
    internal static int Of(Outcome outcome, Reason reason) => outcome switch
    {
        Outcome.Replied => StatusCodes.Status200OK,
        Outcome.Refused when reason == Reason.Unprocessable => StatusCodes.Status422UnprocessableEntity,
        Outcome.Refused when reason == Reason.Unauthenticated => StatusCodes.Status401Unauthorized,
        Outcome.Refused when reason == Reason.Forbidden => StatusCodes.Status403Forbidden,
        Outcome.Refused => StatusCodes.Status400BadRequest,
        Outcome.HandlerFailed => StatusCodes.Status502BadGateway,
        Outcome.Rejected => OfRejected(reason),
        Outcome.Unreachable => StatusCodes.Status503ServiceUnavailable,
        Outcome.Unknown => StatusCodes.Status504GatewayTimeout,
        _ => StatusCodes.Status500InternalServerError,
    };

    /// <summary>Returns the whole seconds to wait before trying again, 1 or more; null where waiting doesn't help.</summary>
    internal static long? RetryAfterSeconds(in RequestResult result)
    {
        if (result.Outcome != Outcome.Rejected || result.Reason is not (Reason.Overloaded or Reason.Draining or Reason.StoreUnavailable))
        {
            return null;
        }

        var wait = result.RetryAfter ?? TimeSpan.Zero;
        return Math.Max(1, (long)Math.Ceiling(wait.TotalSeconds));
    }

    private static int OfRejected(Reason reason) => reason switch
    {
        Reason.Overloaded => StatusCodes.Status429TooManyRequests,
        Reason.Expired => StatusCodes.Status504GatewayTimeout,
        Reason.TooLarge => StatusCodes.Status413PayloadTooLarge,
        Reason.Poisonous or Reason.RequestIdReused => StatusCodes.Status422UnprocessableEntity,
        Reason.UnknownService or Reason.UnknownMethod => StatusCodes.Status404NotFound,
        Reason.InvalidKey or Reason.KeyRequired or Reason.InvalidDeadline or Reason.InvalidRequestId =>
             StatusCodes.Status400BadRequest,
        _ => StatusCodes.Status503ServiceUnavailable,
    };
}
