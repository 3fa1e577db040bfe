using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Gateway.Access;
using Mesh.Gateway.Http;
using Mesh.Keys;

namespace Mesh.Gateway.Services;

/// <summary>Handles <c>POST /v1/queries/{service}</c>. The node that runs the query checks that the service allows it.</summary>
internal static class QueryRequests
{
    internal const string Path = "/v1/queries/{service}";

    private const int MaxBytes = 64 * 1024;

    internal static async Task PostAsync(HttpContext context)
    {
        var limits = context.RequestServices.GetRequiredService<RequestLimits>();
        if (RequestHeaders.ReadOptions(context.Request.Headers, limits.MaxDeadline, out var headers) is { } fault)
        {
            await ProblemResponse.WriteAsync(context, fault);
            return;
        }

        if (await Payload.ReadAsync(context.Request, MaxBytes) is not { } body)
        {
            await ProblemResponse.WriteAsync(context, GatewayFault.Rejected(Reason.TooLarge, $"The query is too large. The maximum is {MaxBytes} bytes."));
            return;
        }

        var service = (string)context.Request.RouteValues["service"]!;
        var options = new RequestOptions
        {
            Deadline = headers.Deadline,
            IsExternal = true,
            NeedsAccessRule = UserEndpoint.Received(context),
            Context = AmbientContext.Current,
        };
        var result = await context.RequestServices.GetRequiredService<QueryDispatcher>().SendAsync(service, JsonText.Read(body), options, context.RequestAborted);
        if (!context.RequestAborted.IsCancellationRequested)
        {
            await TypedRequests.WriteAsync(context, result);
        }
    }
}
