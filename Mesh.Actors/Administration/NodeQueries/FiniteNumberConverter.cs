using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.Administration;

/// <summary>
/// Accepts only numbers that can be added up and shown: JSON may contain <c>1e999</c>, which is read as
/// infinity and can't be written.
/// </summary>
internal sealed class FiniteNumberConverter : JsonConverter<double>
{
    private const double Most = 1e15;

    /// <inheritdoc/>
    public override double Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.Number && reader.GetDouble() is var amount && Math.Abs(amount) <= Most
            ? amount
            : throw new JsonException($"A number must be between {-Most} and {Most}.");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, double value, JsonSerializerOptions options) => writer.WriteNumberValue(value);
}
