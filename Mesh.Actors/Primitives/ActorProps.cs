using Akka.Actor;

namespace Mesh.Primitives;

/// <summary>Creates the <see cref="Props"/> of a local actor from a delegate.</summary>
/// <remarks>Akka's <c>Props.Create</c> takes an expression, and compiles its arguments at each call, which slows down a start.</remarks>
internal static class ActorProps
{
    /// <summary>Returns props that call <paramref name="create"/> on the new actor's thread, at its start and at each restart.</summary>
    public static Props Create<TActor>(Func<TActor> create)
        where TActor : ActorBase => Props.CreateBy(new Producer(typeof(TActor), create));

    private sealed class Producer(Type type, Func<ActorBase> create) : IIndirectActorProducer
    {
        public Type ActorType => type;

        public ActorBase Produce() => create();

        public void Release(ActorBase actor)
        {
        }
    }
}
