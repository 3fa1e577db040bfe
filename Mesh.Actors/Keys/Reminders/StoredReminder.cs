using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>A reminder of a key.</summary>
/// <param name="Due">When the reminder is due.</param>
/// <param name="Method">The method.</param>
/// <param name="Arguments">The method's arguments, as a JSON object.</param>
internal sealed record StoredReminder(DateTimeOffset Due, string Method, JsonElement Arguments)
{
    /// <summary>A random, unique id; null if the build that set the reminder assigned none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Guid? Id { get; init; }

    /// <summary>The key's version when the reminder was set: distinguishes it from an earlier one of the same name and time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long SetIn { get; init; }

    /// <summary>Number of attempts that began and did not succeed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Tries { get; init; }

    /// <summary>
    /// Number of consecutive attempts without a recorded outcome: their process may have crashed. Builds up to 0.9.0 lack this member.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int UnknownEnds { get; init; }

    /// <summary>When the reminder is retried; null before the first attempt.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Next { get; init; }

    /// <summary>Why the last attempt has failed; null if no attempt has.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StoredFailure? Error { get; init; }

    /// <summary>When its key must be woken: the time of the next attempt.</summary>
    [JsonIgnore]
    public DateTimeOffset NextAttemptAt => Next ?? Due;

    /// <inheritdoc cref="ReminderCodec.Read"/>
    public StoredCall? ParseCall() => ReminderCodec.Read(Method, JsonMarshal.GetRawUtf8Value(Arguments).ToArray());

    /// <summary>Returns the next occurrence of a recurring reminder; null if there is none.</summary>
    /// <param name="call">The result of <see cref="ParseCall"/>.</param>
    /// <param name="now">The current time.</param>
    /// <exception cref="FormatException">This node cannot evaluate the schedule.</exception>
    public StoredReminder? GetNextOccurrence(in StoredCall call, DateTimeOffset now) =>
        call.Schedule is { } schedule && ReminderSchedule.Parse(schedule).GetNext(Due, now) is { } due ? new(due, Method, Arguments) : null;
}
