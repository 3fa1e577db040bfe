using Mesh.Capabilities;
using Mesh.Primitives;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Keeps a node that has just joined from publishing to a mediator that knows no subscriber of the other nodes.</summary>
internal sealed class SubscriberWaitFeature(NodeContext node, IServiceProvider services) : INodeFeature
{
    public string Name => "subscribers";

    public FeatureActor? DescribeActor(FeatureContext context)
    {
        var gate = services.GetRequiredService<TellGate>();
        return gate.IsUsed ? new(Name, _ => ActorProps.Create(() => new SubscriberWaitActor(gate, node.Log))) : null;
    }
}
