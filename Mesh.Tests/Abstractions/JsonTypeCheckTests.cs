using System.Collections.Immutable;
using System.ComponentModel;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.TypedServices;

namespace Mesh.Tests.Abstractions;

/// <summary>Types that lose something on their way through JSON, most of them without an error.</summary>
public sealed class JsonTypeCheckTests
{
    [Theory]
    [InlineData(typeof(int))]
    [InlineData(typeof(string))]
    [InlineData(typeof(byte[]))]
    [InlineData(typeof(DateTimeOffset?))]
    [InlineData(typeof(DayOfWeek))]
    [InlineData(typeof(JsonElement))]
    [InlineData(typeof(Dictionary<Guid, IReadOnlyList<Line>>))]
    [InlineData(typeof(ImmutableDictionary<string, ImmutableArray<Line>>))]
    [InlineData(typeof(KeyValuePair<string, int>))]
    [InlineData(typeof(Cart))]
    [InlineData(typeof(Money))]
    [InlineData(typeof(Shape))]
    [InlineData(typeof(Tree))]
    [InlineData(typeof(Strict))]
    [InlineData(typeof(OwnCode<string>))]
    [InlineData(typeof(Captures))]
    [InlineData(typeof(MayForget))]
    [InlineData(typeof(Figure))]
    [InlineData(typeof(Payment))]
    [InlineData(typeof(ConvertedUnion))]
    public void WhatComesBackAsItWasIsFine(Type type) => Assert.Empty(Faults(type));

    [Theory]
    [InlineData(typeof(object), "it has the type object")]
    [InlineData(typeof((int, string)?), "it is a tuple")]
    [InlineData(typeof(GetOnlyList), "GetOnlyList.Tags would be lost")]
    [InlineData(typeof(PrivateSetter), "PrivateSetter.Count would be lost")]
    [InlineData(typeof(HasField), "HasField.Count is a field")]
    [InlineData(typeof(ReadOnlyStruct), "ReadOnlyStruct.Count would be lost")]
    [InlineData(typeof(ReadOnlyStruct), "mark that constructor with [JsonConstructor]")]
    [InlineData(typeof(PrivateList), "PrivateList._lines is not public, and would be lost")]
    [InlineData(typeof(Counter), "Counter._count is not public, and would be lost")]
    [InlineData(typeof(NamedCounter), "NamedCounter._count is not public, and would be lost")]
    [InlineData(typeof(PrivateProperty), "PrivateProperty.Count is not public, and would be lost")]
    [InlineData(typeof(HidesParameter), "HidesParameter.count is not public, and would be lost")]
    [InlineData(typeof(IAsyncEnumerable<int>), "it has the type IAsyncEnumerable<Int32>, which JSON cannot serialize")]
    [InlineData(typeof(Animal), "Cat would be deserialized as Animal")]
    [InlineData(typeof(Pet), "Dog would be deserialized as Pet")]
    [InlineData(typeof(Disc), "Ring would be deserialized as Disc")]
    [InlineData(typeof(IInterface), "it has the type IInterface, which cannot be read from JSON")]
    [InlineData(typeof(TwoConstructors), "it has the type TwoConstructors, which cannot be read from JSON")]
    [InlineData(typeof(Stack<int>), "it has the type Stack<Int32>, whose order changes")]
    [InlineData(typeof(NamedList), "NamedList.Name would be lost")]
    [InlineData(typeof(BigInteger), "it has the type BigInteger, a framework type")]
    [InlineData(typeof(int[,]), "cannot be read from JSON")]
    [InlineData(typeof(Type), "cannot be read from JSON")]
    [InlineData(typeof(List<Dictionary<string, GetOnlyList>>), "GetOnlyList.Tags would be lost")]
    [InlineData(typeof(LineOrPair), "it is the union LineOrPair")] // the pair would come back as (0, 0)
    [InlineData(typeof(NumberOrText?), "it is the union NumberOrText")] // a text would be stored, and could not be read
    [InlineData(typeof(List<NumberOrText>), "an element of List<NumberOrText> is the union")]
    [InlineData(typeof(PaymentOrText), "Use a closed record")]
    public void WhatWouldBeLostIsNamed(Type type, string fault) =>
        Assert.Contains(fault, Assert.Single(Faults(type)), StringComparison.Ordinal);

    private static string[] Faults(Type type) => [.. new JsonTypeCheck(ContractJson.Options).FaultsOf(type, "it")];

    public sealed record Line(string Sku, int Count);

    public union LineOrPair(Line[], (int, int));

