using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>The <c>background</c> palette: the messages, reminders and jobs of the whole cluster.</summary>
internal static class BackgroundPalette
{
    public static Palette Create() => new("background", "Controls the messages, reminders and jobs of the whole cluster.",
    [
        WorkCommands.Status,
        WorkCommands.Show,
        WorkCommands.Errors,
        WorkActionCommands.RunNow,
        WorkActionCommands.Retry,
        WorkActionCommands.Delete,
        PauseCommands.Pause,
        PauseCommands.Resume,
        PauseCommands.Limit,
        PauseListCommand.Definition,
        ScheduleCommands.List,
        ScheduleCommands.Trigger,
    ]);
}
