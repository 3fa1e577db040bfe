using System.Text;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Gateway.Access;
using Mesh.Gateway.Http;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Gateway.Services;

/// <summary>Calls methods of typed services: a JSON object of arguments in; a JSON result or a problem out.</summary>
/// <param name="send">Sends requests.</param>
/// <param name="limits">Sizes and deadlines.</param>
/// <param name="state">Which services have methods.</param>
/// <param name="own">The typed services of this node, whose contracts it knows.</param>
internal sealed class TypedRequests(SendRequest send, RequestLimits limits, IMeshState state, TypedServiceSet own)
{
    /// <summary>Handles <c>POST /v1/services/{service}/{key}/{method}</c>, whose body has the arguments.</summary>
    internal async Task PostAsync(HttpContext context)
    {
        var (service, method) = Target(context);
        if (!HasMethods(service))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound; // a service of bytes: the key has a slash
            return;
        }

        if (Encoding.UTF8.GetByteCount(method) > TypedCall.MaxMethodBytes)
        {
            await ProblemResponse.WriteAsync(context, GatewayFault.Rejected(
                Reason.UnknownMethod, $"The service has no such method. A method name has at most {TypedCall.MaxMethodBytes} bytes."));
            return;
        }

        // Names with a dollar sign are system calls, for which no filter runs. Events and internal methods are not for HTTP callers either.
        var contract = own.Find(service)?.Contract;
        if (method.StartsWith('$') || EventMethod.TopicOf(method) is not null || contract?.Find(method) is { IsInternal: true })
        {
            var methods = contract is null ? "" : $" The methods of '{service}': {ListMethods(contract)}.";
            await ProblemResponse.WriteAsync(context, GatewayFault.Rejected(Reason.UnknownMethod, $"The service has no method '{method}'.{methods}"));
            return;
        }

        if (await Payload.ReadAsync(context.Request, limits.MaxPayloadBytes) is not { } arguments)
        {
            await ProblemResponse.WriteAsync(context, Payload.TooLarge(context.Request, limits.MaxPayloadBytes));
            return;
        }

        await SendAsync(context, service, method, JsonText.Read(arguments), FindPublicMethod(contract, method));
    }

    /// <summary>
    /// Handles <c>GET</c>, for methods that change nothing: whatever follows a link, or repeats a request, does no harm. The query has the
    /// arguments.
    /// </summary>
    internal Task GetAsync(HttpContext context)
    {
        var (service, name) = Target(context);
        if (!HasMethods(service))
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        }

        var contract = own.Find(service)?.Contract;
        var method = FindPublicMethod(contract, name);
        if (method is { IsReadOnly: true })
        {
            return QueryArguments.TryRead(method, context.Request.Query, out var arguments, out var fault)
                ? SendAsync(context, service, name, arguments, method)
                : ProblemResponse.WriteAsync(context, new GatewayFault(StatusCodes.Status400BadRequest, "bad-arguments", fault));
        }

        if (!state.View.Services.ContainsKey(service))
        {
            return ProblemResponse.WriteAsync(context, state.View.IsUnknown(service)
                ? GatewayFault.Rejected(Reason.UnknownService, $"No member offers a service \"{service}\".")
                : GatewayFault.Rejected(
                    Reason.NoCandidate,
                        $"No member currently offers a service \"{service}\", because nodes are starting or stopping. Retry later."));
        }

        if (contract is not null && method is null)
        {
            return ProblemResponse.WriteAsync(context, GatewayFault.Rejected(
                Reason.UnknownMethod,
                $"{service} has no method {name} on this node. If another node has a newer version of the service, use POST. "
                + $"Available methods: {ListMethods(contract)}."));
        }

        context.Response.Headers.Allow = HttpMethods.Post;
        return ProblemResponse.WriteAsync(context, new GatewayFault(
            StatusCodes.Status405MethodNotAllowed,
            "method-not-allowed",
            contract is null
                ? $"This node does not offer {service}, so it cannot tell whether {name} is read-only. "
                    + "Use POST, or send the request to a node that offers the service."
                : $"The method {name} of {service} is not marked [ReadOnly]. Use POST."));
    }

    private static string ListMethods(ServiceContract contract) =>
        string.Join(", ", contract.Methods.Where(method => !method.IsInternal).Select(method => method.Name));

    private static ContractMethod? FindPublicMethod(ServiceContract? contract, string name) =>
        contract?.Find(name) is { IsInternal: false } method ? method : null;

    private static (string Service, string Method) Target(HttpContext context) =>
        ((string)context.Request.RouteValues["service"]!, (string)context.Request.RouteValues["method"]!);

    /// <summary>Whether a service is typed. An unknown one counts as typed: the request then reports that no node offers it.</summary>
    private bool HasMethods(string service) =>
        own.Find(service) is not null
        || !state.View.Services.TryGetValue(service, out var offered)
        || offered.Members.Any(member => member.HasMethodsOf(service));

    /// <param name="context">The request.</param>
    /// <param name="service">The service.</param>
    /// <param name="method">The method's name in the request.</param>
    /// <param name="arguments">The arguments as JSON.</param>
    /// <param name="known">The method, if this node knows it.</param>
    private async Task SendAsync(HttpContext context, string service, string method, ReadOnlyMemory<byte> arguments, ContractMethod? known)
    {
        if (!PathKey.TryRead(context, out var key, out var fault)
            || (fault = RequestHeaders.ReadOptions(context.Request.Headers, limits.MaxDeadline, out var options)) is not null)
        {
            await ProblemResponse.WriteAsync(context, fault);
            return;
        }

        if (known is not null && MissingValues.Validate(known, arguments) is { } missing)
        {
            await ProblemResponse.WriteAsync(context, new GatewayFault(StatusCodes.Status400BadRequest, "bad-arguments", missing));
            return;
        }

        if (known is null or { IsStream: true } && StreamRequest.Of(arguments.Span) is { } next)
        {
            // A part can be read once: a second attempt would be refused.
            options = options with { Idempotent = false, PinnedTo = next.Node };
        }

        if (known is { IsReadOnly: true })
        {
            options = options with { Idempotent = options.Idempotent ?? true, IsReadOnly = true };
        }

        // Only the application's WithContext sets the ambient context. Nothing in the request can.
        options = options with { IsExternal = true, NeedsAccessRule = UserEndpoint.Received(context), Context = AmbientContext.Current };
        var cancellation = context.RequestAborted;
        var result = await send(service, key, TypedCall.ToPayload(method, arguments.Span), options, cancellation);
        if (!cancellation.IsCancellationRequested)
        {
            await WriteAsync(context, result);
        }
    }

    /// <summary>Writes a JSON result or a problem.</summary>
    internal static Task WriteAsync(HttpContext context, RequestResult result)
    {
        ServiceRequests.WriteHeaders(context.Response, result);
        var reply = TypedReply.From(result);
        if (!reply.IsReplied)
        {
            return ProblemResponse.WriteAsync(context, result, reply.Code, reply.Text);
        }

        context.Response.Headers.CacheControl = "no-store";
        if (reply.Json.IsEmpty)
        {
            context.Response.StatusCode = StatusCodes.Status204NoContent;
            return Task.CompletedTask;
        }

        context.Response.ContentType = "application/json";
        context.Response.ContentLength = reply.Json.Length;
        return ServiceRequests.WriteAsync(context.Response.BodyWriter, reply.Json).AsTask();
    }
}
