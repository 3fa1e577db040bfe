using System.Runtime.CompilerServices;
using Akka.Actor;
using Mesh.Keys;
using Mesh.Services;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Resolves a keyed actor that the application has registered from the container, in a scope that ends with the actor.</summary>
/// <param name="provider">The root provider.</param>
/// <param name="registrations">Decides whether the registration can be used.</param>
/// <param name="stateType">The actor's <see cref="ActorState{T}"/>; null if it has no state.</param>
/// <param name="fallback">Creates the actor if the registration can't be used.</param>
internal sealed class RegisteredActorProducer(
    IServiceProvider provider, ServiceRegistrations registrations, Type? stateType, IIndirectActorProducer fallback) : IIndirectActorProducer
{
    private readonly ConditionalWeakTable<ActorBase, IServiceScope> _scopes = [];
    private readonly ILogger _log = provider.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh");

    public Type ActorType => fallback.ActorType;

    public ActorBase Produce()
    {
        if (!registrations.ResolvesActor(ActorType))
        {
            return fallback.Produce();
        }

        var scope = provider.CreateScope();
        try
        {
            var state = stateType is null ? null : (IActorState)Activator.CreateInstance(stateType)!;
            scope.ServiceProvider.GetRequiredService<RequestScope>().Request = new ActorServices(state);
            var actor = (KeyedActor)scope.ServiceProvider.GetRequiredService(ActorType);
            actor.State = state;
            _scopes.Add(actor, scope);
            return actor;
        }
        catch
        {
            _ = DisposeAsync(scope);
            throw;
        }
    }

    public void Release(ActorBase actor)
    {
        if (_scopes.Remove(actor, out var scope))
        {
            _ = DisposeAsync(scope);
        }
    }

    private async Task DisposeAsync(IServiceScope scope)
    {
        try
        {
            await new AsyncServiceScope(scope).DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception exception) // the application's Dispose methods may throw anything
        {
            _log.ActorScopeNotDisposed(exception, TypeNames.Of(ActorType));
        }
    }

    private sealed class ActorServices(IActorState? state) : IRequestServices
    {
        public bool Declares(Type type) => type.IsInstanceOfType(state);

        public object? Find(Type type) => Declares(type) ? state : null;
    }
}
