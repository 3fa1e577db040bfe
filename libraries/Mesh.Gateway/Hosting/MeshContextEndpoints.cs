using Mesh.Contracts;
using Mesh.Gateway.Hosting;
using Mesh.Gateway.Http;
using Mesh.Keys;

namespace Mesh;

/// <summary>Provides extension methods that give the Mesh calls of HTTP requests a request context.</summary>
public static class MeshContextEndpoints
{
    /// <summary>
    /// Sets a value in the request context of all Mesh calls that an endpoint makes. Use it on <c>MapMesh</c>, on <c>MapMeshServices</c>, and
    /// on your own endpoints and route groups.
    /// </summary>
    /// <remarks>
    /// The delegate runs after authentication and authorization. Derive a caller's identity from <see cref="HttpContext.User"/>, and never
    /// from a header or a body that the caller controls. If the context becomes too large, the request gets status 413.
    /// </remarks>
    /// <typeparam name="TBuilder">The type of the endpoint builder.</typeparam>
    /// <typeparam name="T">A type that is registered with <see cref="MeshBuilder.AddContext{T}()"/>.</typeparam>
    /// <param name="builder">The endpoint or the group.</param>
    /// <param name="create">Returns the value, or null to set none. To refuse the request, throw <see cref="MeshException.Forbidden"/>.</param>
    public static TBuilder WithContext<TBuilder, T>(this TBuilder builder, Func<HttpContext, T?> create)
        where TBuilder : IEndpointConventionBuilder
        where T : class
    {
        ArgumentNullException.ThrowIfNull(create);
        builder.Finally(endpoint =>
        {
            if (endpoint.RequestDelegate is { } next)
            {
                endpoint.RequestDelegate = http => RunAsync(http, create, next);
            }
        });
        return builder;
    }

    /// <summary>
    /// Passes the authenticated user to all Mesh calls that an endpoint makes, as a <see cref="MeshUser"/>. Contracts with <c>[Authorize]</c>
    /// need this.
    /// </summary>
    /// <remarks>The claims are stored with the messages, reminders and events that a call creates.</remarks>
    /// <typeparam name="TBuilder">The type of the endpoint builder.</typeparam>
    /// <param name="builder">The endpoint or the group.</param>
    /// <param name="claimTypes">The claims to pass in addition to the name and the roles. See <see cref="MeshUser.From"/>.</param>
    public static TBuilder WithUser<TBuilder>(this TBuilder builder, params string[] claimTypes)
        where TBuilder : IEndpointConventionBuilder
    {
        var schemes = new SchemeAuthentication(claimTypes);
        builder.Finally(endpoint => // the first wrapper is the innermost, so it runs after the user has been set
        {
            if (endpoint.RequestDelegate is { } next)
            {
                endpoint.RequestDelegate = http => schemes.RunAsync(http, next);
            }
        });
        return builder.WithContext(
            http => http.User.Identities.Any(identity => identity.IsAuthenticated) ? MeshUser.From(http.User, claimTypes) : null);
    }

    private static async Task RunAsync<T>(HttpContext http, Func<HttpContext, T?> create, RequestDelegate next)
        where T : class
    {
        var pipeline = http.RequestServices.GetService<CallPipeline>()
            ?? throw new InvalidOperationException("WithContext requires a Mesh node. Call AddMesh on the host builder.");
        var type = pipeline.ContextTypes.Get<T>();
        T? value;
        try
        {
            value = create(http);
        }
        catch (MeshException refusal) when (refusal.IsRefusal)
        {
            await ProblemResponse.WriteAsync(http, refusal);
            return;
        }

        RequestContext? extended;
        try
        {
            extended = value is null ? null : type.AddTo(AmbientContext.Current, value);
            extended ??= typeof(T) == typeof(MeshUser) ? AnonymousContext.AddTo(AmbientContext.Current) : null;
        }
        catch (ArgumentException tooLarge)
        {
            await ProblemResponse.WriteAsync(http, GatewayFault.Rejected(Reason.TooLarge, tooLarge.Message));
            return;
        }

        var context = AmbientContext.Begin(extended);
        try
        {
            await next(http);
        }
        finally
        {
            context?.End();
        }
    }
}
