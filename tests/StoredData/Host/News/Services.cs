using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh;

namespace StoredData.News;

[MeshTopic("stories")]
public sealed record Story(string Title, Rank Rank);

/// <summary>Written as "#3" by a converter that is registered with ConfigureJson.</summary>
public readonly record struct Rank(int Value);

public sealed class RankConverter : JsonConverter<Rank>
{
    public static void Configure(JsonSerializerOptions json) => json.Converters.Add(new RankConverter());

    public override Rank Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(int.Parse(reader.GetString()![1..], CultureInfo.InvariantCulture));

    public override void Write(Utf8JsonWriter writer, Rank value, JsonSerializerOptions options) => writer.WriteStringValue($"#{value.Value}");
}

public sealed record Received
{
    public ImmutableList<string> Lines { get; init; } = [];
}

[MeshService("desk")]
public interface IDesk
{
    ValueTask Publish(string title, int rank);
}

public sealed class DeskService(IEvents events) : IDesk
{
    public ValueTask Publish(string title, int rank)
    {
        events.Publish(new Story(title, new Rank(rank)));
        return default;
    }
}

[MeshService("archive")]
public interface IArchive
{
    [On<Story>]
    ValueTask Keep(Story story);

    [ReadOnly]
    ValueTask<Received> Show();
}

public sealed class ArchiveService(IState<Received> state) : IArchive
{
    public ValueTask Keep(Story story)
    {
        state.Value = new() { Lines = state.Value.Lines.Add($"{story.Title} {story.Rank.Value}") };
        return default;
    }

    public ValueTask<Received> Show() => new(state.Value);
}

[MeshService("reader")]
public interface IReader
{
    ValueTask Leave(string desk);

    [On<Story>(ByRequest = true)]
    ValueTask Read(MeshEvent<Story> story);

    [ReadOnly]
    ValueTask<Received> Show();
}

public sealed class ReaderService(IState<Received> state, IEvents events) : IReader
{
    public ValueTask Leave(string desk)
    {
        events.Unsubscribe<Story>(key: desk);
        return default;
    }

    public ValueTask Read(MeshEvent<Story> story)
    {
        state.Value = new() { Lines = state.Value.Lines.Add($"{story.Key} {story.Number} {story.Value.Title}") };
        return default;
    }

    public ValueTask<Received> Show() => new(state.Value);
}
