using System.Collections.Immutable;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;

namespace Mesh.Coexistence.Tests.Serialization;

/// <summary>Compares the JSON of allowed messages with Akka.NET's own.</summary>
public sealed class JsonFormatTests(ShopSystems systems) : IClassFixture<ShopSystems>
{
    private const string Shop = "Mesh.Coexistence.Tests.Serialization";
    private const string Assembly = "Mesh.Coexistence.Tests";

    private static readonly Item Tea = new("tea ü \"x\"", 3, 1.50m, 0.1f);

    private static readonly Dictionary<string, object> Samples = new()
    {
        ["record"] = new Added(Tea),
        ["default values"] = new Added(new("", 0)),
        ["shared reference"] = new Cart([Tea, Tea]),
        ["all members"] = CreateOrder(),
        ["numbers in objects"] = new Box(new object[] { 1, 2L, 3.5f, 4.5, 5.50m, float.NaN, true, "text", new byte[] { 1 } }),
        ["message in object"] = new Box(new Added(Tea)),
        ["covariant list"] = new Batch(new List<Added> { new(Tea) }),
        ["list as message"] = new List<Item> { Tea },
        ["decimal as message"] = 1.5m,
        ["bool as message"] = true,
        ["surrogates"] = new Reply(ActorRefs.Nobody, ActorPath.Parse("akka://plain/user/a"), new Address("akka.tcp", "plain", "host", 1)),
        ["surrogate as message"] = ActorPath.Parse("akka://plain/user/a"),
    };

    public static TheoryData<string> SampleNames => [.. Samples.Keys];

    [Theory]
    [MemberData(nameof(SampleNames))]
    public void ToBinary_AllowedMessage_WritesAkkasBytes(string sample)
    {
        var message = Samples[sample];

        Assert.Equal(1, systems.Mesh.Serialization.FindSerializerFor(message).Identifier);
        Assert.Equal(Write(systems.Plain, message), Write(systems.Mesh, message));
    }

    [Theory]
    [MemberData(nameof(SampleNames))]
    public void FromBinary_AkkasBytes_ReadsTheSameMessage(string sample)
    {
        var message = Samples[sample];

        var copy = SerializingCluster.Copy(message, systems.Plain, systems.Mesh);

        Assert.IsType(message.GetType(), copy);
        Assert.Equal(Write(systems.Plain, message), Write(systems.Plain, copy));
    }

    [Theory]
    [InlineData("mscorlib")]
    [InlineData("mscorlib, Version=4.0.0.0, Culture=neutral, PublicKeyToken=b77a5c561934e089")]
    [InlineData("System.Private.CoreLib, Version=6.0.0.0, Culture=neutral, PublicKeyToken=7cec85d7bea7798e")]
    public void FromBinary_NamesOfOtherRuntimesAndVersions_AreRead(string runtime)
    {
        var item = $"{Shop}.Item, {Assembly}, Version=99.0.0.0, Culture=neutral, PublicKeyToken=null";

        var list = Read($$"""{"$type":"System.Collections.Generic.List`1[[{{item}}]], {{runtime}}","$values":[{"$type":"{{item}}","Name":"a"}]}""");

        Assert.Equal([new Item("a", 0)], Assert.IsType<List<Item>>(list));
    }

    [Fact]
    public void Read_NumberWasStoredWithAnotherType_IsConvertedAsInAkka()
    {
        var json = Encoding.UTF8.GetBytes($$"""{"$type":"{{Shop}}.Item, {{Assembly}}","Name":"tea","Count":3,"Weight":0.5}""");

        Assert.All([systems.Plain, systems.Mesh], system => Assert.Equal(new Item("tea", 3, 0, 0.5f), system.Serialization.Deserialize(json, 1, "")));
    }

