using System.Text;
using Akka.Actor;
using Akka.Cluster.Tools.Client;
using Akka.Configuration;
using Mesh.Configuration;

namespace Mesh.FunctionalTests.Remoting;

/// <summary>An actor system that is not a member. It has Akka's own serializers, and can send whatever Akka can.</summary>
internal sealed class OutsideSystem : IAsyncDisposable
{
    private const string Settings =
        """
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        }
        """;

    private OutsideSystem(string more) => System = ActorSystem.Create(
        "outside",
        ConfigurationFactory.ParseString(more).WithFallback(ConfigurationFactory.ParseString(Settings))
            .WithFallback(ConfigurationFactory.ParseString(
                """
                akka.actor {
                  serializers.mesh = "Mesh.Serialization.MeshSerializer, Mesh.Actors"
                  serialization-bindings { "Mesh.MeshRequest, Mesh.Actors" = mesh, "Mesh.RequestResult, Mesh.Abstractions" = mesh }
                  serialization-identifiers { "Mesh.Serialization.MeshSerializer, Mesh.Actors" = 4053 }
                }
                """))
            .WithFallback(Akka.Cluster.Tools.Client.ClusterClientReceptionist.DefaultConfig())
            .WithFallback(Akka.Cluster.Tools.PublishSubscribe.DistributedPubSub.DefaultConfig()));

    public ActorSystem System { get; }

    /// <summary>Starts a system with additional settings.</summary>
    public static OutsideSystem Start(string more = "") => new(more);

    /// <summary>Returns a reference to exactly this actor, by its path and id and not by a selection.</summary>
    public IActorRef RefTo(IActorRef actor, ActorSystem node) => ((ExtendedActorSystem)System).Provider.ResolveActorRef(
        actor.Path.ToSerializationFormatWithAddress(((ExtendedActorSystem)node).Provider.DefaultAddress));

    /// <summary>
    /// Waits until everything that was sent to the node before has arrived or was dropped: the frames of a connection keep their
    /// order.
    /// </summary>
    public static async Task WaitForArrivalAsync(IActorRef echo, string marker) =>
        Assert.Equal(marker, await echo.Ask<string>(marker, Patience));

    /// <summary>Sends a request to a service with the key <c>key</c>, as any system outside the cluster can.</summary>
    public Task<RequestResult> RequestAsync(int nodePort, string service, string payload, string? id = null)
    {
        var receptionist = ActorPath.Parse($"{AkkaConfig.AddressOf(new HostPort("127.0.0.1", nodePort))}/system/receptionist");
        var client = System.ActorOf(ClusterClient.Props(ClusterClientSettings.Create(System).WithInitialContacts([receptionist])));
        var request = new MeshRequest(service, "key", Encoding.UTF8.GetBytes(payload)) { Options = new RequestOptions { RequestId = id } };
        return client.Ask<RequestResult>(new ClusterClient.Send("/user/mesh/router", request, localAffinity: true), Patience);
    }

    public async ValueTask DisposeAsync() => await System.Terminate();
}
