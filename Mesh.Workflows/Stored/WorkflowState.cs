using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>The state of a workflow's key. Its first members repeat those of the instance that <see cref="WorkflowInfo"/> shows.</summary>
[HiddenFromQueries("instance")]
internal sealed record WorkflowState
{
    [Indexed]
    [JsonPropertyName("phase")]
    public WorkflowPhase Phase { get; init; }

    [Indexed]
    [JsonPropertyName("startedAt")]
    public DateTimeOffset StartedAt { get; init; }

    [JsonPropertyName("endedAt")]
    public DateTimeOffset? EndedAt { get; init; }

    [JsonPropertyName("reason")]
    public string? Reason { get; init; }

    [JsonPropertyName("instance")]
    [JsonConverter(typeof(InstanceConverter))]
    public Instance Instance { get; init; } = Instance.None;

    public static WorkflowState From(Instance instance) => new()
    {
        Phase = instance.Phase,
        StartedAt = instance.StartedAt,
        EndedAt = instance.EndedAt,
        Reason = instance.Error?.Message,
        Instance = instance,
    };

    internal sealed class InstanceConverter : JsonConverter<Instance>
    {
        public override Instance? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize<Instance>(ref reader, RawJson.Options);

        public override void Write(Utf8JsonWriter writer, Instance value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value, RawJson.Options);
    }
}
