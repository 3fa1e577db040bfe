using Mesh.Configuration;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Hosting;

/// <summary>Registers what typed services and their callers need.</summary>
internal static class TypedServiceHosting
{
    /// <param name="services">The collection of the host.</param>
    /// <param name="classes">The services that this node offers.</param>
    /// <param name="options">The node's name, deadlines and sizes, and how JSON has the types of contracts.</param>
    internal static void AddTypedServices(this IServiceCollection services, IReadOnlyList<ServiceClass> classes, MeshOptions options)
    {
        var (limits, json) = (options.Requests, options.Json);
        services.AddSingleton(provider => new TypedClient(
            provider.GetRequiredService<MeshClient>(), limits.DefaultDeadline, provider.GetRequiredService<TimeProvider>(), json)
        {
            Listeners = provider.GetRequiredService<Listeners>(),
            TransientEvents = provider.GetRequiredService<TransientPublisher>(),
            SendQuery = provider.GetRequiredService<QueryDispatcher>().SendAsync,
            SendMessages = provider.GetRequiredService<InboxSender>().SendAsync,
            Pipeline = provider.GetRequiredService<CallPipeline>(),
        });
        services.AddSingleton(provider => new QueryDispatcher(
            provider.GetRequiredService<MeshClient>(), provider.GetRequiredService<MeshRuntime>().Node.RequestClock, limits.MaxPayloadBytes));
        services.AddSingleton(new ServiceRegistrations(services));
        services.AddRequestServices(classes, options);
        services.AddSingleton(provider => new TypedServiceSet(classes.Select(service => new TypedService(
            service,
            new ServiceInstances(service, provider, provider.GetRequiredService<TypedClient>(), provider.GetRequiredService<TimeProvider>())
            {
                Log = provider.GetRequiredService<MeshRuntime>().Node.Log,
            },
            limits.MaxPayloadBytes,
            provider.GetRequiredService<TimeProvider>(),
            options.Node.Name,
            provider.GetRequiredService<MeshRuntime>().Node.RequestClock)
        {
            Warnings = provider.GetRequiredService<CallWarnings>(),
        }), json));
        services.AddSingleton(provider => new CallWarnings(provider.GetRequiredService<MeshRuntime>().Node));
        services.AddSingleton(provider => new EventTypeCheck(
            classes.Select(service => service.Contract), json, provider.GetRequiredService<MeshRuntime>().Node.Log));
        services.AddSingleton(provider =>
        {
            var runtime = provider.GetRequiredService<MeshRuntime>();
            return new VersionWatch(
                provider.GetRequiredService<NodeStore>(), runtime.Node, provider.GetRequiredService<CallWarnings>(), () => runtime.State.View);
        });
    }

    /// <summary>Lets the dependencies of a service resolve what belongs to its request.</summary>
    private static void AddRequestServices(this IServiceCollection services, IReadOnlyList<ServiceClass> classes, MeshOptions options)
    {
        services.AddScoped<RequestScope>();
        services.AddScoped(provider => (MeshKey)provider.GetRequiredService<RequestScope>().Resolve(typeof(MeshKey)));

        // Transient, because singletons take IMesh too, and scope validation forbids them a scoped service.
        services.AddSingleton<MeshResolver>();
        services.AddTransient(provider => provider.GetRequiredService<MeshResolver>().Resolve(provider));

        var states = options.Services.Select(DurableServices.StateOf).OfType<Type>().Select(state => typeof(IState<>).MakeGenericType(state));
        Type[] perContract = [typeof(IReminders<>), typeof(ITimers<>), typeof(MeshRef<>)];
        var ofContracts = classes.SelectMany(service => perContract.Select(type => type.MakeGenericType(service.Contract.Type)));
        var locals = classes.SelectMany(service => service.RequestTypes.Where(type => RequestParameter.IsLocal(type) || CollectionParameter.IsCollection(type)));
        foreach (var type in states.Concat(ofContracts).Concat(locals).Concat([typeof(IMessages), typeof(IEvents), typeof(IKeyActivation)]))
        {
            services.TryAddScoped(type, provider => ResolveRequestType(provider, type)!);
        }
    }

    /// <summary>Returns null for a class that takes the type optionally, where the scope's request has no such object.</summary>
    private static object? ResolveRequestType(IServiceProvider provider, Type type)
    {
        var scope = provider.GetRequiredService<RequestScope>();
        if (scope.Request?.Declares(type) != true && provider.GetRequiredService<ServiceRegistrations>().IsTakenOptionally(type))
        {
            return null;
        }

        return scope.Resolve(type);
    }

    /// <summary>Chooses the request's <see cref="IMesh"/> in the scope of a request, and the node's everywhere else.</summary>
    /// <param name="root">The root provider, which is what the container gives to a singleton.</param>
    /// <param name="client">The node's client.</param>
    private sealed class MeshResolver(IServiceProvider root, TypedClient client)
    {
        public IMesh Resolve(IServiceProvider provider) => ReferenceEquals(provider, root)
            ? client
            : (IMesh?)provider.GetRequiredService<RequestScope>().Request?.Find(typeof(IMesh)) ?? client;
    }
}
