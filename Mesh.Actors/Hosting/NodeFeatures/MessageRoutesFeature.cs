using Mesh.Primitives;
using Mesh.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Runs the actors of the application's routes, if it has any.</summary>
internal sealed class MessageRoutesFeature(IServiceProvider services) : INodeFeature
{
    public string Name => RoutesActor.Name;

    public FeatureActor? DescribeActor(FeatureContext context) => services.GetService<MessageRouteSet>() is { } routes && routes.All.Any()
        ? new(Name, _ => ActorProps.Create(() => new RoutesActor(routes)))
        : null;
}
