using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using CsCheck;
using Mesh.Tests.Support;
using Mesh.TypedServices;

namespace Mesh.Tests.Abstractions;

/// <summary>The fast path of JSON beside its slow twin, the serializer: nobody can tell which of them was at work.</summary>
public sealed class JsonCodecTests
{
    private static readonly ValueJson<Everything> Json = new(ContractJson.Options);

    private static readonly Gen<string> Text = Gen.OneOf(Texts.OfAll(0, 12), Gen.String[Gen.Char['\0', '\u0085'], 0, 6], Gen.String[Gen.Char['a', 'z'], 0, 40]);

    private static readonly Gen<Numbers> AnyNumbers = Gen.Select(
        Gen.OneOf(Gen.Int, AnyOf(int.MinValue, int.MaxValue)),
        Gen.OneOf(Gen.Long, AnyOf(long.MinValue, long.MaxValue)),
        Gen.ULong[0, long.MaxValue],
        Gen.Byte,
        Gen.SByte,
        Gen.Double.Where(double.IsFinite),
        Gen.Decimal,
        Gen.Nullable(Gen.Short),
        (a, b, c, d, e, f, g, h) => new Numbers(a, b, c, d, e, f, g, h));

    private static readonly Gen<Line> Lines = Gen.Select(Text.Null(), Gen.Bool, Gen.Int[0, 9], (a, b, c) => new Line(a, b) { Day = (DayOfWeek)c });

    private static readonly Gen<Everything> Values = Gen.Select(
        AnyNumbers, Lines.Null().List[0, 3], Text.Array[0, 3], Gen.Dictionary(Text, Lines)[0, 3], Gen.Guid, Gen.DateTimeOffset, Gen.Int.Array[0, 3],
        (numbers, lines, names, byName, id, time, counts) => new Everything
        {
            Numbers = numbers,
            Lines = lines,
            Names = names.Length == 1 ? null : names,
            ByName = byName,
            Id = id,
            Time = time,
            Counts = [.. counts],
            Queue = [.. names],
            Stock = counts.Distinct().ToImmutableDictionary(count => $"{count}", count => (long)count),
        });

    private static readonly Gen<string> Damage =
        AnyOf("", " ", "0", "-", "9", ".5", "e1", "\"", ",", "]", "}", "null", "\\", "\\ud800", "\u00ff", "99999999999999999999", "\n");

    private static JsonCodec<Everything> Codec => Assert.IsAssignableFrom<JsonCodec<Everything>>(JsonCodecs.Of(Json.Type));

    [Fact]
    public void Codec_AnyValue_WritesAndReadsLikeTheSerializer() => Assert.All(
        Draw(Values, 1_000),
        value =>
        {
            var expected = JsonSerializer.SerializeToUtf8Bytes(value, Json.Type);
            var output = JsonScratch.Rent();
            Codec.Write(output, value);
            Assert.False(output.HasFailed);
            Assert.Equal(Encoding.UTF8.GetString(expected), Encoding.UTF8.GetString(output.Return()));

            var input = new JsonCursor(expected);
            var read = Codec.Read(ref input);
            Assert.True(input.IsComplete);
            Assert.Equal(Outcome(() => JsonSerializer.Deserialize(expected, Json.Type)), Outcome(() => read));
        });

    [Fact]
    public void DamagedJsonIsReadOrRefusedAsByTheSerializer() => Assert.All(
        Draw(Gen.Select(Values, Gen.Int[0, 100_000], Gen.Int[0, 3], Damage), 10_000),
        sample =>
        {
            var (value, at, removed, added) = sample;
            var whole = JsonSerializer.SerializeToUtf8Bytes(value, Json.Type);
            at %= whole.Length;
            byte[] json = [.. whole[..at], .. Encoding.Latin1.GetBytes(added), .. whole[Math.Min(at + removed, whole.Length)..]];

            Assert.Equal(Outcome(() => JsonSerializer.Deserialize(json, Json.Type)), Outcome(() => Json.Read(json)));
        });

    [Theory]
    [InlineData("-0")]
    [InlineData("01")]
    [InlineData("-1")]
    [InlineData("256")]
    [InlineData("2147483648")]
    [InlineData("-2147483649")]
    [InlineData("9223372036854775808")]
    [InlineData("18446744073709551615")]
    [InlineData("18446744073709551617")]
    [InlineData("1.0")]
    [InlineData("\"7\"")]
    [InlineData("-")]
    [InlineData("")]
    public void NumbersAtTheEdgesAreReadOrRefusedAsByTheSerializer(string number)
    {
        Compare<int>();
        Compare<long>();
        Compare<ulong>();
        Compare<byte>();
        Compare<double>();
        Compare<decimal?>();

        void Compare<T>() => Assert.Equal(
            Outcome(() => JsonSerializer.Deserialize<T>(number, ContractJson.Options)),
            Outcome(() => new ValueJson<T>(ContractJson.Options).Read(Encoding.UTF8.GetBytes(number))));
    }

    [Theory]
    [InlineData(typeof(WithCallback))]
    [InlineData(typeof(WithCondition))]
    [InlineData(typeof(WithQuotedNumber))]
    [InlineData(typeof(WithRest))]
    [InlineData(typeof(WithComputedObject))]
    [InlineData(typeof(Tree))]
    [InlineData(typeof(Shape))]
    [InlineData(typeof(List<Tree>))]
    [InlineData(typeof(IEnumerable<int>))]
    [InlineData(typeof(Dictionary<int, string>))]
    [InlineData(typeof(byte[]))]
    public void WhatTheSerializerTreatsSpeciallyIsLeftToIt(Type type) => Assert.Null(JsonCodecs.Of(ContractJson.Options.GetTypeInfo(type)));

