using Mesh.Telemetry;

namespace Mesh.Gateway.Http;

/// <summary>
/// Surrounds every route: assigns the request's id, and turns errors without a body into problem details. These are unknown
/// routes, wrong methods, requests that violate HTTP, and exceptions, whose text stays in the log.
/// </summary>
internal sealed class ErrorResponses(RequestDelegate next, ILogger<ErrorResponses> log, TimeProvider clock)
{
    private readonly ThrottledLog _log = new(log, clock);

    /// <summary>Runs the rest of the pipeline for one request.</summary>
    public async Task InvokeAsync(HttpContext context)
    {
        context.Response.Headers.XContentTypeOptions = "nosniff";
        var prefix = context.Request.PathBase;
        if (RequestId.Assign(context) is { } fault)
        {
            await ProblemResponse.WriteAsync(context, fault);
            return;
        }

        try
        {
            await next(context);
        }
        catch (Exception) when (context.RequestAborted.IsCancellationRequested)
        {
            return; // the caller has disconnected
        }
        catch (BadHttpRequestException exception) when (!context.Response.HasStarted)
        {
            await ProblemResponse.WriteAsync(
                context, new GatewayFault(exception.StatusCode, "bad-request", exception.Message));
            return;
        }
        catch (Exception exception) when (!context.Response.HasStarted)
        {
            _log.Of($"{exception.GetType()}").GatewayFailed(exception, RequestId.Of(context));
            await ProblemResponse.WriteFailureAsync(context);
            return;
        }

        if (context.Response is { StatusCode: >= 400, HasStarted: false, ContentType: null, ContentLength: null or 0 })
        {
            await ProblemResponse.WriteAsync(context, FaultOf(context, prefix));
        }
    }

    private static GatewayFault FaultOf(HttpContext context, PathString prefix)
    {
        var request = $"{context.Request.Method} {prefix.Add(context.Request.Path).ToUriComponent()}";
        return context.Response.StatusCode switch
        {
            StatusCodes.Status404NotFound => new(404, "unknown-route",
                $"No route matches {request}. If a key contains a slash, encode the slash as %2F."),
            StatusCodes.Status405MethodNotAllowed => new(405, "method-not-allowed",
                $"{request} is not allowed. The Allow header lists the supported methods."),
            var status => new(status, "bad-request", $"{request} was rejected with status {status}."),
        };
    }
}
