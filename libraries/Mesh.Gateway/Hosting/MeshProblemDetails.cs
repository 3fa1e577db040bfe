using System.Globalization;
using Mesh.Gateway.Http;
using Mesh.Primitives;
using Mesh.Telemetry;
using Microsoft.AspNetCore.Mvc;

namespace Mesh;

/// <summary>Provides an extension method that converts the exceptions of Mesh calls into HTTP responses.</summary>
public static class MeshProblemDetails
{
    /// <summary>
    /// Converts a <see cref="MeshException"/> that one of your endpoints throws into problem details (RFC 9457), with the same status code
    /// that the gateway uses. The response has the members <c>code</c>, <c>outcome</c> and, if the refusal has data, <c>details</c>.
    /// </summary>
    /// <remarks>The message of a refusal is sent to the caller. Other failures name nodes and keys, so their message is only logged.</remarks>
    /// <param name="app">The application. Add this middleware after <c>UseExceptionHandler</c>, if you use that.</param>
    public static IApplicationBuilder UseMeshProblemDetails(this IApplicationBuilder app)
    {
        ArgumentNullException.ThrowIfNull(app);
        var log = new ThrottledLog(
            app.ApplicationServices.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh.Gateway"),
            app.ApplicationServices.GetService<TimeProvider>() ?? TimeProvider.System);
        return app.Use(async (context, next) =>
        {
            try
            {
                await next(context);
            }
            catch (MeshException exception) when (!context.Response.HasStarted)
            {
                if (exception.Outcome != Outcome.Refused)
                {
                    log.Of(exception.Code).EndpointCallFailed(exception, exception.Code);
                }

                await WriteAsync(context, exception);
            }
        });
    }

    private static Task WriteAsync(HttpContext context, MeshException exception)
    {
        var result = new RequestResult { Outcome = exception.Outcome, Reason = exception.Reason, RetryAfter = exception.RetryAfter };
        if (OutcomeStatus.RetryAfterSeconds(result) is { } seconds)
        {
            context.Response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
        }

        var problem = new ProblemDetails
        {
            // The outcome Replied means that the reply could not be read, or that an outgoing filter has refused it.
            Status = exception.Outcome == Outcome.Replied ? StatusCodes.Status502BadGateway : OutcomeStatus.Of(exception.Outcome, exception.Reason),
            Detail = exception.Outcome == Outcome.Refused ? exception.Message : null,
            Extensions = { ["code"] = exception.Code, ["outcome"] = EnumNames.Of(exception.Outcome) },
        };
        if (exception.Details is { } details)
        {
            problem.Extensions["details"] = details;
        }

        return Results.Problem(problem).ExecuteAsync(context);
    }
}
