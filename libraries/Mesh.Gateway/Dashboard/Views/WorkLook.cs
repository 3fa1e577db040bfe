using System.Collections.Immutable;
using System.Globalization;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>The colors, symbols and counts of the six states of background work.</summary>
internal static class WorkLook
{
    public static ImmutableArray<BackgroundState> States { get; } = [.. Enum.GetValues<BackgroundState>()];

    /// <summary>Returns the CSS class and the symbol of a state.</summary>
    public static (string Tone, string Sign) Get(BackgroundState state) => state switch
    {
        BackgroundState.Scheduled => ("tone-ended", "◇"),
        BackgroundState.Queued => ("tone-passing", "○"),
        BackgroundState.Running => ("tone-well", "◐"),
        BackgroundState.Retrying => ("tone-doubtful", "▲"),
        BackgroundState.Failed => ("tone-bad", "✖"),
        _ => ("tone-ended", "□"),
    };

    /// <summary>Returns the CSS class and the symbol of a job's state.</summary>
    public static (string Tone, string Sign) Get(MeshJobState state) => state switch
    {
        MeshJobState.Scheduled => Get(BackgroundState.Scheduled),
        MeshJobState.Queued => Get(BackgroundState.Queued),
        MeshJobState.Running => ("tone-passing", "◐"),
        MeshJobState.Retrying => Get(BackgroundState.Retrying),
        MeshJobState.Failed => Get(BackgroundState.Failed),
        MeshJobState.Succeeded => ("tone-well", "●"),
        MeshJobState.Discarded or MeshJobState.Replaced => ("tone-doubtful", "■"),
        _ => ("tone-ended", "■"),
    };

    /// <summary>Formats a count. A count that has stopped early ends with a plus sign, or is a question mark if it has found nothing.</summary>
    public static string Format(BackgroundCount count) => count is { IsCapped: true, Value: 0 }
        ? "?"
        : string.Create(CultureInfo.InvariantCulture, $"{count.Value:#,0}{(count.IsCapped ? "+" : "")}");
}
