using System.Reflection;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Services;

/// <summary>Creates a key's actor, with constructor parameters from the service provider.</summary>
internal sealed class KeyedActorProducer(IServiceProvider provider, Type type) : IIndirectActorProducer
{
    public Type ActorType => type;

    public ActorBase Produce() => (ActorBase)ActivatorUtilities.CreateInstance(provider, type);

    /// <summary>The exception that the constructor threw, without Akka's wrappers.</summary>
    public static Exception CauseOf(Exception fault) =>
        fault is ActorInitializationException or TypeLoadException or TargetInvocationException && fault.InnerException is { } cause
            ? CauseOf(cause)
            : fault;

    public void Release(ActorBase actor)
    {
    }
}
