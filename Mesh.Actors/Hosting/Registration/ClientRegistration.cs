using Mesh.Administration;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Registers the <see cref="IMesh"/> of a node, which joins calls, events, queries, messages and jobs.</summary>
internal static class ClientRegistration
{
    public static void AddTypedClient(this IServiceCollection services, MeshOptions options)
    {
        services.AddSingleton(provider => new TypedClient(
            provider.GetRequiredService<MeshClient>(), options.Requests.DefaultDeadline, provider.GetRequiredService<TimeProvider>(), options.Json)
        {
            Topics = ActivatorUtilities.CreateInstance<TopicClient>(provider, options.Json),
            SendQuery = provider.GetRequiredService<QueryDispatcher>().SendAsync,
            SendMessages = provider.GetRequiredService<InboxSender>().SendAsync,
            ReadJob = (service, id, context, token) => provider.GetRequiredService<JobLookup>().FindAsync(service, id, context, token),
            EndJob = (service, id, context, token) => provider.GetRequiredService<JobLookup>().CancelAsync(service, id, context, token),
            Pipeline = provider.GetRequiredService<CallPipeline>(),
        });

        // Transient, because singletons take IMesh too, and scope validation forbids them a scoped service.
        services.AddSingleton<MeshResolver>();
        services.AddTransient(provider => provider.GetRequiredService<MeshResolver>().Resolve(provider));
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
