using System.Text.Json;
using System.Text.Json.Serialization;

namespace Mesh.Workflows;

/// <summary>The state of a limit's key. Its holders and its waiters are collections of <see cref="SlotClaim"/>. A stored format.</summary>
internal sealed record LimitState
{
    public const string Holders = "holders";
    public const string Waiters = "waiters";

    /// <summary>The <see cref="SlotTicket.PartitionKey"/> of the latest grant. The partitions after it are next.</summary>
    [JsonPropertyName("lastPartition")]
    public string LastPartition { get; init; } = "";

    [JsonPropertyName("rate")]
    [JsonConverter(typeof(RateConverter))]
    public RateWindow Rate { get; init; } = RateWindow.Empty;

    /// <summary>The <see cref="LimitSettings"/> of the latest ask. They apply if the node that owns the limit has none.</summary>
    [JsonPropertyName("settings")]
    public RawJson? Settings { get; init; }

    /// <summary>
    /// The workflows that have asked since the queue was last empty, separated by spaces. Null if they are unknown, because a
    /// release before 1.7 has stored the state.
    /// </summary>
    [JsonPropertyName("workflows")]
    public string? Workflows { get; init; }

    /// <summary>The application's options must not change how times are stored.</summary>
    internal sealed class RateConverter : JsonConverter<RateWindow>
    {
        public override RateWindow? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize<RateWindow>(ref reader, RawJson.Options);

        public override void Write(Utf8JsonWriter writer, RateWindow value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value, RawJson.Options);
    }
}
