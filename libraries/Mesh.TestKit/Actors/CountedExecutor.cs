using Akka.Configuration;
using Akka.Dispatch;

namespace Mesh.TestKit.Actors;

/// <summary>Runs a node's actors on the thread pool, counts what is queued or runs, and runs nothing once the node was killed.</summary>
internal sealed class CountedExecutor(string id, NodeParts node) : ExecutorService(id)
{
    public override void Execute(IRunnable run) => node.Run(new Item(run));

    public override void Shutdown()
    {
    }

    private sealed class Item(IRunnable run) : IThreadPoolWorkItem
    {
        public void Execute() => run.Run();
    }
}

/// <summary>Creates the executor; named in <see cref="NodeParts.Hocon"/>.</summary>
internal sealed class CountedExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id) =>
        new CountedExecutor(id, NodeParts.Of(Prerequisites.Settings.Config.GetConfig("akka")));
}
