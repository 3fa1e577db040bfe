using System.Collections.Immutable;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Mesh.Gateway.Dashboard.StoredState;
using Mesh.Gateway.Dashboard.Views;
using Mesh.Inspection;
using Mesh.Workflows;

namespace Mesh.Gateway.Dashboard.Workflows;

/// <summary>Formats the parts of a workflow instance for people.</summary>
internal static class WorkflowText
{
    private const int MaxChars = 300;

    // Razor encodes the text for HTML. Without this encoder, the user would see escape sequences in place of most letters of the world.
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = 256 };

    /// <summary>The phases of instances that exist.</summary>
    public static ImmutableArray<WorkflowPhase> Phases { get; } = [.. Enum.GetValues<WorkflowPhase>().Except([WorkflowPhase.NotStarted])];

    public static string GetName(WorkflowPhase phase) => $"{phase}".ToLowerInvariant();

    public static WorkflowPhase? FindPhase(string? name) =>
        Phases.Cast<WorkflowPhase?>().FirstOrDefault(phase => string.Equals($"{phase}", name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns the CSS class and the symbol of a phase.</summary>
    public static (string Tone, string Sign) GetLook(WorkflowPhase phase) => phase switch
    {
        WorkflowPhase.Running => ("tone-passing", "◐"),
        WorkflowPhase.Completed => ("tone-well", "●"),
        WorkflowPhase.Blocked => ("tone-bad", "✖"),
        WorkflowPhase.Failed => ("tone-doubtful", "▲"),
        _ => ("tone-ended", "■"),
    };

    /// <summary>Returns the name, the CSS class and the symbol of an instance. The phase Running says little, so the item's state replaces it.</summary>
    public static (string Name, string Tone, string Sign) GetLook(WorkflowPhase phase, BackgroundItem? item)
    {
        if (phase == WorkflowPhase.Running && item is not null)
        {
            var look = WorkLook.Get(item.State);
            return ($"{item.State}", look.Tone, look.Sign);
        }

        var (tone, sign) = GetLook(phase);
        return (phase == WorkflowPhase.Running ? "In progress" : $"{phase}", tone, sign);
    }

    public static string FormatTime(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture) ?? "";

    public static string FormatCount(long count) => count.ToString("#,0", CultureInfo.InvariantCulture);

    public static string FormatDuration(TimeSpan time) => time switch
    {
        { Ticks: < 0 } => Figures.Time(TimeSpan.Zero), // the clocks of two nodes can differ
        { TotalMinutes: < 1 } => Figures.Time(time),
        { TotalHours: < 1 } => $"{time.Minutes} min {time.Seconds} s",
        { TotalDays: < 1 } => $"{time.Hours} h {time.Minutes} min",
        _ => $"{time.Days} d {time.Hours} h",
    };

    public static string FormatValue(JsonElement value)
    {
        try
        {
            // A text direction control in one string would reverse the members after it.
            return Shorten(TerminalText.Escape(JsonSerializer.Serialize(value, Readable)));
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException) // such as an unpaired surrogate
        {
            return Shorten(value.GetRawText());
        }
    }

    public static string Shorten(string? text) =>
        text is not { Length: > MaxChars } ? text ?? "" : $"{text.AsSpan(0, MaxChars - (char.IsLowSurrogate(text[MaxChars]) ? 1 : 0))}…";

    public static string DescribeState(WorkflowOperation open)
    {
        var state = open switch
        {
            { IsRunning: true } => "in progress",
            { QueuedAt: { } since } => $"queued for a worker since {FormatTime(since)} UTC",
            { Limit: not null } => "waiting for a slot",
            { HasEnded: true } => "ended; its outcome is kept",
            { DueAt: { } due, Kind: WorkflowOperationKind.Step } => $"next attempt at {FormatTime(due)} UTC",
            { DueAt: { } due } => $"waiting until {FormatTime(due)} UTC",
            _ => "waiting",
        };
        return open.DelaysRace ? $"{state}; a decided race waits for it" : state;
    }

    /// <summary>Returns the page of an awaited instance, or of the key that a call or a message addresses; otherwise null.</summary>
    public static string? FindTargetUrl(WorkflowOperationKind kind, string? target) => (kind, target?.Split('/', 2)) switch
    {
        (WorkflowOperationKind.Child or WorkflowOperationKind.Sleep, [var service, var key]) => new InstanceAddress(service, key).Url,
        (WorkflowOperationKind.Call or WorkflowOperationKind.Send, [var service, var key]) => new KeyAddress(service, key).Url,
        _ => null,
    };
}
