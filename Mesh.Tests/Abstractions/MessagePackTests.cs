using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.Serialization;
using System.Text.Json;
using System.Text.Json.Serialization;
using CsCheck;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using MessagePack;
using MessagePack.Formatters;

namespace Mesh.Tests.Abstractions;

/// <summary>Values as MessagePack, and types that it can't carry though JSON can.</summary>
public sealed class MessagePackTests
{
    private static readonly MeshMessagePackAttribute Format = new();

    private static readonly Gen<Tree> Trees = Gen.Select(
        Texts.OfAll(0, 20), Gen.Enum<DayOfWeek>(), Gen.Nullable(Gen.Decimal), Gen.DateTime, Texts.OfAll(0, 5).Array[0, 5],
        (name, day, price, at, tags) => new Tree(name, day, price, at, [.. tags], []));

    [Fact]
    public void ValuesComeBackAsTheyWere() => Gen.Select(Trees, Trees.Array[0, 3]).Seeded().Sample((root, children) =>
    {
        var tree = root with { Children = [.. children] };

        var read = Format.Read<Tree>(Write(tree));

        Assert.Equivalent(tree, read, strict: true);
        Assert.Equal(tree.At.Kind, read.At.Kind);
    });

    [Fact]
    public void NoBytesDoMoreThanFail() => Gen.Byte.Array[0, 60].Seeded().Sample(bytes =>
    {
        try
        {
            Format.Read<Tree>(bytes);
        }
        catch (FormatException)
        {
        }
    });

    [Fact]
    public void ALengthThatLiesAllocatesNothing()
    {
        byte[] millions = [0xdd, 0x7f, 0xff, 0xff, 0xff, 1];

        Assert.Throws<FormatException>(() => Format.Read<int[]>(millions));
    }

    [Fact]
    public void WhatFollowsAValueIsAFault() =>
        Assert.Equal("Found 1 unexpected bytes after the value.", Assert.Throws<FormatException>(() => Format.Read<int>(new byte[] { 1, 2 })).Message);

    [Fact]
    public void DepthIsLimitedInBothDirections()
    {
        var ring = new Link();
        ring.Next = ring;
        Assert.Contains("or contains a reference cycle", Assert.ThrowsAny<Exception>(() => Write(ring)).GetBaseException().Message, StringComparison.Ordinal);

        byte[] deep = [.. Enumerable.Repeat<byte[]>([0x81, 0xa4, .. "Next"u8], 100_000).SelectMany(one => one), 0xc0];
        Assert.Throws<FormatException>(() => Format.Read<Link>(deep));
        byte[] unknown = [0x81, 0xa1, (byte)'x', .. Enumerable.Repeat((byte)0x91, 100_000), 0xc0];
        Assert.Null(Format.Read<Link>(unknown).Next); // it is passed over

        Assert.NotNull(Format.Read<Link>(Write(new Link { Next = new() })).Next); // the failures have left nothing behind
    }

    [Fact]
    public void AnObjectOfADerivedTypeIsRefused()
    {
        var fault = Assert.Throws<MeshException>(() => Write(new List<Bottle> { new(), new Flask { Name = "x" } }));

        Assert.Equal("derived-type", fault.Code);
        Mentions.All(fault.Message, "Flask", "be deserialized as Bottle");
    }

    [Fact]
    public void ADerivedTypeThatItsUnionDoesNotNameIsNoNull()
    {
        byte[] ofNewerVersion = [0x92, 7, 0x80];

        Assert.Throws<FormatException>(() => Format.Read<Shape>(ofNewerVersion));
        Assert.Equal("derived-type", Assert.Throws<MeshException>(() => Write<Tool>(new Saw())).Code);
        Assert.Null(Format.Read<Shape?>(Write<Shape?>(null)));
    }

    [Fact]
    public void NumbersInAnotherOrderThanTheParametersAreRefusedSinceTheySwapValues()
    {
        Assert.Equal(new Swapped("ben", "rent"), Format.Read<Swapped>(Write(new Swapped("rent", "ben"))));
        Mentions.All(Assert.Single(Format.FaultsOf(typeof(Swapped), "it")), "Swapped.Note", "Swapped.To", "[Key]");
    }

