using Akka.Cluster;
using Mesh.Administration;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Keeps a node that has just joined from publishing to a mediator that knows no subscriber of the other nodes.</summary>
internal sealed class SubscriberWaitFeature(ManagedNode node, IServiceProvider services) : INodeFeature, IDrainParticipant
{
    public string Name => "subscribers";

    private TellGate Gate => services.GetRequiredService<TellGate>();

    public FeatureActor? DescribeActor(FeatureContext context)
    {
        var gate = Gate;
        if (!gate.IsUsed)
        {
            return null;
        }

        node.Drain.Add(this);
        return new(Name, _ => ActorProps.Create(() => new SubscriberWaitActor(gate, node.Context.Log)));
    }

    /// <summary>The wait must end before the node leaves, because mediators do not gossip with a member that is leaving.</summary>
    public async Task DrainAsync(TimeSpan timeLeft, CancellationToken cancellationToken)
    {
        if (node.State.View.Self is { Status: not MemberStatus.Joining })
        {
            await Gate.Opened.WaitAsync(timeLeft, node.Context.Clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public Task FlushAsync() => Task.Run(Gate.Open);
}
