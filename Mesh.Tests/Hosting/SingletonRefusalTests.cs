using System.Reflection;
using Akka.Actor;
using Akka.Event;
using Mesh.Hosting;

namespace Mesh.Tests.Hosting;

public sealed class SingletonRefusalTests
{
    [Fact]
    public void AddTo_WhileAkkaListsThePluginsOfAnActor_DoesNotFailThatActor()
    {
        var resolver = new ActorProducerPipelineResolver(() => NoLogger.Instance);
        var refusal = new SingletonRefusal((_, _) => { });
        resolver.Register(new Interruption(() => refusal.AddTo(resolver)));

        resolver.GetType().GetMethod("ResolvePipeline", BindingFlags.Instance | BindingFlags.NonPublic)!.Invoke(resolver, [typeof(UntypedActor)]);

        Assert.True(resolver.IsRegistered(refusal));
    }

    private sealed class Interruption(Action action) : ActorProducerPluginBase
    {
        public override bool CanBeAppliedTo(Type actorType)
        {
            action();
            return false;
        }
    }
}
