using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Converts a <see cref="PauseTable"/> to and from the state of its reserved key. A stored format.</summary>
internal static class PauseRow
{
    /// <summary>No node offers this service. Its name is valid, so that an export of the row can be imported.</summary>
    public const string Service = "mesh-background";

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        RespectNullableAnnotations = true,
    };

    public static DurableKey Key { get; } = new(Service, "pauses");

    /// <summary>Returns null if the state cannot be read.</summary>
    public static PauseTable? Parse(byte[]? state)
    {
        if (state is null)
        {
            return PauseTable.Empty;
        }

        try
        {
            var row = JsonSerializer.Deserialize<Document>(state, Json) ?? new();
            return new([.. row.Pauses.Select(ToPause)], [.. row.Limits.Select(ToChange)]);
        }
        catch (Exception exception) when (exception is JsonException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Returns the new state. An empty table has none, so that the row appears in no list and no export.</summary>
    /// <param name="table">The table to store.</param>
    /// <param name="before">The previous state, if it is readable. The members that a later release has added are kept.</param>
    public static byte[]? Format(PauseTable table, byte[]? before)
    {
        var row = new Document
        {
            Pauses = [.. table.Pauses.Select(ToStored)],
            Limits = [.. table.Limits.Select(ToStored)],
            Others = before is null ? null : JsonSerializer.Deserialize<Document>(before, Json)?.Others,
        };
        return table.Count == 0 && row.Others is null ? null : JsonSerializer.SerializeToUtf8Bytes(row, Json);
    }

    private static BackgroundPause ToPause(PauseEntry entry)
    {
        var target = entry switch
        {
            { Service: { } service } => PauseTarget.Service(service),
            { Limit: { } limit, Partition: { } partition } => PauseTarget.LimitPartition(limit, partition),
            { Limit: { } limit } => PauseTarget.Limit(limit),
            { Schedule: { } schedule } => PauseTarget.Schedule(schedule),
            _ => throw new JsonException(),
        };
        return new() { Target = target, Since = entry.Since, Until = entry.Until, By = entry.By, Reason = entry.Reason };
    }

    private static LimitChange ToChange(LimitEntry entry) => entry?.Size is { } size && size.Validate() is null
        ? new() { Limit = PauseTarget.Limit(entry.Limit).Name, Size = size, Since = entry.Since, By = entry.By, Reason = entry.Reason }
        : throw new JsonException();

    private static PauseEntry ToStored(BackgroundPause pause) => new(pause.Since, pause.Until, pause.By, pause.Reason)
    {
        Service = pause.Target.Kind == PauseTargetKind.Service ? pause.Target.Name : null,
        Limit = pause.Target.Kind == PauseTargetKind.Limit ? pause.Target.Name : null,
        Partition = pause.Target.Partition,
        Schedule = pause.Target.Kind == PauseTargetKind.Schedule ? pause.Target.Name : null,
    };

    private static LimitEntry ToStored(LimitChange change) => new(change.Limit, change.Size, change.Since, change.By, change.Reason);

    private sealed class Document
    {
        public PauseEntry[] Pauses { get; set; } = [];

        public LimitEntry[] Limits { get; set; } = [];

        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Others { get; set; }
    }

    private sealed record PauseEntry(DateTimeOffset Since, DateTimeOffset? Until, string By = "", string? Reason = null)
    {
        public string? Service { get; init; }

        public string? Limit { get; init; }

        public string? Partition { get; init; }

        public string? Schedule { get; init; }
    }

    private sealed record LimitEntry(string Limit, LimitSize? Size, DateTimeOffset Since, string By = "", string? Reason = null);
}