    [Fact]
    public void ATypeThatOnlyAConverterOfTheProgramCanReadIsRefusedSinceItComesBackEmpty()
    {
        Assert.Equal(default, Format.Read<Opaque>(Write(Opaque.Parse("tea"))));
        Mentions.All(Assert.Single(Format.FaultsOf(typeof(Opaque), "it")), "Opaque", "[MessagePackFormatter]");
    }

    [Fact]
    public void MissingMembersKeepTheirDefaults()
    {
        var read = Format.Read<Newer>(Write(new Older { Name = "tea", Gone = 7 }));

        Assert.Equal(("tea", "none"), (read.Name, read.Note));
        Assert.Empty(read.Tags);
        Assert.Equal(new Priced("tea") { Price = 5 }, Format.Read<Priced>(Write(new Older { Name = "tea" })));
    }

    [Theory]
    [InlineData(typeof(int?))]
    [InlineData(typeof(Guid))]
    [InlineData(typeof(Uri))]
    [InlineData(typeof(DateOnly))]
    [InlineData(typeof(DateTimeOffset?))]
    [InlineData(typeof(Dictionary<Guid, IReadOnlyList<Tree>>))]
    [InlineData(typeof(ImmutableDictionary<string, ImmutableArray<Tree>>))]
    [InlineData(typeof(HashSet<string>))]
    [InlineData(typeof(Tree))]
    [InlineData(typeof(Money))]
    [InlineData(typeof(Shape))]
    [InlineData(typeof(Numbered))]
    [InlineData(typeof(Computes))]
    [InlineData(typeof(Priced))]
    [InlineData(typeof(Converted))]
    [InlineData(typeof(Defaults))]
    public void WhatComesBackAsItWasIsFine(Type type)
    {
        Assert.Empty(new JsonTypeCheck(ContractJson.Options).FaultsOf(type, "it"));
        Assert.Empty(Format.FaultsOf(type, "it"));
    }

    [Theory]
    [InlineData(typeof(Animal), "Cat", "be deserialized as Animal", "[Union(0, typeof(Cat))] to Animal", "abstract")]
    [InlineData(typeof(Vehicle), "Car", "be deserialized as Vehicle", "[Union(0, typeof(Car))] to Vehicle.")]
    [InlineData(typeof(PrivateSetter), "PrivateSetter.Count would be lost")]
    [InlineData(typeof(Included), "Included.Count has [JsonInclude]")]
    [InlineData(typeof(Heir), "Heir.Count has [JsonInclude]")]
    [InlineData(typeof(Guarded), "Guarded.Count would be lost")]
    [InlineData(typeof(Ignored), "Ignored.Cached has [JsonIgnore]")]
    [InlineData(typeof(Hidden), "Hidden", "cannot serialize", "not public")]
    [InlineData(typeof(HalfNumbered), "HalfNumbered", "cannot serialize")]
    [InlineData(typeof(HashSet<Money>), "HashSet", "cannot serialize")]
    [InlineData(typeof(System.Text.Json.JsonElement), "JsonElement", "cannot serialize")]
    [InlineData(typeof(List<Dictionary<string, PrivateSetter>>), "PrivateSetter.Count would be lost")]
    [InlineData(typeof(Parcel), "Parcel.Priority would lose its default")]
    [InlineData(typeof(Renamed), "Renamed.Name has [JsonPropertyName]")]
    [InlineData(typeof(Sku), "Sku", "cannot serialize", "[JsonConverter]")]
    [InlineData(typeof(Tagged), "Tagged.Tag has [JsonConverter]")]
    public void WhatWouldBeLostIsNamed(Type type, params string[] fault)
    {
        Assert.Empty(new JsonTypeCheck(ContractJson.Options).FaultsOf(type, "it"));
        Mentions.All(Assert.Single(Format.FaultsOf(type, "it")), fault);
    }

    [Fact]
    public void AContractIsCheckedForItsFormat()
    {
        var (contract, faults) = ServiceContract.Of(typeof(IZoo));

        Assert.Null(contract);
        Assert.StartsWith("IZoo.Feed: Cat would be deserialized as Animal", Assert.Single(faults), StringComparison.Ordinal);
    }

    private static byte[] Write<T>(T value)
    {
        var output = new ArrayBufferWriter<byte>();
        Format.Write(output, value);
        return output.WrittenSpan.ToArray();
    }

