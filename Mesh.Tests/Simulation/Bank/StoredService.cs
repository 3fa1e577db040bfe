using System.Collections.Immutable;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Services;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Simulation.Bank;

/// <summary>A service of simulated nodes whose state is in their store.</summary>
/// <param name="Name">The service's name.</param>
/// <param name="Host">The class that hosts the service.</param>
/// <param name="Create">Creates the handler of a key.</param>
internal sealed record StoredService(string Name, Type Host, Func<TestKeys, Activation, ServedKey, IKeyHandler> Create)
{
    /// <summary>The service that runs topics.</summary>
    public static StoredService Topics { get; } = new(
        TopicKey.Service,
        typeof(TopicService),
        (store, key, served) => store.Handlers.CreateTopic(isDurable: true, key, served));

    /// <summary>
    /// The typed service, if any. Its clock is the system's, which only streams and calls to other services would use. The service has
    /// neither.
    /// </summary>
    public TypedService? Typed { get; private init; }

    /// <summary>The roles that a node with this service announces.</summary>
    public ImmutableArray<string> Roles =>
    [
        NodeRoles.DurablePrefix + Name,
        NodeRoles.MailPrefix + Name,
        .. Typed is null ? [] : Subscription.FromContract(Typed.Contract).Select(subscription => subscription.ToRole()),
    ];

    public static StoredService Of<TContract, TService, TState>()
        where TState : class, new()
    {
        var service = ServiceClass.Read(BuiltInFeatures.All, typeof(TContract), typeof(TService)).Class!;
        var provider = new ServiceCollection().AddCallServices().BuildServiceProvider();
        var typed = TestServices.Create(service, provider, BankNode.MaxPayloadBytes, TimeProvider.System);
        return new(
            service.Contract.Name, service.HostType, (store, key, served) => store.Handlers.Create<TState>(typed, true, key, served))
        {
            Typed = typed,
        };
    }
}
