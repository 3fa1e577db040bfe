using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Hosting;
using Mesh.Faults.Records;

namespace Mesh.Faults.Services;

/// <summary>A Cluster Singleton that appends the time to its node's file when it starts, while it runs, and when it stops.</summary>
internal sealed class SingletonActor(string path) : UntypedActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Record();
        Timers.StartPeriodicTimer("record", "record", Interval);
    }

    protected override void OnReceive(object message) => Record();

    protected override void PostStop() => Record();

    private void Record() => File.AppendAllText(path, $"{Monotonic.Now}\n");
}

/// <summary>Gives a node the <see cref="SingletonActor"/>.</summary>
internal static class SingletonHosting
{
    /// <summary>The variable with the path of the node's file. Without it, a node has no singleton.</summary>
    internal const string Variable = "FAULTS_SINGLETON";

    internal static void AddTo(MeshBuilder mesh)
    {
        if (Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } file)
        {
            mesh.ConfigureAkka(akka => akka.WithActors((system, _) => system.ActorOf(
                ClusterSingletonManager.Props(
                    Props.Create(() => new SingletonActor(file)), PoisonPill.Instance, ClusterSingletonManagerSettings.Create(system)),
                "singleton")));
        }
    }
}
