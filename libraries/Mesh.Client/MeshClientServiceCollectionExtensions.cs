using System.Reflection;
using Mesh.Client;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Http;
using Microsoft.Extensions.Logging;

namespace Mesh;

/// <summary>Provides extension methods that add a Mesh client to an application.</summary>
public static class MeshClientServiceCollectionExtensions
{
    private const string HttpClientName = "Mesh.Client";

    /// <summary>Registers an <see cref="IMesh"/> that calls a cluster through its HTTP gateways. The client opens no port.</summary>
    /// <remarks>
    /// <para>
    /// You can add handlers and service discovery, or set your own primary handler. The client removes a resilience handler that comes
    /// from <c>ConfigureHttpClientDefaults</c>. If another handler repeats a request, the gateway runs it again only if that is safe.
    /// </para>
    /// <para>
    /// In your own primary handler, the client turns redirects and cookies off, and sets a connect timeout of 3 seconds if there is
    /// none. A <c>CookieContainer</c> that already has a cookie stays in use, and all callers share it.
    /// </para>
    /// <para>
    /// In a test with <c>WebApplicationFactory</c>, send the client's requests to the test server with
    /// <c>.ConfigurePrimaryHttpMessageHandler(factory.Server.CreateHandler)</c>.
    /// </para>
    /// </remarks>
    /// <param name="services">The application's services.</param>
    /// <param name="configure">Sets the gateways, the token and other options.</param>
    /// <returns>The builder of the client's <see cref="HttpClient"/>, for handlers and service discovery.</returns>
    /// <exception cref="ArgumentException">No gateway is configured.</exception>
    /// <exception cref="InvalidOperationException">The application already has an <see cref="IMesh"/>.</exception>
    public static IHttpClientBuilder AddMeshClient(this IServiceCollection services, Action<MeshClientBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.Any(service => service.ServiceType == typeof(IMesh) && !service.IsKeyedService))
        {
            throw new InvalidOperationException(
                "Cannot add a Mesh client, because the application already has an IMesh. To call another cluster, use AddKeyedMeshClient.");
        }

        var builder = Configure(configure);
        services.AddSingleton<IMesh>(provider => Create(provider, services, builder, HttpClientName));
        return AddHttpClient(services, HttpClientName);
    }

    /// <summary>Registers a client as a keyed service, for an application that calls several clusters or is itself a node.</summary>
    /// <param name="services">The application's services.</param>
    /// <param name="name">The service key. Inject the client with <c>[FromKeyedServices(name)] IMesh</c>.</param>
    /// <param name="configure">Sets the gateways, the token and other options.</param>
    /// <returns>The builder of the client's <see cref="HttpClient"/>, for handlers and service discovery.</returns>
    /// <exception cref="ArgumentException">No gateway is configured.</exception>
    public static IHttpClientBuilder AddKeyedMeshClient(this IServiceCollection services, string name, Action<MeshClientBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        var builder = Configure(configure);
        services.AddKeyedSingleton<IMesh>(name, (provider, _) => Create(provider, services, builder, $"{HttpClientName}.{name}"));
        return AddHttpClient(services, $"{HttpClientName}.{name}");
    }

    private static MeshClientBuilder Configure(Action<MeshClientBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        var builder = new MeshClientBuilder();
        configure(builder);
        return builder.Gateways.IsEmpty
            ? throw new ArgumentException("The Mesh client has no gateway. Call UseGateways with at least one URL.", nameof(configure))
            : builder;
    }

    /// <summary>The default loggers would write four lines for each call.</summary>
    private static IHttpClientBuilder AddHttpClient(IServiceCollection services, string name)
    {
        // The factory applies ConfigureHttpClientDefaults first, then this client's settings in their order, and PostConfigure last.
        services.PostConfigure<HttpClientFactoryOptions>(name, options => options.HttpMessageHandlerBuilderActions.Add(HandlerSafeguards.Apply));
        return services
            .AddHttpClient(name, client => client.Timeout = Timeout.InfiniteTimeSpan)
            .RemoveAllLoggers()
            .ConfigureAdditionalHttpMessageHandlers((inherited, _) => HandlerSafeguards.RemoveResilienceHandlers(inherited));
    }

    private static void ThrowIfKeepsScopedService(Type filter, IServiceCollection services)
    {
        var needed = filter.GetConstructors().SelectMany(constructor => constructor.GetParameters())
            .Where(parameter => IsScoped(parameter.ParameterType, parameter.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key));
        if ((IsScoped(filter, key: null) ? filter : needed.FirstOrDefault()?.ParameterType) is { } scoped)
        {
            throw new InvalidOperationException(
                $"Cannot create the Mesh client: one instance of the filter {TypeNames.Of(filter)} handles all calls, but "
                + $"{TypeNames.Of(scoped)} is scoped. In a filter, resolve scoped services from MeshCall.Services.");
        }

        bool IsScoped(Type type, object? key)
        {
            var isList = type.IsConstructedGenericType && type.GetGenericTypeDefinition() == typeof(IEnumerable<>);
            var suppliers = isList && !Find(type, key).Any() ? Find(type.GenericTypeArguments[0], key) : Find(type, key).TakeLast(1);
            return suppliers.Any(service => service.Lifetime == ServiceLifetime.Scoped);
        }

        IEnumerable<ServiceDescriptor> Find(Type type, object? key) =>
            services.Where(service => service.ServiceType == type && Equals(service.ServiceKey, key));
    }

    private static HttpMesh Create(IServiceProvider provider, IServiceCollection services, MeshClientBuilder builder, string httpClientName)
    {
        foreach (var filter in builder.Filters)
        {
            ThrowIfKeepsScopedService(filter, services);
        }

        var log = provider.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh.Client");
        var factory = provider.GetRequiredService<IHttpClientFactory>();
        var clock = provider.GetService<TimeProvider>() ?? TimeProvider.System;
        var connection = new GatewayConnection(
            () => factory.CreateClient(httpClientName),
            builder.GetToken is { } getToken ? cancellationToken => getToken(provider, cancellationToken) : null,
            new GatewayList(builder.Gateways, clock),
            clock,
            log);
        return new(connection, ContractJson.With(builder.JsonConfiguration), builder.Timeout, CreateFilters);

        FilterChain? CreateFilters() => builder.Filters.Count == 0 ? null : new([.. builder.Filters.Select(CreateFilter)], CreateScope);

        IMeshFilter CreateFilter(Type type) => (IMeshFilter)ActivatorUtilities.GetServiceOrCreateInstance(provider, type);

        (IServiceProvider, IAsyncDisposable) CreateScope()
        {
            var scope = provider.CreateAsyncScope();
            return (scope.ServiceProvider, scope);
        }
    }
}
