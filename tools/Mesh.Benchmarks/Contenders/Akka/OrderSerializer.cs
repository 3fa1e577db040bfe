using Akka.Actor;
using Akka.Serialization;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders.Typed;

namespace Mesh.Benchmarks.Contenders.Akka;

/// <summary>A hand-written binary serializer for the requests, replies and events of the tuned entities.</summary>
internal sealed class OrderSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private const string RequestManifest = "a";
    private const string OrderManifest = "o";

    /// <inheritdoc/>
    public override int Identifier => 4712;

    /// <inheritdoc/>
    public override string Manifest(object o) => o is AddOrder ? RequestManifest : OrderManifest;

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj)
    {
        using var bytes = new MemoryStream(Workload.PayloadBytes);
        using var writer = new BinaryWriter(bytes);
        var request = obj as AddOrder;
        if (request is not null)
        {
            writer.Write(request.Key);
        }

        var order = request?.Order ?? (Order)obj;
        writer.Write(order.Customer);
        writer.Write(order.Article);
        writer.Write(order.Count);
        writer.Write(order.IsGift);
        return bytes.ToArray();
    }

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        return manifest == RequestManifest ? new AddOrder(reader.ReadString(), ReadOrder(reader)) : ReadOrder(reader);
    }

    private static Order ReadOrder(BinaryReader reader) => new(reader.ReadString(), reader.ReadString(), reader.ReadInt32(), reader.ReadBoolean());
}
