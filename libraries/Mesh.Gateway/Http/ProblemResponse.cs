using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Mesh.Primitives;
using Mesh.Telemetry;
using Mesh.TypedServices;
using Microsoft.AspNetCore.WebUtilities;

namespace Mesh.Gateway.Http;

/// <summary>Writes errors as problem details.</summary>
internal static class ProblemResponse
{
    /// <summary>Writes the result of a request that got no reply.</summary>
    /// <param name="context">The request.</param>
    /// <param name="result">How it ended.</param>
    /// <param name="code">What programs compare; null for the name of the reason.</param>
    /// <param name="text">What people read; null for the result's detail.</param>
    internal static Task WriteAsync(HttpContext context, in RequestResult result, string? code = null, string? text = null)
    {
        if (OutcomeStatus.RetryAfterSeconds(result) is { } seconds)
        {
            context.Response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
        }

        var status = OutcomeStatus.Of(result.Outcome, result.Reason);
        return WriteAsync(context, new Problem(
            ReasonPhrases.GetReasonPhrase(status),
            status,
            text ?? result.Detail ?? "The request ended without a reply.",
            EnumNames.Of(result.Outcome),
            EnumNames.Of(result.Reason),
            result.Node,
            result.Attempts,
            RequestId.Of(context))
        {
            Code = code ?? EnumNames.Of(result.Reason),
            Details = result is { Outcome: Outcome.Refused, Payload.IsEmpty: false } ? JsonElement.Parse(result.Payload.Span) : null,
        });
    }

    /// <summary>Writes a refusal that code on this node has thrown.</summary>
    internal static Task WriteAsync(HttpContext context, MeshException refusal) => WriteAsync(
        context,
        new RequestResult { Outcome = Outcome.Refused, Reason = refusal.RefusalReason, Payload = refusal.SerializeDetails(ContractJson.Options) },
        refusal.Code,
        refusal.Message);

    /// <summary>Writes why the gateway rejected a request; no node was tried.</summary>
    internal static Task WriteAsync(
        HttpContext context, GatewayFault fault, ImmutableArray<string>? faults = null, ImmutableArray<CheckDocument>? checks = null) =>
        WriteAsync(context, Outcome.Rejected, fault, faults, checks);

    /// <summary>Writes that the gateway failed, and that the request may have run.</summary>
    internal static Task WriteFailureAsync(HttpContext context) => WriteAsync(
        context,
        Outcome.Unknown,
        new(StatusCodes.Status500InternalServerError, "gateway-failed",
            "The gateway failed unexpectedly, and the request may have run. See the node's log for the cause."));

    private static Task WriteAsync(
        HttpContext context,
        Outcome outcome,
        GatewayFault fault,
        ImmutableArray<string>? faults = null,
        ImmutableArray<CheckDocument>? checks = null) =>
        WriteAsync(context, new Problem(
            ReasonPhrases.GetReasonPhrase(fault.Status),
            fault.Status,
            fault.Detail,
            EnumNames.Of(outcome),
            fault.Reason,
            null,
            0,
            RequestId.Of(context))
        { Faults = faults, Checks = checks });

    private static Task WriteAsync(HttpContext context, Problem problem)
    {
        problem = problem with
        {
            Detail = Redaction.Of(problem.Detail),
            Faults = problem.Faults is { } faults ? [.. faults.Select(Redaction.Of)] : null,
        };
        context.Response.StatusCode = problem.Status;
        context.Response.Headers.XContentTypeOptions = "nosniff";
        context.Response.Headers.CacheControl = "no-store";
        return context.Response.WriteAsJsonAsync(problem, GatewayJson.RelaxedEscaping.Problem, "application/problem+json");
    }
}
