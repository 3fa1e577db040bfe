using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>The delay of a message or a job.</summary>
/// <param name="Until">The due time.</param>
/// <param name="Duration">What the sender has passed in place of a time; otherwise null. It is not stored.</param>
internal sealed record Delay(DateTimeOffset Until, TimeSpan? Duration = null)
{
    public const int MaxNameLength = 100;

    public static readonly TimeSpan MaxDuration = TimeSpan.FromDays(3650);

    /// <summary>The due time that the stores keep: whole milliseconds, and not before the start of their searches.</summary>
    public DateTimeOffset Stored => Until < KeyWake.Earliest ? KeyWake.Earliest : RowUpdate.ToMilliseconds(Until);

    /// <summary>Validates a call that is sent after a delay.</summary>
    public static Delay After(RecordedCall call, TimeSpan delay, DateTimeOffset now) => delay >= TimeSpan.Zero && delay <= MaxDuration
        ? new((now + delay).ToUniversalTime(), delay)
        : throw new ArgumentOutOfRangeException(
            nameof(delay),
            delay,
            $"Invalid delay for {call.Method}: it must be from zero to {MaxDuration.Days} days. For a time that may have passed, use "
                + "SendAt or EnqueueAt.");

    /// <summary>Validates a call that is sent at a time.</summary>
    public static Delay At(RecordedCall call, DateTimeOffset dueTime, DateTimeOffset now) => dueTime - now <= MaxDuration
        ? new(dueTime.ToUniversalTime())
        : throw new ArgumentOutOfRangeException(
            nameof(dueTime),
            dueTime,
            $"Invalid due time for {call.Method}: it must be at most {MaxDuration.Days} days from now. If the message must never run, do "
                + "not send it.");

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
}
