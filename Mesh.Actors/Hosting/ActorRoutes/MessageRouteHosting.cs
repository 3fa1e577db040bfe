using System.Text.Json;
using Akka.Actor;
using Akka.Hosting;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Routing;
using Mesh.Services;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Mesh.Hosting;

/// <summary>Checks, registers and starts the routes of a node.</summary>
internal static class MessageRouteHosting
{
    public static IEnumerable<string> Validate(IReadOnlyList<RouteDefinition> routes, JsonSerializerOptions json)
    {
        var contracts = routes.Select(route => ServiceContract.Of(route.Contract, json)).ToList();
        var repeated = contracts.Select(read => read.Contract?.Name).OfType<string>().CountBy(name => name).Where(service => service.Value > 1);
        return contracts.SelectMany(read => read.Faults).Concat(repeated.Select(service =>
            $"The service '{service.Key}' has {service.Value} routes. List all its messages in one AddRoute."));
    }

    public static void AddMessageRoutes(this IServiceCollection services, IReadOnlyList<RouteDefinition> routes, JsonSerializerOptions json)
    {
        services.AddSingleton(provider => provider.GetRequiredService<MeshRuntime>().OrderedCalls);
        services.AddSingleton<IBackgroundWork>(provider => provider.GetRequiredService<OrderedCalls>());
        services.AddSingleton(provider => new MessageRouteSet(() => routes.Select(route => Create(route, json, provider))));
        services.AddSingleton<RouteShutdown>();
        if (routes.Count > 0) // storing the last messages can take as long as the drain
        {
            services.AddSingleton<IPostConfigureOptions<HostOptions>>(provider =>
            {
                var drain = provider.GetRequiredService<DrainOptions>();
                return new ShutdownTimeoutSetup(drain with { Timeout = 2 * drain.Timeout });
            });
        }
    }

    /// <summary>Waits for the actors of the routes, and adds them to Akka.Hosting's registry.</summary>
    public static async Task RegisterAsync(MessageRouteSet routes, IActorRegistry registry)
    {
        if (routes.All.Any())
        {
            foreach (var (key, actor) in await routes.Actors.Task.ConfigureAwait(false))
            {
                registry.TryRegister(key, actor);
            }
        }
    }

    private static MessageRoute Create(RouteDefinition route, JsonSerializerOptions json, IServiceProvider provider)
    {
        var runtime = provider.GetRequiredService<MeshRuntime>();
        var queues = runtime.OrderedCalls.GetQueues(ServiceContract.Of(route.Contract, json).Contract!.Name);
        var sender = new RouteSender(provider.GetRequiredService<TypedClient>(), queues, runtime.Router, runtime.Node)
        {
            IsStopping = () => runtime.Lifecycle.ShutdownReason is not null,
        };
        var (connection, notices) = (provider.GetRequiredService<StoreConnection>(), provider.GetRequiredService<MailNotices>());
        new RouteStartup(queues, connection, notices, runtime.Router.Start, runtime.Node).Begin();
        return new(route, queues, sender, runtime.Node, provider.GetRequiredService<ActorSystem>());
    }
}
