using Akka.Actor;
using Mesh.Configuration;
using Mesh.Services;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Services;

/// <summary>A test of keyed services, with a clock that it moves.</summary>
public abstract class KeyedActorTest : ActorTest
{
    private protected KeyedActorTest() => Running = new RunningRequests(Clock, TimeSpan.FromSeconds(30));

    private protected ReplyCollector Answers { get; } = new();

    private protected FakeTimeProvider Clock { get; } = new();

    private protected RunningRequests Running { get; }

    /// <summary>A keyed service whose actors stay while they are idle.</summary>
    private protected static ServiceDefinition DefinitionOf(string service) =>
        TestOptions.Of().ServiceDefaults with { Name = service, Affinity = Affinity.Preferred, PassivateAfter = TimeSpan.FromHours(1) };

    /// <summary>Starts the parent of the host's actors, and returns it once it takes requests.</summary>
    private protected IActorRef Start(KeyedHost host, Props actor)
    {
        var keys = new ActorKeys(actor);
        var owner = Sys.ActorOf(Props.Create(() => new KeyedServiceActor(host, keys)));
        WaitUntil(() => host.Owner is not null);
        return owner;
    }
}
