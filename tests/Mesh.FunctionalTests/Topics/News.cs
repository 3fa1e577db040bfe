using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.FunctionalTests.Topics;

/// <summary>Known to a node because a method takes it.</summary>
internal sealed record Headline(string Text);

/// <summary>Known to a node because it names its topic. Its JSON is as its author wrote it, line breaks included.</summary>
[MeshTopic("drafts")]
internal sealed record Draft([property: JsonConverter(typeof(VerbatimJson))] string Json);

[MeshService("news")]
internal interface INews
{
    ValueTask Print(string text, int times = 1);

    ValueTask Sketch(string json);

    [On<Headline>(ByRequest = true)]
    ValueTask Read(Headline headline);
}

internal sealed class NewsService(IEvents events) : INews
{
    public ValueTask Print(string text, int times)
    {
        for (var time = 0; time < times; time++)
        {
            events.Publish(new Headline(text));
        }

        return default;
    }

    public ValueTask Sketch(string json)
    {
        events.Publish(new Draft(json));
        return default;
    }

    public ValueTask Read(Headline headline) => default;
}

internal sealed class VerbatimJson : JsonConverter<string>
{
    public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        JsonElement.ParseValue(ref reader).GetRawText();

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteRawValue(value);
}
