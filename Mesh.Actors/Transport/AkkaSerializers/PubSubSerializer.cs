using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;

namespace Mesh.Serialization;

/// <summary>
/// Reads the messages of DistributedPubSub, which include the requests of a <c>ClusterClient</c>. By default, each such request goes to
/// the routing actor of a random node. An ordered request stays on the node that receives it, because one routing actor keeps the order.
/// </summary>
internal sealed class PubSubSerializer(ExtendedActorSystem actors, Config settings) : GuardedSerializer(actors, settings)
{
    private protected override object Read(byte[] bytes, string manifest, Type? type) => base.Read(bytes, manifest, type) switch
    {
        Send { LocalAffinity: false, Message: MeshRequest { KeepOrder: true } } send => new Send(send.Path, send.Message, localAffinity: true),
        var message => message,
    };
}
