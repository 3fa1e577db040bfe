using System.Diagnostics;
using System.Text.Json;
using Mesh.Administration;
using Mesh.Configuration;
using Mesh.Gateway.Access;
using Mesh.Gateway.Configuration;
using Mesh.Gateway.Connections;
using Mesh.Gateway.Dashboard.Hosting;
using Mesh.Gateway.Documentation;
using Mesh.Gateway.Events;
using Mesh.Gateway.Forwarding;
using Mesh.Gateway.Http;
using Mesh.Gateway.Services;
using Mesh.Gateway.State;
using Mesh.Keys;
using Mesh.Transport;
using Mesh.Upstreams;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Gateway.Hosting;

/// <summary>The HTTP gateway: requests to services, and the state of this node, under <c>/v1</c> and <c>/health</c>.</summary>
internal static class GatewayEndpoints
{
    /// <summary>
    /// Adds the gateway's services. The runtime provides <see cref="MeshClient"/>, <see cref="IMeshState"/> and
    /// <see cref="MeshOptions"/>, which are resolved on the first request.
    /// </summary>
    internal static IServiceCollection AddMeshGateway(this IServiceCollection services, GatewayOptions gateway)
    {
        services.TryAddSingleton<Services.SendRequest>(provider => provider.GetRequiredService<MeshClient>().SendAtOnceAsync);
        services.TryAddSingleton(provider => provider.GetRequiredService<MeshOptions>().Requests);
        services.TryAddSingleton<ServiceRequests>();
        services.TryAddSingleton(new TypedServiceSet([])); // unless the runtime has registered its own
        services.TryAddSingleton<TypedRequests>();
        services.AddSingleton(new GatewaySpans(gateway.TraceSample));
        services.AddSingleton(provider => new ConnectionLimits(gateway, provider));
        services.AddSingleton<IRefusingPort>(provider => provider.GetRequiredService<ConnectionLimits>());
        services.AddMeshAccess(gateway);

        // An open gateway skips the authorization middleware. ASP.NET Core would then fail each route that has a policy.
        services.Configure<RouteOptions>(routes => routes.SuppressCheckForUnhandledSecurityMetadata = true);
        services.TryAddSingleton<EventStreams>();
        services.AddMeshForwarding();
        services.AddMeshMetrics();
        services.AddMeshDashboard();
        services.AddOpenApi("v1", openApi =>
        {
            openApi.OpenApiVersion = Microsoft.OpenApi.OpenApiSpecVersion.OpenApi3_1; // the default of ASP.NET Core is 3.2

            // ApiDocument writes all operations.
            openApi.ShouldInclude = _ => false;
            openApi.AddDocumentTransformer<ApiDocument>();
        });
        services.ConfigureHttpJsonOptions(json =>
        {
            json.SerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.CamelCase;
            json.SerializerOptions.TypeInfoResolverChain.Insert(0, GatewayJson.RelaxedEscaping);
            json.SerializerOptions.TypeInfoResolverChain.Insert(0, UpstreamJson.RelaxedEscaping);
            json.SerializerOptions.TypeInfoResolverChain.Insert(0, StateJson.RelaxedEscaping);
        });
        services.Configure<KestrelServerOptions>(server =>
        {
            server.AddServerHeader = false;
            server.AllowSynchronousIO = false;
            gateway.Limits.Apply(server.Limits);
            HeaderBytes.Apply(server);
        });
        return services;
    }

    /// <summary>Maps every route of the gateway, and turns every error of the application into a problem.</summary>
    internal static WebApplication MapMeshGateway(this WebApplication app)
    {
        var provider = app.Services;
        UpstreamHosting.AddToNode(provider, provider);
        var spans = provider.GetRequiredService<GatewaySpans>();
        app.Use(next => context => GatewayConnection.CountAsync(context, next));
        app.Use(next => context => spans.TraceAsync(context, next));
        app.UseFarewell();
        app.UseMiddleware<ErrorResponses>();
        app.UseHostGuard();
        app.UseMeshForwarding();
        UseRoutes(app);
        app.UseMeshAccess();
        MapRoutes(app, trustsLoopback: true);
        return app;
    }

