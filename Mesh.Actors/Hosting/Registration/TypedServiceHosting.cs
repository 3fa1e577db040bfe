using Mesh.Administration;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Hosting;

/// <summary>Registers what typed services and their callers need.</summary>
internal static class TypedServiceHosting
{
    /// <param name="services">The host's service collection.</param>
    /// <param name="classes">The services that this node offers.</param>
    /// <param name="options">The node's name, deadlines and sizes, and the JSON options for the types of contracts.</param>
    /// <param name="features">The features that services can use.</param>
    internal static void AddTypedServices(
        this IServiceCollection services, IReadOnlyList<ServiceClass> classes, MeshOptions options, KeyFeatures features)
    {
        var (limits, json) = (options.Requests, options.Json);
        services.AddSingleton(provider => new TypedClient(
            provider.GetRequiredService<MeshClient>(), limits.DefaultDeadline, provider.GetRequiredService<TimeProvider>(), json)
        {
            Topics = ActivatorUtilities.CreateInstance<TopicClient>(provider, json),
            SendQuery = provider.GetRequiredService<QueryDispatcher>().SendAsync,
            SendMessages = provider.GetRequiredService<InboxSender>().SendAsync,
            ReadJob = (service, id, context, token) => provider.GetRequiredService<JobLookup>().FindAsync(service, id, context, token),
            EndJob = (service, id, context, token) => provider.GetRequiredService<JobLookup>().CancelAsync(service, id, context, token),
            Pipeline = provider.GetRequiredService<CallPipeline>(),
        });
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<JobLookup>(provider, classes));
        services.AddSingleton(provider => new QueryDispatcher(
            provider.GetRequiredService<MeshClient>(), provider.GetRequiredService<MeshRuntime>().Node.RequestClock, limits.MaxPayloadBytes));
        services.AddSingleton<OperatorQueries>();
        services.AddSingleton(new ServiceRegistrations(services));
        services.AddSingleton(features);
        services.AddRequestServices(classes, options, features);
        services.AddSingleton(provider =>
            new TypedServiceSet(classes.Select(service => CreateService(service, provider, limits.MaxPayloadBytes)), json));
        services.AddSingleton(provider => new CallWarnings(provider.GetRequiredService<MeshRuntime>().Node));
        services.AddSingleton(_ => new EventTypeCheck(classes.Select(service => service.Contract)));
        services.AddSingleton(provider =>
        {
            var runtime = provider.GetRequiredService<MeshRuntime>();
            var connection = provider.GetRequiredService<StoreConnection>();
            var subscribers = provider.GetRequiredService<SubscriberDirectory>();
            var entryKeys = provider.GetRequiredService<EntryKeyCheck>();
            var calls = provider.GetRequiredService<CallWarnings>();
            var abandonedData = new AbandonedData(connection, subscribers, runtime.Node, () => runtime.State.View);
            return new VersionWatch(connection, abandonedData, runtime.Node, ReviewWarnings, () => runtime.State.View);

            void ReviewWarnings()
            {
                calls.Review();
                entryKeys.Review();
            }
        });
    }

    private static TypedService CreateService(ServiceClass service, IServiceProvider provider, int maxReplyBytes)
    {
        var node = provider.GetRequiredService<MeshRuntime>().Node;
        var client = provider.GetRequiredService<TypedClient>();
        var clock = provider.GetRequiredService<TimeProvider>();
        var check = new CallCheck(service, client.ContextTypes, provider.GetRequiredService<CallWarnings>(), node.Name);
        return new(service, new(service, provider, client, clock, node.Log), check, maxReplyBytes, clock, node);
    }

    /// <summary>Registers the request's objects, so that the dependencies of a service can resolve them.</summary>
    private static void AddRequestServices(
        this IServiceCollection services, IReadOnlyList<ServiceClass> classes, MeshOptions options, KeyFeatures features)
    {
        services.AddScoped<RequestScope>();
        services.AddScoped<DataSourceSession>();
        services.AddScoped(provider => (MeshKey)provider.GetRequiredService<RequestScope>().Resolve(typeof(MeshKey)));

        // Transient, because singletons take IMesh too, and scope validation forbids them a scoped service.
        services.AddSingleton<OpenTransactions>();
        services.AddSingleton<MeshResolver>();
        services.AddTransient(provider => provider.GetRequiredService<MeshResolver>().Resolve(provider));

        // Types that a service does not declare are registered too, so that a dependency which asks for one gets an error with a remedy.
        var states = options.Services.Select(DurableServices.FindStateType).OfType<Type>()
            .Select(state => typeof(IState<>).MakeGenericType(state));
        var declared = classes.SelectMany(service => service.RequestTypes);
        var closed = features.Bindings.Select(binding => binding.Type).Where(type => !type.IsGenericTypeDefinition);
        var contractTypes = features.Bindings
            .Where(binding => binding.NamesOwnContract)
            .SelectMany(binding => classes.Select(service => binding.Type.MakeGenericType(service.Contract.Type)));
        foreach (var type in states.Concat(declared).Concat(closed).Concat(contractTypes))
        {
            services.TryAddScoped(type, provider => ResolveRequestType(provider, type)!);
        }
    }

    /// <summary>
    /// Resolves an object of the scope's request. Returns null if the request has no such object, and a class takes the type optionally.
    /// </summary>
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
    /// <param name="transactions">Learns the scope of the calling code.</param>
    private sealed class MeshResolver(IServiceProvider root, TypedClient client, OpenTransactions transactions)
    {
        public IMesh Resolve(IServiceProvider provider)
        {
            transactions.OnResolved(provider);
            return ReferenceEquals(provider, root)
                ? client
                : (IMesh?)provider.GetRequiredService<RequestScope>().Request?.Find(typeof(IMesh)) ?? client;
        }
    }
}
