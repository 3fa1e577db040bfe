using Mesh.Gateway.Dashboard.Access;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>The errors of the pages for background work.</summary>
internal static class WorkPageErrors
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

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

    private static PageError From(MeshException exception)
    {
        var status = exception switch
        {
            { Code: "unknown-name" or "unknown-service" or "unknown-limit" or "unknown-schedule" } => StatusCodes.Status404NotFound,
            { Code: "not-pausable" or "still-running" } => StatusCodes.Status409Conflict,
            { Code: "bad-arguments" or "invalid-query" or "invalid-key" } => StatusCodes.Status400BadRequest,
            _ => StatusCodes.Status503ServiceUnavailable,
        };
        return new(status, exception.Code, exception.Message);
    }
}