    [Fact]
    public void ToBinary_CollectionExpression_IsReadByAkka()
    {
        foreach (var batch in new Batch[] { new([new Added(Tea)]), new([new Added(Tea), new Box(1)]) })
        {
            Assert.Equal(batch.Messages, Assert.IsType<Batch>(SerializingCluster.Copy(batch, systems.Mesh, systems.Plain)).Messages);
        }
    }

    [Fact]
    public void ToBinary_ImmutableDictionary_IsReadAlthoughAkkaCannotReadItsOwn()
    {
        var extras = ImmutableDictionary<int, object>.Empty.Add(1, 2).Add(2, Tea);
        var order = new Order { Extras = extras, Parent = new() { Extras = extras } };

        Assert.Throws<Newtonsoft.Json.JsonSerializationException>(() => SerializingCluster.Copy(order, systems.Plain, systems.Plain));
        Assert.All([systems.Mesh, systems.Plain], reader =>
        {
            var copy = Assert.IsType<Order>(SerializingCluster.Copy(order, systems.Mesh, reader));
            Assert.Equal(extras, Assert.IsType<ImmutableDictionary<int, object>>(copy.Extras));
            Assert.Equal(extras, copy.Parent?.Extras);
        });
    }

    [Fact]
    public void ToBinary_DeepMessage_WritesOnlyWhatCanBeRead()
    {
        var deepest = Enumerable.Range(0, 64).Aggregate<int, object>("end", (inner, _) => new Box(inner));

        Assert.Equal(deepest, SerializingCluster.Copy(deepest, systems.Mesh, systems.Mesh));
        Assert.Equal(deepest, SerializingCluster.Copy(deepest, systems.Mesh, systems.Plain));
        Assert.Contains(
            "64 levels", Assert.Throws<SerializationException>(() => Write(systems.Mesh, new Box(deepest))).Message, StringComparison.Ordinal);
        Assert.Contains(
            "64", Assert.Throws<SerializationException>(() => Read(Write(systems.Plain, new Box(deepest)))).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("""{"Name":"no type"}""")]
    [InlineData("""{"$":"X1"}""")]
    [InlineData($$$"""{"$type":"{{{Shop}}}.Item, {{{Assembly}}}","Count":{}}""")] // overflows the stack in Akka.NET's converter
    [InlineData($$$"""{"$type":"{{{Shop}}}.Reply, {{{Assembly}}}","To":{"Path":"a"}}""")]
    [InlineData($$"""{"$type":"{{Shop}}.Item, {{Assembly}}"} 1""")]
    public void FromBinary_InvalidJson_ThrowsSerializationException(string json) => Assert.Throws<SerializationException>(() => Read(json));

    [Fact]
    public void ToBinary_TypeInAnObjectMember_IsRefused() => Assert.Contains(
        "cannot contain a System.RuntimeType",
        Assert.Throws<SerializationException>(() => Write(systems.Mesh, new Box(typeof(Item)))).Message,
        StringComparison.Ordinal);

    private static Order CreateOrder()
    {
        var order = new Order
        {
            Id = new("11111111-2222-3333-4444-555555555555"),
            Priority = Priority.High,
            Discount = 5,
            At = new(2024, 1, 2, 3, 4, 5, TimeSpan.FromHours(2)),
            Timeout = TimeSpan.FromSeconds(3),
            Signature = [1, 2, 3],
            Payment = new Card("4111"),
            Array = [Tea],
            Frozen = [new("milk", 1)],
            Tags = ImmutableHashSet.Create("a"),
            Groups = new SortedDictionary<string, List<Item>> { ["drinks"] = [Tea] },
            Extras = new Dictionary<int, object> { [1] = 2, [2] = Tea },
            Pair = ("a", 1),
            Wrapped = new(Tea),
            Sku = new("A-1"),
        };
        order.Parent = order;
        return order;
    }

    private static string Write(ActorSystem system, object message) => Encoding.UTF8.GetString(system.Serialization.Serialize(message));

    private object Read(string json) => systems.Mesh.Serialization.Deserialize(Encoding.UTF8.GetBytes(json), 1, string.Empty);
}
