using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Reads collections that enumerate in the order of hash codes, so that they have the same order in every process.</summary>
/// <remarks>
/// The hash code of a string differs between processes. These collections get an ordinal comparer whose hash code does not.
/// </remarks>
internal sealed class StableCollections : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => FindConverter(typeToConvert) is not null;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        var converter = FindConverter(typeToConvert)!.MakeGenericType([typeToConvert, .. typeToConvert.GenericTypeArguments.Skip(1)]);
        return (JsonConverter)Activator.CreateInstance(converter)!;
    }

    private static Type? FindConverter(Type type)
    {
        if (!type.IsGenericType || type.GenericTypeArguments[0] != typeof(string))
        {
            return null;
        }

        var collection = type.GetGenericTypeDefinition();
        if (collection == typeof(ImmutableHashSet<>) || collection == typeof(IImmutableSet<>))
        {
            return typeof(SetReader<>);
        }

        if (collection == typeof(ImmutableDictionary<,>) || collection == typeof(IImmutableDictionary<,>))
        {
            return typeof(ImmutableDictionaryReader<,>);
        }

        return collection == typeof(ConcurrentDictionary<,>) ? typeof(ConcurrentDictionaryReader<,>) : null;
    }

    internal abstract class Reader<TCollection, TPlain> : JsonConverter<TCollection>
    {
        public override TCollection Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            (TCollection)Create(JsonSerializer.Deserialize<TPlain>(ref reader, options)!);

        public override void Write(Utf8JsonWriter writer, TCollection value, JsonSerializerOptions options) =>
            throw new NotSupportedException("These options only read.");

        protected abstract object Create(TPlain items);
    }

    internal sealed class SetReader<TCollection> : Reader<TCollection, List<string>>
    {
        protected override object Create(List<string> items) => items.ToImmutableHashSet(StableComparer.Instance);
    }

    internal sealed class ImmutableDictionaryReader<TCollection, TValue> : Reader<TCollection, Dictionary<string, TValue>>
    {
        protected override object Create(Dictionary<string, TValue> items) => items.ToImmutableDictionary(StableComparer.Instance);
    }

    /// <summary>The default concurrency level is the number of processors, and affects the size of the table.</summary>
    internal sealed class ConcurrentDictionaryReader<TCollection, TValue> : Reader<TCollection, Dictionary<string, TValue>>
    {
        protected override object Create(Dictionary<string, TValue> items) =>
            new ConcurrentDictionary<string, TValue>(concurrencyLevel: 1, items, StableComparer.Instance);
    }

    /// <summary>Running instances depend on the order that this hash code gives, so it must never change.</summary>
    private sealed class StableComparer : IOrdinalComparer
    {
        public static StableComparer Instance { get; } = new();

        public bool Equals(string? x, string? y) => string.Equals(x, y, StringComparison.Ordinal);

        public int GetHashCode(string obj) => (int)XxHash32.HashToUInt32(MemoryMarshal.AsBytes(obj.AsSpan()));
    }
}
