using System.Globalization;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Util;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Mesh.Transport;

/// <summary>Reads and writes the special values of Akka.NET's JSON: surrogates, and numbers with a type letter, such as <c>{"$":"I5"}</c>.</summary>
/// <remarks>
/// Akka.NET's own converter reads an object without a type name a second time, with a serializer that has no binder. If a number was
/// expected, that converter calls itself until the stack overflows.
/// </remarks>
internal sealed class AkkaValueConverter(ActorSystem system) : JsonConverter
{
    private const string NumberProperty = "$";

    /// <summary>This converter also takes <see cref="Type"/>, to refuse it. Newtonsoft.Json would load the type that a string names.</summary>
    public override bool CanConvert(Type objectType) => objectType == typeof(object) || IsNumber(objectType)
        || objectType.IsAssignableTo(typeof(ISurrogated)) || objectType.IsAssignableTo(typeof(Type));

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer)
    {
        if (value is ISurrogated surrogated)
        {
            serializer.Serialize(writer, surrogated.ToSurrogate(system));
            return;
        }

        var letter = value switch
        {
            int => 'I',
            float => 'F',
            decimal => 'M',
            _ => throw new SerializationException($"A message cannot contain a {value?.GetType()}. Replace that value with data."),
        };
        writer.WriteStartObject();
        writer.WritePropertyName(NumberProperty);
        writer.WriteValue(string.Create(CultureInfo.InvariantCulture, $"{letter}{value}"));
        writer.WriteEndObject();
    }

    public override object? ReadJson(JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer)
    {
        var value = serializer.Deserialize(reader) switch
        {
            ISurrogate surrogate => surrogate.FromSurrogate(system),
            JObject json when json[NumberProperty] is { } number => ParseNumber((string?)number),
            JObject json => RestoreNumbers(json),
            var other => other,
        };
        if (IsNumber(objectType) && value is (int or long or float or double or decimal))
        {
            return Convert.ChangeType(value, objectType, CultureInfo.InvariantCulture); // the member may have had another type
        }

        return value is null || objectType.IsInstanceOfType(value)
            ? value
            : throw new SerializationException($"The JSON has a {value.GetType()} where a {objectType} is expected.");
    }

    private static bool IsNumber(Type type) => type == typeof(int) || type == typeof(float) || type == typeof(decimal);

    private static JObject RestoreNumbers(JObject json)
    {
        foreach (var number in json.Descendants().OfType<JObject>().Where(inner => inner[NumberProperty] is not null).ToList())
        {
            number.Replace(new JValue(ParseNumber((string?)number[NumberProperty])));
        }

        return json;
    }

    private static object ParseNumber(string? text) => text switch
    {
        ['I', .. var digits] => (object)int.Parse(digits, CultureInfo.InvariantCulture),
        ['F', .. var digits] => float.Parse(digits, CultureInfo.InvariantCulture),
        ['M', .. var digits] => decimal.Parse(digits, CultureInfo.InvariantCulture),
        _ => throw new SerializationException("The JSON has a number without the type letter I, F or M."),
    };
}
