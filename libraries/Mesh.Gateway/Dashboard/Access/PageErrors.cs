namespace Mesh.Gateway.Dashboard.Access;

/// <summary>The errors of the pages and forms for operators.</summary>
internal static class PageErrors
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    public static PageError Unexpected { get; } = new(
        StatusCodes.Status500InternalServerError, "unexpected", "The request has failed unexpectedly. The log of the node has the cause.");

    public static PageError NoStore { get; } = new(
        StatusCodes.Status503ServiceUnavailable, "no-store", "This node has no store. Open the dashboard of a node that stores state.");

    public static PageError CreateInvalid(string message) => new(StatusCodes.Status400BadRequest, "invalid-query", message);

    /// <summary>Waits a bounded time for an operation, and returns either its result or its error.</summary>
    public static async Task<(T? Value, PageError? Error)> CatchAsync<T>(
        Func<CancellationToken, Task<T>> operation, TimeProvider clock, CancellationToken cancellationToken)
        where T : class
    {
        using var timeout = new CancellationTokenSource(Timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return (await operation(either.Token).WaitAsync(either.Token), null);
        }
        catch (MeshException exception)
        {
            return (null, From(exception));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, new(
                StatusCodes.Status503ServiceUnavailable, "timeout", $"The store did not answer within {Timeout.TotalSeconds} seconds. Try again."));
        }
    }

    public static PageError From(MeshException exception)
    {
        var status = exception switch
        {
            { Code: "unknown-name" or "unknown-service" or "unknown-limit" or "unknown-schedule" or "unknown-workflow" or "not-started" } =>
                StatusCodes.Status404NotFound,
            { Code: "changed" or "already-ended" or "not-retryable" or "not-pausable" or "still-running" } => StatusCodes.Status409Conflict,
            { Code: "no-store" or "store-unavailable" or "index-not-ready" or "not-queryable" } => StatusCodes.Status503ServiceUnavailable,
            { Code: "bad-arguments" or "invalid-query" or "invalid-key" } or { Outcome: Outcome.Refused } => StatusCodes.Status400BadRequest,
            _ => StatusCodes.Status503ServiceUnavailable,
        };
        return new(status, exception.Code, exception.Message);
    }
}
