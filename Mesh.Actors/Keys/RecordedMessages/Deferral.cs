using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>What makes a message a delayed message, or the cancellation of a delayed message.</summary>
/// <remarks>Its JSON is a stored format, which <see cref="MessageCodec"/> embeds in the message.</remarks>
/// <param name="Method">The method to call, or <see cref="CancelMethod"/>.</param>
/// <param name="Name">The name by which the message is replaced or canceled; null for none.</param>
internal sealed record Deferral(
    [property: JsonPropertyName("method"), JsonRequired] string Method,
    [property: JsonPropertyName("name"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Name)
{
    public const string CancelMethod = "$undefer";

    /// <summary>The name of each job that is delayed, or has a chosen ID.</summary>
    public const string JobName = "$job";

    /// <summary>The name of the cancellation that applies to all earlier delayed messages of a deleted key.</summary>
    public const string AllName = "$all";

    public const int MaxNameLength = 100;
    public const int MaxArgumentBytes = 64 * 1024;

    public static readonly TimeSpan MaxDelay = TimeSpan.FromDays(3650);

    /// <summary>When the message is due; null for a cancellation.</summary>
    [JsonPropertyName("due")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Due { get; init; }

    /// <summary>The delay from which <see cref="Due"/> was computed; null if the sender has named the time.</summary>
    [JsonPropertyName("delay")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeSpan? Delay { get; init; }

    /// <summary>Whether the job was not delayed, and is stored in this form only because it has a chosen ID.</summary>
    [JsonPropertyName("immediate")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsImmediate { get; init; }

    /// <summary>Limits a cancellation to a job that is due after this time. Only cancellations that 1.x has stored have a limit.</summary>
    [JsonPropertyName("dueAfter")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? DueAfter { get; init; }

    /// <summary>Whether a key has sent the delayed message or the job to itself.</summary>
    [JsonPropertyName("own")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOwn { get; init; }

    /// <summary>
    /// For the cancellation by a key's deletion, the number of the message that has deleted the key; null for a deletion outside a
    /// message. For the cancellation of a workflow, the number of the delayed start.
    /// </summary>
    [JsonPropertyName("deletedIn")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? DeletedIn { get; init; }

    /// <summary>
    /// For the cancellation by a key's deletion, the IDs of the messages that the deleting method has sent through an outbox after the
    /// deletion; null for none. The outbox stores those messages before the cancellation.
    /// </summary>
    [JsonPropertyName("keeps")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Guid[]? Keeps { get; init; }

    /// <summary>Null unless a running job has sent this job or cancellation to its own ID, itself or through a call.</summary>
    [JsonPropertyName("parent")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobParent? Parent { get; init; }

    [JsonIgnore]
    public bool IsCancellation => Due is null;

    /// <exception cref="JsonException">The JSON is invalid.</exception>
    public static Deferral? Parse(byte[] json) => JsonSerializer.Deserialize<Deferral>(json) is { Method: not null } read ? read : null;

    /// <summary>Returns the call that cancels the delayed message with a name.</summary>
    public static StoredCall CreateCancellation(
        string name, long? deletedIn = null, Guid[]? keeps = null, JobParent? parent = null) =>
        new(CancelMethod, JsonSerializer.SerializeToUtf8Bytes(new { name }))
        {
            Deferral = new(CancelMethod, name) { DeletedIn = deletedIn, Keeps = keeps, Parent = parent },
        };

    /// <summary>Validates a message that is sent after a delay.</summary>
    public static Deferral CreateAfter(RecordedCall call, string? name, TimeSpan delay, DateTimeOffset now) =>
        delay >= TimeSpan.Zero && delay <= MaxDelay
            ? CreateAt(call, name, now + delay, now) with { Delay = delay }
            : throw new ArgumentOutOfRangeException(
                nameof(delay),
                delay,
                $"Invalid delay for {call.Method}: it must be from zero to {MaxDelay.Days} days. For a time that may have passed, use "
                + "SendAt or EnqueueAt.");

    /// <summary>Validates a message that is sent at a time.</summary>
    public static Deferral CreateAt(RecordedCall call, string? name, DateTimeOffset dueTime, DateTimeOffset now)
    {
        if (dueTime - now > MaxDelay)
        {
            throw new ArgumentOutOfRangeException(
                nameof(dueTime),
                dueTime,
                $"Invalid due time for {call.Method}: it must be at most {MaxDelay.Days} days from now. If the message must never run, do "
                + "not send it.");
        }

        if (call.Arguments.Length > MaxArgumentBytes || IsTooDeep(call.Arguments))
        {
            throw new ArgumentException(
                $"Cannot store {call.Method}: its arguments have {call.Arguments.Length} bytes as JSON. A delayed message, or a job with a "
                + $"chosen ID, can have at most {MaxArgumentBytes} bytes and {StoredCall.MaxReminderDepth} levels. Store the data elsewhere, "
                + "and pass its ID.",
                nameof(call));
        }

        return new(call.Method, name) { Due = dueTime.ToUniversalTime() };
    }

    /// <summary>Returns a name that the application has chosen, if it is valid.</summary>
    public static string ValidateName(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return name.Length is 0 or > MaxNameLength || name[0] == '$' || name.Any(char.IsControl) || RequestKey.FaultOf(name) is not null
            ? throw new ArgumentException(
                $"Invalid name of a delayed message ({name.Length} characters). Use 1 to {MaxNameLength} characters of valid Unicode, "
                + "without control characters, and do not begin with $.",
                nameof(name))
            : name;
    }

    /// <summary>Returns whether this cancellation leaves a message alone, because that message follows the deletion of its key.</summary>
    /// <remarks>What a key sends to itself before its deletion can be behind the deleting message in the mailbox.</remarks>
    public bool Spares(long? number, Guid? id, StoredCall? call) =>
        call?.Deferral is { IsOwn: true } ? id is { } own && Keeps?.Contains(own) == true : number > DeletedIn;

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this);

    private static bool IsTooDeep(byte[] arguments)
    {
        try
        {
            var reader = new Utf8JsonReader(arguments, new JsonReaderOptions { MaxDepth = StoredCall.MaxReminderDepth });
            reader.Read();
            reader.Skip();
            return false;
        }
        catch (JsonException)
        {
            return true;
        }
    }
}