    public sealed record Tree(
        string Name, DayOfWeek Day, decimal? Price, DateTime At, ImmutableList<string> Tags, ImmutableArray<Tree> Children);

    public readonly record struct Money(long Cents, string Currency);

    public sealed class Link
    {
        public Link? Next { get; set; }
    }

    public sealed record Older
    {
        public string Name { get; init; } = "";

        public int Gone { get; init; }
    }

    public sealed record Newer
    {
        public string Name { get; init; } = "";

        public string Note { get; init; } = "none";

        public List<string> Tags { get; init; } = [];
    }

    [JsonDerivedType(typeof(Circle), "circle")]
    [Union(0, typeof(Circle))]
    public abstract record Shape;

    public sealed record Circle(double Radius) : Shape;

    [MessagePackObject]
    public sealed record Swapped([property: Key(1)] string Note, [property: Key(0)] string To);

    [Union(0, typeof(Hammer))]
    public abstract record Tool;

    public sealed record Hammer : Tool;

    public sealed record Saw : Tool;

    public readonly record struct Opaque
    {
        private readonly string _text;

        private Opaque(string text) => _text = text;

        public static Opaque Parse(string text) => new(text);

        public override string ToString() => _text;
    }

    public abstract class Ancestor
    {
        [JsonInclude]
        private int Count { get; set; }

        public int Next() => ++Count;
    }

    public sealed class Heir : Ancestor
    {
        public string Name { get; set; } = "";
    }

    public sealed class Guarded
    {
        private int _count;

        public string Name { get; set; } = "";

        [JsonInclude]
        public int Count { get => _count; private set => _count = Math.Max(0, value); }
    }

    [MessagePackObject]
    public sealed record Numbered([property: Key(0), JsonPropertyName("title")] string Name, [property: Key(1)] int Count);

    public sealed record Computes(ImmutableList<int> Lines)
    {
        public int Count => Lines.Count;
    }

    public sealed record Priced(string Name)
    {
        public int Price { get; init; } = 5;
    }

    public sealed record Converted(
        [property: JsonConverter(typeof(Converter<string>)), MessagePackFormatter(typeof(StringInterningFormatter))] string Tag,
        [property: JsonConverter(typeof(JsonStringEnumConverter<DayOfWeek>))] DayOfWeek Day);

    public sealed record Defaults(string? Name = null, int Count = 0, int? Limit = null, DateTime At = default, DayOfWeek Day = DayOfWeek.Sunday);

    public sealed record Parcel(string To, int Grams, int Priority = 5);

    public sealed record Renamed([property: JsonPropertyName("title"), Key(0)] string Name);

    [JsonConverter(typeof(Converter<Sku>))]
    public sealed record Sku(string Text);

    public sealed record Tagged([property: JsonConverter(typeof(Converter<string>))] string Tag);

    /// <summary>A converter that loses every value.</summary>
    public sealed class Converter<T> : JsonConverter<T>
    {
        public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => default;

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => writer.WriteNullValue();
    }

    [JsonDerivedType(typeof(Cat), "cat")]
    public record Animal(string Name);

    public sealed record Cat(string Name, int Lives) : Animal(Name);

    [JsonDerivedType(typeof(Car), "car")]
    public abstract record Vehicle;

    public sealed record Car(int Doors) : Vehicle;

    public sealed class PrivateSetter
    {
        [JsonInclude]
        public int Count { get; private set; }

        public void Add() => Count++;
    }

    public sealed class Included
    {
        [JsonInclude]
        internal int Count { get; set; }
    }

    public sealed class Ignored
    {
        [JsonIgnore]
        public object? Cached { get; set; }
    }

    internal sealed record Hidden(int Count);

    // With MessagePack's own attributes, its source generator would already reject this type.
    [DataContract]
    public sealed record HalfNumbered([property: DataMember(Order = 0)] string Name, int Count);

    [MeshService("zoo")]
    [MeshMessagePack]
    public interface IZoo
    {
        ValueTask Feed(Animal animal);
    }

    public class Bottle
    {
        public int Litres { get; set; }
    }

    public sealed class Flask : Bottle
    {
        public string Name { get; set; } = "";
    }
}
