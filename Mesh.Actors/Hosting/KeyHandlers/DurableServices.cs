using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Workflows;

namespace Mesh.Hosting;

/// <summary>Lets services keep their state in a store.</summary>
internal static class DurableServices
{
    /// <summary>
    /// The maximum default <c>background-limit</c> of a stateless service. Its methods often use a connection that Mesh does not see, and
    /// three replicas must fit the default connection limit of PostgreSQL.
    /// </summary>
    private const int StatelessBackgroundLimit = 16;

    /// <summary>
    /// The minimum queue limit for mailboxes. A stateless service may allow no waiting calls, but its notifications and mailbox turns must
    /// be able to queue.
    /// </summary>
    private const int MinQueueLimit = 4_096;

    /// <summary>The limit of abandoned methods of a stateless service. It allows for 100 messages that hang in all ten attempts.</summary>
    private const int StatelessMaxAbandoned = 1_000;

    /// <summary>The default <c>abandon-after</c> of a stateless service. It is short, because such a service has few background slots.</summary>
    private static readonly TimeSpan StatelessAbandonAfter = TimeSpan.FromSeconds(5);

    /// <summary>Whether a service has state that belongs in the node's store.</summary>
    public static bool HasState(ServiceDefinition service) => !service.KeepsStateInMemory && FindStateType(service) is not null;

    public static bool IsWorkflow(ServiceDefinition service) =>
        service.Type is { GenericTypeArguments: [var contract, ..] } && WorkflowArguments.IsWorkflow(contract);

    /// <summary>Returns the type of a service's state; null if it has none.</summary>
    public static Type? FindStateType(ServiceDefinition service) => service.Type is not { } host ? null
        : host == typeof(TopicService) ? typeof(TopicState)
        : host.IsAssignableTo(typeof(ITypedHost)) ? host.GenericTypeArguments.ElementAtOrDefault(2)
        : ActorStates.FindStateType(host);

    /// <summary>Returns the definition of a service for a node that has a store.</summary>
    public static ServiceDefinition Store(ServiceDefinition service) =>
        HasState(service) ? service with { IsDurable = true } : service with { Mailboxes = CreateMailboxes(service) };

    /// <summary>Whether a service is typed and stateless, so that it has mailboxes if its node has a store.</summary>
    public static bool CanHaveMailboxes(ServiceDefinition service) =>
        service is { IsKeyed: false, KeepsStateInMemory: false, Type: { } host } && host.IsAssignableTo(typeof(ITypedHost));

    private static ServiceDefinition? CreateMailboxes(ServiceDefinition service) => !CanHaveMailboxes(service) ? null : service with
    {
        Type = typeof(StatefulService<,,>).MakeGenericType([.. service.Type!.GenericTypeArguments, typeof(NoState)]),
        IsDurable = true,
        Affinity = Affinity.Strict,
        ExpireAfter = TimeSpan.Zero,
        AbandonAfter = service.AbandonAfter ?? StatelessAbandonAfter,
        MaxAbandoned = StatelessMaxAbandoned,
        BackgroundLimit = service.BackgroundLimit ?? Math.Min(service.Concurrency, StatelessBackgroundLimit),
        QueueLimit = Math.Max(service.QueueLimit, MinQueueLimit),
    };
}
