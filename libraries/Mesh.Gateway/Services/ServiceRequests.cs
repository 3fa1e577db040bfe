using System.Globalization;
using System.IO.Pipelines;
using Mesh.Configuration;
using Mesh.Gateway.Http;

namespace Mesh.Gateway.Services;

/// <summary>How the gateway sends requests: see <see cref="MeshClient.SendAtOnceAsync"/>.</summary>
internal delegate ValueTask<RequestResult> SendRequest(
    string service,
    string? key,
    ReadOnlyMemory<byte> payload,
    RequestOptions options,
    CancellationToken cancellation);

/// <summary>Sends HTTP requests to services: key, headers and body in; reply or problem out.</summary>
internal sealed class ServiceRequests(SendRequest send, RequestLimits limits)
{
    private const int PieceBytes = 32 * 1_024;

    /// <summary>Handles <c>POST /v1/services/{service}/{key}</c>.</summary>
    internal Task AnswerKeyedAsync(HttpContext context)
    {
        if (!PathKey.TryRead(context, out var key, out var fault))
        {
            return ProblemResponse.WriteAsync(context, fault);
        }

        return context.Request.Headers.ContainsKey(GatewayHeaders.Key)
            ? ProblemResponse.WriteAsync(context, GatewayFault.Header(
                $"The request has a key in both the {GatewayHeaders.Key} header and the path. Give the key only once."))
            : SendAsync(context, key);
    }

    /// <summary>Handles <c>POST /v1/services/{service}</c>, whose key, if any, is in a header.</summary>
    internal Task AnswerAsync(HttpContext context)
    {
        // Behind the last slash a key is missing, or was a dot segment, which servers resolve. Routing can't distinguish these from no key.
        var fault = RequestHeaders.ReadKey(context.Request.Headers[GatewayHeaders.Key], out var key)
            ?? (context.Request.Path.Value is [.., '/'] ? KeySegment.FaultOfLength(0) : null);
        return fault is null ? SendAsync(context, key) : ProblemResponse.WriteAsync(context, fault);
    }

    private async Task SendAsync(HttpContext context, string? key)
    {
        if (RequestHeaders.ReadOptions(context.Request.Headers, limits.MaxDeadline, out var options) is { } fault)
        {
            await ProblemResponse.WriteAsync(context, fault);
            return;
        }

        if (await Payload.ReadAsync(context.Request, limits.MaxPayloadBytes) is not { } payload)
        {
            await ProblemResponse.WriteAsync(context, Payload.TooLarge(context.Request, limits.MaxPayloadBytes));
            return;
        }

        var cancellation = context.RequestAborted;
        var service = (string)context.Request.RouteValues["service"]!;
        var result = await send(service, key, payload, options with { IsExternal = true }, cancellation);
        if (!cancellation.IsCancellationRequested)
        {
            await WriteAsync(context, result);
        }
    }

    /// <summary>Writes the headers that show which node answered a request, and after how many attempts.</summary>
    internal static void WriteHeaders(HttpResponse response, in RequestResult result)
    {
        response.Headers[GatewayHeaders.Attempts] = result.Attempts.ToString(CultureInfo.InvariantCulture);
        if (result.Node is { } node)
        {
            response.Headers[GatewayHeaders.Node] = node;
        }
    }

    private static async Task WriteAsync(HttpContext context, RequestResult result)
    {
        var response = context.Response;
        WriteHeaders(response, result);
        if (!result.IsReplied)
        {
            await ProblemResponse.WriteAsync(context, result);
            return;
        }

        response.ContentType = "application/octet-stream";
        response.ContentLength = result.Payload.Length;
        await WriteAsync(response.BodyWriter, result.Payload);
    }

    /// <summary>Writes in pieces, because the server copies what it is given, however slowly the caller reads.</summary>
    internal static async ValueTask WriteAsync(PipeWriter body, ReadOnlyMemory<byte> payload)
    {
        for (var rest = payload; !rest.IsEmpty;)
        {
            var piece = rest[..Math.Min(rest.Length, PieceBytes)];
            if ((await body.WriteAsync(piece)).IsCompleted)
            {
                return; // the caller has disconnected
            }

            rest = rest[piece.Length..];
        }
    }
}
