using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>The <c>background</c> palette: the jobs, messages, reminders and workflows of the whole cluster.</summary>
internal static class BackgroundPalette
{
    public static Palette Create() => new("background", "Controls the background work of the whole cluster.",
    [
        WorkCommands.Status,
        WorkCommands.Show,
        WorkCommands.Errors,
        WorkActionCommands.RunNow,
        WorkActionCommands.Retry,
        WorkActionCommands.Delete,
        JobCommands.Show,
        JobCommands.Cancel,
        PauseCommands.Pause,
        PauseCommands.Resume,
        PauseCommands.Limit,
        PauseListCommand.Definition,
        ScheduleCommands.List,
        ScheduleCommands.Trigger,
    ]);
}
