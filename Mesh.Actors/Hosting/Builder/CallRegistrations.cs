using System.Text.Json;
using Mesh.Keys;
using Mesh.TypedServices;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>The context types, the filters and the authorization options that an application has added.</summary>
internal sealed class CallRegistrations
{
    public ContextRegistrations Contexts { get; } = new();

    public List<Func<IServiceProvider, IMeshFilter>> Incoming { get; } = [];

    public List<Func<IServiceProvider, IMeshFilter>> Outgoing { get; } = [];

    public MeshAuthorizationOptions Authorization { get; } = new();

    /// <summary>Returns a factory for a filter that the container has registered, or that Mesh creates itself.</summary>
    public static Func<IServiceProvider, IMeshFilter> CreateFactory<TFilter>()
        where TFilter : class, IMeshFilter => provider => CreateFilter<TFilter>(provider, "MeshCall.Services", "MeshCall.Key");

    /// <summary>Creates the one instance of a filter.</summary>
    /// <param name="provider">The root container.</param>
    /// <param name="scope">The member that gives this kind of filter its scoped services, for errors.</param>
    /// <param name="key">The member that gives it the key.</param>
    /// <exception cref="InvalidOperationException">The filter would keep a scoped service.</exception>
    public static TFilter CreateFilter<TFilter>(IServiceProvider provider, string scope, string key)
        where TFilter : class
    {
        var remedy = $"In a filter, resolve scoped services from {scope}, and read the key from {key}.";
        SharedScopeCheck.Run(typeof(TFilter), remedy, provider);
        return ActivatorUtilities.GetServiceOrCreateInstance<TFilter>(provider);
    }

    public void AddTo(IServiceCollection services, JsonSerializerOptions json)
    {
        var types = Contexts.AddTo(services, json);
        services.AddSingleton(Authorization);
        services.AddSingleton(provider => new CallPipeline(
            types,
            () => CreateChain(Incoming, provider, json),
            () => CreateChain(Outgoing, provider, json),
            () => CreateChain([CreateFactory<AuthorizationFilter>()], provider, json)!));

        // A web application adds the authorization middleware by itself, which needs more services. Those need routing.
        _ = services.Any(service => service.ServiceType == typeof(IWebHostEnvironment))
            ? services.AddRoutingCore().AddAuthorization()
            : services.AddAuthorizationCore();
    }

    private static FilterChain? CreateChain(
        List<Func<IServiceProvider, IMeshFilter>> factories, IServiceProvider provider, JsonSerializerOptions json)
    {
        return factories.Count == 0 ? null : new([.. factories.Select(create => create(provider))], CreateScope) { Json = json };

        (IServiceProvider, IAsyncDisposable) CreateScope()
        {
            var scope = provider.CreateAsyncScope();
            return (scope.ServiceProvider, scope);
        }
    }
}
