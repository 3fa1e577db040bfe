using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>Repeats the <see cref="ClusterToolCheck"/>, because an application can start an actor at any time.</summary>
internal sealed class ClusterToolFeature(IServiceProvider services) : INodeFeature
{
    private Action? _check;

    public string Name => "cluster-tools";

    /// <summary>Resolves the services now, because a poll can follow the disposal of the host.</summary>
    public FeatureActor? DescribeActor(FeatureContext context)
    {
        var (check, system) = (services.GetRequiredService<ClusterToolCheck>(), services.GetRequiredService<ActorSystem>());
        _check = () => check.Warn(system);
        services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(_check);
        return null;
    }

    public IEnumerable<Alarm>? PollAlarms()
    {
        _check?.Invoke();
        return null;
    }
}