    public union NumberOrText(int, string);

    public union PaymentOrText(Payment, string);

    [JsonConverter(typeof(UnionConverter))]
    public union ConvertedUnion(int, bool);

    public sealed class UnionConverter : JsonConverter<ConvertedUnion>
    {
        public override ConvertedUnion Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType == JsonTokenType.Number ? new(reader.GetInt32()) : new(reader.GetBoolean());

        public override void Write(Utf8JsonWriter writer, ConvertedUnion value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value.Value, options);
    }

    [JsonPolymorphic(InferClosedTypePolymorphism = true)]
    public closed record Payment;

    public sealed record Cash(int Cents) : Payment;

    /// <summary>A computed property, one that is left out by choice, and one that a constructor sets.</summary>
    public sealed record Cart(ImmutableList<Line> Lines)
    {
        public int Count => Lines.Sum(line => line.Count);

        [JsonIgnore]
        public object? Cached { get; private set; } = new();

        public List<string> Tags { get; init; } = [];
    }

    public readonly record struct Money(long Cents, string Currency);

    [JsonDerivedType(typeof(Circle), "circle")]
    public abstract record Shape;

    public sealed record Circle(double Radius) : Shape;

    public sealed record Tree(string Name, ImmutableArray<Tree> Children);

    public sealed class Strict
    {
        [JsonConstructor]
        public Strict(string name) => Name = name ?? throw new ArgumentNullException(nameof(name));

        public string Name { get; }
    }

    public sealed class GetOnlyList
    {
        public List<string> Tags { get; } = [];
    }

    public sealed class PrivateSetter
    {
        public int Count { get; private set; }

        public void Add() => Count++;
    }

    /// <summary>Properties with code of their own, which keep their values in fields.</summary>
    public sealed class OwnCode<T>
    {
        private readonly List<T> _items = [];
        private string _name = "";

        public IReadOnlyList<T> Items
        {
            get => _items;
            init => _items = [.. value];
        }

        public string Name
        {
            get => _name;
            set => _name = value.Trim();
        }
    }

    public sealed class Captures(string name)
    {
        public string Name => name;
    }

    /// <summary>A field that is left out by choice, and one that holds no data.</summary>
    public sealed class MayForget : INotifyPropertyChanged
    {
        [JsonIgnore]
        private int _reads;

        public event PropertyChangedEventHandler? PropertyChanged;

        public int Read()
        {
            PropertyChanged?.Invoke(this, new(nameof(Read)));
            return ++_reads;
        }
    }

    /// <summary>It names all that derives from it, also from <see cref="Disc"/>.</summary>
    [JsonDerivedType(typeof(Disc), "disc")]
    [JsonDerivedType(typeof(Ring), "ring")]
    public abstract record Figure;

    public record Disc(double Radius) : Figure;

    public sealed record Ring(double Radius, double Hole) : Disc(Radius);

    public sealed class PrivateList
    {
        private readonly List<string> _lines = [];

        public IReadOnlyList<string> Lines => _lines;

        public void Add(string line) => _lines.Add(line);
    }

    public sealed class Counter
    {
        private int _count;

        public int Next() => ++_count;
    }

    public abstract class Counts
    {
        private int _count;

        public int Next() => ++_count;
    }

    public sealed class NamedCounter : Counts
    {
        public string? Name { get; set; }
    }

    public sealed class HidesParameter(int count)
    {
        public HidesParameter()
            : this(0)
        {
        }

        public int Next() => ++count;
    }

    public sealed class PrivateProperty
    {
        private int Count { get; set; }

        public int Next() => ++Count;
    }

    public sealed class HasField
    {
#pragma warning disable CA1051 // this is what the test is about
        public int Count;
#pragma warning restore CA1051
    }

    public readonly struct ReadOnlyStruct(int count)
    {
        public int Count { get; } = count;
    }

    public record Animal(string Name);

    public sealed record Cat(string Name, int Lives) : Animal(Name);

    /// <summary>It names the type that derives from it, but the JSON doesn't.</summary>
    [JsonDerivedType(typeof(Dog))]
    public record Pet(string Name);

    public sealed record Dog(string Name, string Toy) : Pet(Name);

    public interface IInterface
    {
        int Count { get; }
    }

    public sealed class TwoConstructors
    {
        public TwoConstructors(int count) => Count = count;

        public TwoConstructors(string count) => Count = count.Length;

        public int Count { get; }
    }

    public sealed class NamedList : List<int>
    {
        public string? Name { get; set; }
    }
}