    /// <summary>
    /// Builds the gateway as a part of an application that is not Mesh's. It takes no requests by their host names, because those are the
    /// application's.
    /// </summary>
    internal static RequestDelegate BuildEmbedded(this WebApplication app)
    {
        var spans = app.Services.GetRequiredService<GatewaySpans>();
        app.Use(next => context => IsTracedByHost() ? next(context) : spans.TraceAsync(context, next));
        app.UseFarewell();
        app.UseMiddleware<ErrorResponses>();
        app.UseEmbeddedGuard();
        app.UseHostGuard();
        UseRoutes(app);
        app.UseMeshAccess();
        MapRoutes(app, trustsLoopback: false); // callers behind a proxy on this machine would look local
        app.UseEndpoints(_ => { }); // nothing starts this application, which would add them
        return ((IApplicationBuilder)app).Build();
    }

    /// <summary>Builds a gateway for an application's users: only typed calls and topic listeners, under the application's authentication.</summary>
    internal static RequestDelegate BuildServicesOnly(this WebApplication app)
    {
        var spans = app.Services.GetRequiredService<GatewaySpans>();
        app.Use(next => context => IsTracedByHost() ? next(context) : spans.TraceAsync(context, next));
        app.UseFarewell();
        app.UseMiddleware<ErrorResponses>();

        // A browser never adds a bearer token by itself, so such a request cannot have been forged by another site.
        app.UseWhen(context => BearerToken.Of(context.Request) is null, guarded => guarded.Use(next => context =>
            EmbeddedGuard.FaultOfOrigin(context.Request) is { } fault ? ProblemResponse.WriteAsync(context, fault) : next(context)));
        UseRoutes(app);
        app.UseMeshAccess();
        MapTypedCalls(app, app.Services.GetRequiredService<TypedRequests>);
        TopicEndpoint.Map(app);
        app.UseEndpoints(_ => { });
        return ((IApplicationBuilder)app).Build();
    }

    /// <summary>Whether the application records spans of its requests itself, and decides which.</summary>
    private static bool IsTracedByHost() => Activity.Current is { Source.Name.Length: > 0 };

    private static void UseRoutes(WebApplication app)
    {
        app.Use(next => context =>
        {
            AbsoluteTarget.Restore(context);
            return next(context);
        });
        app.UseRouting();
    }

    private static void MapRoutes(WebApplication app, bool trustsLoopback)
    {
        var provider = app.Services;
        app.MapMeshForwarding();
        MapRequests(app, provider.GetRequiredService<ServiceRequests>, provider.GetRequiredService<TypedRequests>);
        StateEndpoints.Map(app, provider.GetRequiredService<IMeshState>);
        EventsEndpoint.Map(app);
        TopicEndpoint.Map(app);
        app.MapOpenApi("/openapi/{documentName}.json").WithMetadata(GatewayPolicies.Read);
        MetricsEndpoint.Map(app);
        app.MapMeshDashboard();
        HealthEndpoints.Map(app, provider.GetRequiredService<IMeshState>, provider.GetRequiredService<GatewayAccess>(), trustsLoopback);
    }

    // Plain request delegates bind, box and serialize nothing, because payloads are only bytes.
    private static void MapRequests(IEndpointRouteBuilder app, Func<ServiceRequests> requests, Func<TypedRequests> calls)
    {
        MapService(app, HttpMethods.Post, "/v1/services/{service}", context => requests().AnswerAsync(context));
        MapService(app, HttpMethods.Post, "/v1/services/{service}/{key}", context => requests().AnswerKeyedAsync(context));
        MapTypedCalls(app, calls);
    }

    private static void MapTypedCalls(IEndpointRouteBuilder app, Func<TypedRequests> calls)
    {
        MapService(app, HttpMethods.Post, "/v1/services/{service}/{key}/{method}", context => calls().PostAsync(context));
        MapService(app, HttpMethods.Get, "/v1/services/{service}/{key}/{method}", context => calls().GetAsync(context));
        app.MapPost(QueryRequests.Path, TopicServiceGuard.Before(QueryRequests.PostAsync)).WithMetadata(GatewayPolicies.Query);
    }

    private static void MapService(IEndpointRouteBuilder app, string method, string path, RequestDelegate answer) =>
        app.MapMethods(path, [method], TopicServiceGuard.Before(answer)).WithMetadata(GatewayPolicies.Invoke);
}
