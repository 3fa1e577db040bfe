using Mesh.Gateway.Access;
using Mesh.Gateway.Events;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http.Features;

namespace Mesh.Gateway.Hosting;

/// <summary>
/// Passes requests from a user's application to the gateway embedded in it. The gateway has its own services, policies and error handling:
/// neither side sees the other's.
/// </summary>
/// <param name="gateway">The gateway's application.</param>
/// <param name="servicesOnly">Whether it serves only typed calls and topic listeners.</param>
internal sealed class EmbeddedGateway(WebApplication gateway, bool servicesOnly)
{
    /// <summary>The part of the route that the gateway reads.</summary>
    internal const string Rest = "meshPath";

    private readonly RequestDelegate _pipeline = servicesOnly ? gateway.BuildServicesOnly() : gateway.BuildEmbedded();
    private readonly IServiceScopeFactory _scopes = gateway.Services.GetRequiredService<IServiceScopeFactory>();

    /// <summary>The routes of the gateway, which the application's routing does not see.</summary>
    internal ICollection<EndpointDataSource> Routes { get; } = ((IEndpointRouteBuilder)gateway).DataSources;

    /// <summary>Answers a request whose route ends with <see cref="Rest"/>.</summary>
    internal async Task AnswerAsync(HttpContext host)
    {
        var request = host.Request;
        var (outerBase, outerPath) = (request.PathBase, request.Path);
        var path = outerPath.Value ?? string.Empty;
        var rest = request.RouteValues[Rest] as string ?? string.Empty;

        // The server has decoded the path. The implicit conversion from a string to a PathString would decode it again.
        var prefix = new PathString(path[..^rest.Length].TrimEnd('/'));
        if (prefix == outerPath && IsPage(request))
        {
            // A browser resolves the links of the dashboard against what is before the last slash.
            host.Response.Redirect($"{outerBase.Add(prefix).ToUriComponent()}/{request.QueryString}");
            return;
        }

        if (host.Features.Get<IStatusCodePagesFeature>() is { } pages)
        {
            pages.Enabled = false; // errors without a body have one already
        }

        (request.PathBase, request.Path) = (outerBase.Add(prefix), new PathString($"/{rest}"));
        try
        {
            var context = ContextOf(host);
            context.Features.Set(new HostRequest(host, outerBase, outerPath));
            await _pipeline(context);
        }
        finally
        {
            (request.PathBase, request.Path) = (outerBase, outerPath);
        }
    }

    /// <summary>Returns the same request without the application's own features: its route, its caller, its services.</summary>
    private DefaultHttpContext ContextOf(HttpContext host)
    {
        var features = ServerFeatures.Of(host.Features);
        var context = new DefaultHttpContext(features);
        features.Set<IServiceProvidersFeature>(new RequestServicesFeature(context, _scopes));
        features.Set(host.GetEndpoint()?.Metadata.GetMetadata<ExposedTopics>() ?? (servicesOnly ? ExposedTopics.None : null));
        features.Set(host.GetEndpoint()?.Metadata.GetMetadata<UserEndpoint>());
        if (host.Features.Get<IAuthenticateResultFeature>()?.AuthenticateResult?.Properties?.ExpiresUtc is { } expires)
        {
            features.Set(new HostAuthentication(expires));
        }

        features.Set(new HostUser(host.User));
        return context;
    }

    private static bool IsPage(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase);
}