    [Fact]
    public void SettingsOfAProgramCount()
    {
        Assert.Equal("""{"text":"a","is_gift":true,"day":"Sunday"}""", Write(json => json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower));
        Assert.Equal("""{"text":"a","isGift":true}""", Write(json => json.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault));
        Assert.Equal("""{"text":"a","isGift":1,"day":"Sunday"}""", Write(json => json.Converters.Add(new AsDigit())));
        Assert.StartsWith("""{"text":null""", Write(json => ((DefaultJsonTypeInfoResolver)json.TypeInfoResolver!).Modifiers.Add(Hide)), StringComparison.Ordinal);
        Assert.StartsWith(
            """{"text":null""",
            Write(json => json.TypeInfoResolverChain.Insert(0, new DefaultJsonTypeInfoResolver { Modifiers = { Hide } })),
            StringComparison.Ordinal);

        static string Write(Action<JsonSerializerOptions> configure) =>
            Encoding.UTF8.GetString(new ValueJson<Line>(ContractJson.With(configure)).Write(new("a", true)));

        static void Hide(JsonTypeInfo type)
        {
            if (type.Type == typeof(Line))
            {
                type.Properties[0].Get = _ => null;
            }
        }
    }

    [Fact]
    public void AFactoryOfAProgramCounts() =>
        Assert.Equal("1"u8, new ValueJson<DayOfWeek?>(ContractJson.With(json => json.Converters.Add(new DaysAsNumbers()))).Write(DayOfWeek.Monday));

    [Fact]
    public void ADerivedObjectIsNotWrittenAsItsBase() =>
        Assert.Equal("derived-type", Assert.Throws<MeshException>(() => new ValueJson<Line>(ContractJson.Options).Write(new LongLine())).Code);

    [Fact]
    public void AValueThatCannotBeWrittenLeavesNothingBehind()
    {
        var json = new ValueJson<double[]>(ContractJson.Options);

        Assert.Equal("unwritable-value", Assert.Throws<MeshException>(() => json.Write([1, double.NaN])).Code);
        Assert.Equal("[2.5]"u8, json.Write([2.5]));
    }

    /// <summary>The same values in each run.</summary>
    private static T[] Draw<T>(Gen<T> values, int count)
    {
        var random = new PCG(stream: 1, seed: 1);
        return [.. Enumerable.Range(0, count).Select(_ => values.Generate(random, null, out var _))];
    }

    private static Gen<T> AnyOf<T>(params T[] values) => Gen.Int[0, values.Length - 1].Select(at => values[at]);

    /// <summary>What was read, with the types of its collections, or why it was not.</summary>
    private static string Outcome<T>(Func<T> read)
    {
        try
        {
            var value = read();
            return JsonSerializer.Serialize(value, ContractJson.Options) + (value is Everything all ? $"{all.Lines} {all.ByName} {all.Note}" : "");
        }
        catch (Exception fault) when (fault is JsonException or ArgumentException) // the latter: 1e999 is read, but not written
        {
            return fault.Message;
        }
    }

    private sealed class Everything
    {
        [JsonPropertyOrder(1)]
        public required Numbers Numbers { get; set; }

        public IReadOnlyList<Line?>? Lines { get; init; }

        [JsonPropertyName("all names")]
        public string[]? Names { get; init; }

        public IReadOnlyDictionary<string, Line>? ByName { get; init; }

        public Guid Id { get; init; }

        public DateTimeOffset? Time { get; init; }

        public ImmutableArray<int> Counts { get; init; } = [];

        public ImmutableList<string> Queue { get; init; } = [];

        public ImmutableDictionary<string, long>? Stock { get; init; }

        public int Computed => Counts.Length;

        [JsonIgnore]
        public string Note { get; set; } = "initial";
    }

    private readonly record struct Numbers(int A, long B, ulong C, byte D, sbyte E, double F, decimal G, short? H);

    private record Line(string? Text, bool IsGift)
    {
        public DayOfWeek Day { get; init; }
    }

    private sealed record LongLine() : Line("", false);

    private sealed record WithCallback(int Count) : IJsonOnDeserialized
    {
        public void OnDeserialized() => ArgumentOutOfRangeException.ThrowIfNegative(Count);
    }

    private sealed record WithCondition([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Text);

    [JsonNumberHandling(JsonNumberHandling.WriteAsString)]
    private sealed record WithQuotedNumber(int Count);

    private sealed class WithRest
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Rest { get; set; }
    }

    private sealed record WithComputedObject(string Text)
    {
        public Line Line => new(Text, false);
    }

    /// <summary>Hands out a converter of the serializer's own, which has numbers for days.</summary>
    private sealed class DaysAsNumbers : JsonConverterFactory
    {
        public override bool CanConvert(Type typeToConvert) => typeToConvert == typeof(DayOfWeek?);

        public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializerOptions.Default.GetConverter(typeToConvert);
    }

    private sealed record Tree(List<Tree> Children);

    [JsonDerivedType(typeof(Circle), "circle")]
    private record Shape(int Size);

    private sealed record Circle(int Size) : Shape(Size);

    private sealed class AsDigit : JsonConverter<bool>
    {
        public override bool Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetInt32() == 1;

        public override void Write(Utf8JsonWriter writer, bool value, JsonSerializerOptions options) => writer.WriteNumberValue(value ? 1 : 0);
    }
}
