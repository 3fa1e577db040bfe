using Akka.Actor;

namespace Mesh.Coexistence.Tests.Routes;

/// <summary>Throws in <c>Tell</c>, like a consistent-hash router whose mapping does not know the message.</summary>
internal sealed class BrokenRef : MinimalActorRef
{
    public override ActorPath Path { get; } = new RootActorPath(new("akka", "test")) / "broken";

    public override IActorRefProvider Provider => throw new NotSupportedException();

    protected override void TellInternal(object message, IActorRef sender) => throw new InvalidCastException("The message has no hash key.");
}
