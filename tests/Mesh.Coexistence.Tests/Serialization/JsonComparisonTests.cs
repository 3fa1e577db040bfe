using System.Globalization;
using Akka.Actor;
using CsCheck;
using Newtonsoft.Json.Linq;

namespace Mesh.Coexistence.Tests.Serialization;

/// <summary>Compares Mesh's JSON with Akka.NET's on generated values.</summary>
public sealed class JsonComparisonTests(ShopSystems systems) : IClassFixture<ShopSystems>
{
    private static readonly Gen<object?> Scalars = Gen.OneOf(
        Boxed(Gen.Int), Boxed(Gen.Long), Boxed(Gen.Float), Boxed(Gen.Double), Boxed(Gen.Decimal), Boxed(Gen.Bool), Boxed(Gen.Short),
        Boxed(Gen.Guid), Boxed(Gen.DateTime), Boxed(Gen.TimeSpan), Boxed(Gen.Enum<Priority>()), Boxed(Gen.Byte.Array[0, 3]),
        Boxed(Gen.String[Gen.Char[' ', '\u024f'], 0, 6]), Boxed(Gen.Bool.Select(isDate => isDate ? "2024-01-02T03:04:05Z" : "I3")));

    private static readonly Gen<JToken> Tokens = Gen.Recursive<JToken>((depth, inner) => Gen.Frequency(
        (2, Scalars.Select(JToken (value) => new JValue(value))),
        (depth < 3 ? 1 : 0, inner.Array[0, 3].Select(JToken (items) => new JArray(items))),
        (depth < 3 ? 2 : 0, inner.Array[0, 3].Select(JToken (items) => new JObject(items.Select((item, index) => new JProperty($"p{index}", item)))))));

    private static readonly Gen<object?> Values = Gen.Recursive<object?>((depth, inner) => depth >= 3
        ? Scalars
        : Gen.OneOf(
            Scalars,
            Boxed(Tokens),
            Boxed(inner.Select(value => new Box(value))),
            Boxed(inner.Array[0, 3]),
            Boxed(inner.Array[0, 3].Select(items => new Order { Extras = items.Index().ToDictionary(item => item.Index, item => item.Item!) })),
            Boxed(Gen.Select(Gen.Int, Gen.Decimal, Gen.Float, (count, price, weight) => new Added(new("tea", count, price, weight))))));

    [Fact]
    public void Serializer_GeneratedValues_WritesAndReadsAsAkkaDoes()
    {
        var random = new PCG(1, 129);
        for (var index = 0; index < 2_000; index++)
        {
            var message = new Box(Values.Generate(random, null, out _));
            var bytes = systems.Plain.Serialization.Serialize(message);

            Assert.Equal(bytes, systems.Mesh.Serialization.Serialize(message));
            Assert.Equal(Describe(Read(systems.Plain, bytes)), Describe(Read(systems.Mesh, bytes)));
        }
    }

    [Fact]
    public void FromBinary_NumbersInAJObject_AreRestored()
    {
        var message = new Box(JObject.FromObject(new { count = 3, lines = new[] { new { price = 9.95m } } }));

        var json = Assert.IsType<JObject>(Assert.IsType<Box>(SerializingCluster.Copy(message, systems.Mesh, systems.Mesh)).Content);

        Assert.Equal("""{"count":3,"lines":[{"price":9.95}]}""", json.ToString(Newtonsoft.Json.Formatting.None));
    }

    private static Gen<object?> Boxed<T>(Gen<T> values) => values.Select(object? (value) => value);

    private static object Read(ActorSystem system, byte[] bytes) => system.Serialization.Deserialize(bytes, 1, string.Empty);

    /// <summary>Shows each value with its type. A serializer would write a number and its unrestored form in the same way.</summary>
    private static string Describe(object? value) => value switch
    {
        Box box => $"Box({Describe(box.Content)})",
        Order order => $"Order({Describe(order.Extras!.Values)})",
        JValue scalar => $"JValue({Describe(scalar.Value)})",
        JProperty property => $"{property.Name}: {Describe(property.Value)}",
        System.Collections.IEnumerable items and not string => $"{items.GetType().Name}[{string.Join(", ", items.Cast<object?>().Select(Describe))}]",
        _ => string.Create(CultureInfo.InvariantCulture, $"{value?.GetType().Name} {value}"),
    };
}
