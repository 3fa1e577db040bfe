using System.Buffers;
using System.Globalization;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Mesh.Storage.Migration;

/// <summary>Decodes the method and the arguments of a message in the schema versions 1 to 4.</summary>
/// <remarks>
/// The method is <c>[v2:[ask:|route:]][$defer:|$undefer:]NAME</c>. The arguments are
/// <c>{"$error":…,"$mesh":{…},ARGUMENTS,"$reminder":…,"$tracestate":…,"$trace":…}</c>, where <c>$mesh</c> counts only with <c>v2:</c>.
/// </remarks>
internal sealed class LegacyCall
{
    public const string DelayPrefix = "$defer:";

    private const string CancelPrefix = "$undefer:";
    private const string JobName = "$job";
    private const string AllName = "$all";
    private const int GeneratedKeyLength = 41;
    private const int MaxContextBytes = 64 * 1024;

    private static readonly string[] Prefixes = ["v2:ask:", "v2:route:", "v2:"];
    private static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    private readonly EnvelopeMembers _envelope = new();
    private string _prefix = "";
    private string _method = "";
    private byte[] _arguments = [];
    private JsonElement? _mesh;
    private byte[]? _error;
    private int _crashes;
    private string? _name;
    private DateTimeOffset? _dueTime;
    private string[] _run = [];

    /// <summary>Null unless the call is a delayed message that is not due yet, a cancellation, or a job with a delay or a chosen ID.</summary>
    public LegacyDeferral? Deferral { get; private set; }

