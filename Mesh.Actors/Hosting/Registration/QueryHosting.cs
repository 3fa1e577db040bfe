using Mesh.Configuration;
using Mesh.Keys;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Starts the queries and the index builders of a node.</summary>
internal static class QueryHosting
{
    /// <summary>Call this when the store is open, and before the node receives requests.</summary>
    /// <exception cref="MeshConfigurationException">A service needs tables that the store does not have.</exception>
    public static void StartQueries(this MeshRuntime runtime, IServiceProvider provider, CancellationToken stopping)
    {
        var typed = provider.GetRequiredService<TypedServiceSet>();
        var handlers = new List<QueryHandler>();
        foreach (var service in runtime.Options.Services.Where(service => service.Type is not null && service.Type != typeof(TopicService)))
        {
            var serviceClass = typed.Find(service.Name)?.Class;
            var queries = CreateQueries(runtime, service, serviceClass, provider);
            queries?.Builder.Start(stopping);
            object[] attributes =
            [
                .. serviceClass?.Contract.Type.GetCustomAttributes(inherit: false) ?? [],
                .. ServiceClass.GetUserClass(service.Type!).GetCustomAttributes(inherit: true),
                .. serviceClass?.Restrictions ?? [],
            ];
            var pipeline = provider.GetRequiredService<CallPipeline>();
            handlers.Add(new(service.Name, queries, [.. attributes], pipeline, runtime.Node, runtime.Options.Json));
        }

        var dispatcher = provider.GetRequiredService<QueryDispatcher>();
        dispatcher.Start(handlers);
        runtime.Services.TryAcceptSystemRequest = dispatcher.TryAccept;
    }

    private static ServiceQueries? CreateQueries(
        MeshRuntime runtime, ServiceDefinition service, ServiceClass? serviceClass, IServiceProvider provider)
    {
        if (DurableServices.FindStateType(service) is not { } state)
        {
            return null;
        }

        var indexes = StateIndexes.Get(state, runtime.Options.Json);
        if (!service.IsDurable)
        {
            if (!indexes.Members.IsEmpty)
            {
                runtime.Node.Log.SettingHasNoEffect($"[Indexed] in {TypeNames.Of(state)}", $"the state of '{service.Name}' is kept in memory");
            }

            return null;
        }

        var store = provider.GetRequiredService<StoreConnection>().Store;
        if (store.CollectionTablesError is { } error && (!indexes.Members.IsEmpty || serviceClass is { HasCollections: true }))
        {
            throw new MeshConfigurationException([$"The service '{service.Name}' uses IStateMap or [Indexed], but {error}."]);
        }

        return provider.GetRequiredService<ServiceQueriesFactory>().Create(service.Name, state);
    }
}
