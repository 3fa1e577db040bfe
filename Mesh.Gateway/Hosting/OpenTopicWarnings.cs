using Mesh.Broadcasting;
using Mesh.Gateway.Documentation;
using Mesh.Gateway.Events;
using Mesh.Gateway.Http;
using Mesh.Invoking;

namespace Mesh.Gateway.Hosting;

/// <summary>Warns at startup about the topics to which every user of <c>MapMeshServices</c> can listen.</summary>
internal static class OpenTopicWarnings
{
    /// <param name="host">The application's services.</param>
    /// <param name="prefix">The endpoint's path.</param>
    /// <param name="exposed">The topics that the application has listed; null if it has no list.</param>
    internal static void Log(IServiceProvider host, string prefix, ExposedTopics? exposed)
    {
        var log = host.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh.Gateway");
        if (exposed is not null)
        {
            return;
        }

        // A node without services is a gateway to other nodes, whose topics it cannot know.
        var services = host.GetRequiredService<TypedServiceSet>();
        var hasTransientTopics = host.GetRequiredService<TransientTopics>().InCluster.Count > 0;
        if (services.All.Any() && !services.All.Any(service => service.Class.UsesEvents) && !hasTransientTopics)
        {
            return;
        }

        var open = KnownTopics.Of(services)
            .Where(topic => !AttributePolicy.IsRequired(EventTypeCatalog.Attributes.GetValueOrDefault(topic.Name, [])))
            .Select(topic => $"'{topic.Name}'");
        log.TopicsOpen(prefix, string.Join(", ", open.Append("every topic whose event type has no [Authorize]")));
    }
}