    /// <summary>Returns null if the call cannot be decoded, which happens only if somebody has edited it.</summary>
    public static LegacyCall? Parse(string method, byte[] body)
    {
        var prefix = Array.Find(Prefixes, prefix => method.StartsWith(prefix, StringComparison.Ordinal)) ?? "";
        var call = new LegacyCall { _prefix = prefix, _method = method[prefix.Length..], _arguments = body };
        try
        {
            if (prefix.Length > 0 || body.AsSpan().IndexOf("\"$"u8) >= 0)
            {
                call.Split(body);
            }

            return prefix.Length == 0 || call.TryReadMesh() ? call : null;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or FormatException or KeyNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Returns whether Mesh has chosen a key as the ID of a job.</summary>
    public static bool IsGeneratedKey(string key) =>
        key.Length >= GeneratedKeyLength && key.AsSpan(key.Length - GeneratedKeyLength).StartsWith("mesh-job-", StringComparison.Ordinal);

    /// <summary>Returns whether a converted job is the run of a schedule.</summary>
    public static bool IsRun(DurableKey key, StoredMessage job) =>
        Names(ReadRun(EnvelopeMembers.Of(job).Find("context") is { } context ? JsonElement.Parse(context, AnyDepth) : null), key);

    /// <summary>Returns a row with the columns that follow from the call.</summary>
    public StoredMessage Fill(StoredMessage row, DurableKey key)
    {
        var exactTime = _dueTime ?? (Deferral is { IsImmediate: false } ? Deferral.Due : null);
        DateTimeOffset? scheduledFor = exactTime is { } time ? RowUpdate.ToMilliseconds(time) : null;
        if (exactTime != scheduledFor)
        {
            _envelope.Set("due", exactTime);
        }

        row = row with
        {
            Method = _method,
            Body = _arguments,
            Label = _name is JobName ? null : _name,
            ScheduledFor = scheduledFor,
            Crashes = row.Crashes + _crashes,
            IsRouted = _prefix == "v2:route:",
            Error = _error,
            Envelope = _envelope.ToJson(),
        };
        if (Deferral is { Due: null })
        {
            var method = _name switch { JobName => CancellationMethods.Job, AllName => CancellationMethods.Key, _ => CancellationMethods.Message };
            var label = method == CancellationMethods.Message && !_envelope.Has("cancels") ? _name : null;
            return row with { Kind = WorkKind.Cancellation, Method = method, Body = "{}"u8.ToArray(), Label = label };
        }

        if (Deferral is not null)
        {
            return _name == JobName && _prefix == "v2:" ? row with { Kind = WorkKind.Job } : row;
        }

        var isRun = Names(_run, key);
        var isJob = (isRun || IsGeneratedKey(key.Key)) && !_envelope.Has("replyTo") && !_envelope.Has("reminder") && Find(_mesh, "followUp") is null
            && !_method.StartsWith('$') && !_method.StartsWith("on:", StringComparison.Ordinal);
        return isJob ? row with { Kind = WorkKind.Job, Label = isRun ? FindScheduleName(key.Key) : null } : row;
    }

    private static bool Names(string[] run, DurableKey key) => run.Length >= 2 && run[0] == $"{key.Service}/{key.Key}";

    private static JsonElement? Find(JsonElement? json, string name) =>
        json is { } parent && parent.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;

    private static JsonElement? FindValue(JsonElement? context, string name) =>
        Find(Find(context, "identity"), name) ?? Find(Find(context, "optional"), name);

    /// <summary>Returns the name that the runs of a schedule share; null if they may overlap.</summary>
    private string? FindScheduleName(string key)
    {
        if (_run.Contains("overlap") || !DateTimeOffset.TryParse(_run[1], CultureInfo.InvariantCulture, out var due))
        {
            return null;
        }

        var end = key.LastIndexOf(string.Create(CultureInfo.InvariantCulture, $"/{due.UtcDateTime:s}Z"), StringComparison.Ordinal);
        return end < 0 ? null : key[..end];
    }

    /// <summary>Takes Mesh's members out of the arguments. The other members keep their bytes and their order.</summary>
    private void Split(ReadOnlySpan<byte> body)
    {
        var reader = new Utf8JsonReader(body, new JsonReaderOptions { MaxDepth = int.MaxValue });
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
        {
            return; // only an import can store such arguments
        }

        var kept = new ArrayBufferWriter<byte>(body.Length);
        kept.Write("{"u8);
        var (keptEnd, isChanged) = (-1, false);
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var start = (int)reader.TokenStartIndex;
            var name = reader.ValueSpan is [(byte)'$', ..] ? Encoding.UTF8.GetString(reader.ValueSpan) : "";
            reader.Read();
            var valueStart = (int)reader.TokenStartIndex;
            reader.Skip();
            var end = (int)reader.BytesConsumed;
            if (TryTake(name, body[valueStart..end], isFirst: start == 1))
            {
                (keptEnd, isChanged) = (-1, true);
                continue;
            }

            kept.Write(keptEnd < 0 && kept.WrittenCount > 1 ? ","u8 : default);
            kept.Write(body[(keptEnd < 0 ? start : keptEnd)..end]);
            keptEnd = end;
        }

        _arguments = isChanged ? [.. kept.WrittenSpan, (byte)'}'] : _arguments;
    }

    private bool TryTake(string name, ReadOnlySpan<byte> value, bool isFirst)
    {
        switch (name)
        {
            case "$error" when isFirst:
                ReadError(value);
                return true;
            case "$mesh" when _prefix.Length > 0:
                _mesh = JsonElement.Parse(value, AnyDepth);
                return true;
            case "$reminder" or "$tracestate" or "$trace" when value[0] == '"':
                _envelope.Set(name[1..], value.ToArray());
                return true;
            default:
                return false;
        }
    }

    private void ReadError(ReadOnlySpan<byte> json)
    {
        if (JsonNode.Parse(json) is not JsonObject error || !error.ContainsKey("summary"))
        {
            return;
        }

        _crashes = error.Remove("crashes", out var crashes) ? (int?)crashes ?? 0 : 0;
        _error = crashes is null ? json.ToArray() : JsonSerializer.SerializeToUtf8Bytes(error);
    }

    private bool TryReadMesh()
    {
        var asks = _prefix == "v2:ask:";
        if (_mesh is null || (asks && Find(_mesh, "replyTo") is null))
        {
            return false;
        }

        Copy(_mesh, asks ? ["context", "schedule", "replyTo", "checks"] : ["context", "schedule", "checks"]);
        (_name, _dueTime) = (Find(_mesh, "name")?.GetString(), Find(_mesh, "due")?.GetDateTimeOffset());
        _run = ReadRun(Find(_mesh, "context"));
        if (!_method.StartsWith(DelayPrefix, StringComparison.Ordinal) && !_method.StartsWith(CancelPrefix, StringComparison.Ordinal))
        {
            return true;
        }

        var defer = _mesh.Value.GetProperty("defer");
        (_method, _name) = (defer.GetProperty("method").GetString()!, Find(defer, "name")?.GetString());
        Deferral = new(Find(defer, "due")?.GetDateTimeOffset(), Find(defer, "immediate")?.GetBoolean() == true);
        Copy(defer, ["parent", "own", "keeps"]);

        // A workflow cancels a delayed start without a name as "$ID-NUMBER".
        if (Deferral.Due is null && _name is ['$', ..] && _name.Length > 33 && Guid.TryParseExact(_name.AsSpan(1, 32), "N", out var start))
        {
            _envelope.Set("cancels", start);
        }
        else
        {
            Copy(defer, ["deletedIn", EnvelopeMembers.DueAfter]);
        }

        return _method is not null && (Deferral.Due is not null || _name is not null);
    }

    /// <summary>Reads <c>["SERVICE/KEY","DUE-TIME"]</c>, which names the run of a schedule. The context may be compressed.</summary>
    private static string[] ReadRun(JsonElement? context)
    {
        var run = FindValue(context, "mesh-due-time");
        if (run is null && FindValue(context, "mesh-compressed") is { } compressed)
        {
            var buffer = ArrayPool<byte>.Shared.Rent(MaxContextBytes);
            BrotliDecoder.TryDecompress(compressed.GetBytesFromBase64(), buffer, out var length);
            run = FindValue(JsonElement.Parse(buffer.AsSpan(0, length)), "mesh-due-time"); // throws if the data is damaged
            ArrayPool<byte>.Shared.Return(buffer);
        }

        return run is { ValueKind: JsonValueKind.Array } elements ? [.. elements.EnumerateArray().Select(element => element.ToString())] : [];
    }

    private void Copy(JsonElement? from, ReadOnlySpan<string> names)
    {
        foreach (var name in names)
        {
            if (Find(from, name) is { } value)
            {
                _envelope.Set(name, JsonMarshal.GetRawUtf8Value(value).ToArray());
            }
        }
    }
}

/// <summary>The member <c>defer</c> of <c>$mesh</c>.</summary>
/// <param name="Due">The end of the delay; null for a cancellation.</param>
/// <param name="IsImmediate">Whether the job has no delay, and has this form only because of its chosen ID.</param>
internal sealed record LegacyDeferral(DateTimeOffset? Due, bool IsImmediate);
